package io.cartwheel.conformance.bench.failover;

import io.cartwheel.conformance.kit.RawClient;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One failure of the master's machine, while two clients write new keys. One client is on the
 * master's side of a cut, and the other on the majority's. A kill or a pause spares both.
 */
public final class Trial {
  public static final int WRITES_PER_SECOND = 50;

  /** A shorter wait for the next acknowledgement does not count as time without service. */
  public static final long LEAST_GAP_MILLIS = 250;

  private static final long LEAD_IN_MILLIS = 5_000;
  private static final long LEAD_OUT_MILLIS = 1_000;
  private static final int KEYS_PER_CHECK = 100;

  /** What happens to the server and the Sentinel of a machine. */
  public enum Fault {
    /** They get SIGKILL, and are later started on their files. */
    KILLED,
    /** They get SIGSTOP, and later SIGCONT. */
    PAUSED,
    /** Their traffic with the other machines is dropped. */
    CUT_OFF;

    /** The fault's name on the command line. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * @param lost acknowledged writes that the master lacks once the group is whole again
   * @param majoritySeconds without service, for the client on another machine
   * @param minoritySeconds the same for the client beside the failed master
   */
  public record Outcome(
      int acknowledged, int lost, double majoritySeconds, double minoritySeconds) {}

  private Trial() {}

  /** The group must be whole, and is so again afterwards. */
  public static Outcome run(ReplicaGroup group, Fault fault, long outageMillis) throws IOException {
    int victim = group.master();
    Writer minority = new Writer(group, victim);
    Writer majority = new Writer(group, (victim + 1) % ReplicaGroup.MACHINES);
    long faultNanos;
    try (minority;
        majority) {
      minority.start();
      majority.start();
      sleep(LEAD_IN_MILLIS);
      faultNanos = System.nanoTime();
      switch (fault) {
        case KILLED -> group.signal(victim, "KILL");
        case PAUSED -> group.signal(victim, "STOP");
        case CUT_OFF -> group.isolate(victim);
      }
      sleep(outageMillis);
      switch (fault) {
        case KILLED -> group.start(victim);
        case PAUSED -> group.signal(victim, "CONT");
        case CUT_OFF -> group.heal();
      }
      group.awaitWhole();
      sleep(LEAD_OUT_MILLIS);
    }
    List<String> keys = new ArrayList<>(minority.keys);
    keys.addAll(majority.keys);
    return new Outcome(
        keys.size(),
        countMissing(group, keys),
        secondsWithoutService(faultNanos, majority.acknowledgedNanos, majority.endNanos),
        secondsWithoutService(faultNanos, minority.acknowledgedNanos, minority.endNanos));
  }

  /** The sum of all long gaps between acknowledgements, from the fault to the end. */
  static double secondsWithoutService(
      long faultNanos, List<Long> acknowledgedNanos, long endNanos) {
    List<Long> times = new ArrayList<>(List.of(faultNanos));
    acknowledgedNanos.stream().filter(time -> time - faultNanos > 0).forEach(times::add);
    times.add(endNanos);
    return IntStream.range(1, times.size())
            .mapToLong(i -> times.get(i) - times.get(i - 1))
            .filter(gap -> gap >= TimeUnit.MILLISECONDS.toNanos(LEAST_GAP_MILLIS))
            .sum()
        / 1e9;
  }

  private static int countMissing(ReplicaGroup group, List<String> keys) throws IOException {
    int missing = 0;
    try (RawClient master = new RawClient(group.network.serverPort(group.master()))) {
      for (int from = 0; from < keys.size(); from += KEYS_PER_CHECK) {
        List<String> some = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_CHECK));
        String reply =
            master.ask(Stream.concat(Stream.of("EXISTS"), some.stream()).toArray(String[]::new));
        if (!reply.startsWith(":")) {
          throw new IOException("EXISTS answers " + reply);
        }
        missing += some.size() - Integer.parseInt(reply.substring(1));
      }
    }
    return missing;
  }

  private static void sleep(long millis) throws InterruptedIOException {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  /** Writes one key at a time, and repeats no write. Its results are complete once it is closed. */
  private static final class Writer extends Thread implements AutoCloseable {
    private final Client client;
    private final List<String> keys = new ArrayList<>();
    private final List<Long> acknowledgedNanos = new ArrayList<>();
    private long endNanos;
    private volatile boolean isOver;

    Writer(ReplicaGroup group, int machine) {
      super("client-" + machine);
      client = group.connect(machine);
    }

    @Override
    public void run() {
      try (client) {
        for (int number = 0; !isOver; number++) {
          long nextNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1) / WRITES_PER_SECOND;
          String key = getName() + ":" + number;
          if (client.trySet(key)) {
            keys.add(key);
            acknowledgedNanos.add(System.nanoTime());
          }
          LockSupport.parkNanos(nextNanos - System.nanoTime());
        }
      }
      endNanos = System.nanoTime();
    }

    @Override
    public void close() throws InterruptedIOException {
      isOver = true;
      try {
        join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
    }
  }
}
