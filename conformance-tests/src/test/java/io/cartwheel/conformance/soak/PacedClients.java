package io.cartwheel.conformance.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.Recorder;

/**
 * Runs applications at a fixed pace, each on a thread of its own, and measures their commands. An
 * application moves to another node every hundred steps, and after an error that a fault explains.
 */
final class PacedClients implements AutoCloseable {
  static final int TIMEOUT_MILLIS = 5_000;

  private static final int STEPS_PER_CONNECTION = 100;

  /** What an application does at each tick of the pace. */
  interface Step {
    void run(Connection client, int number, SplittableRandom random) throws IOException;
  }

  private final Supplier<List<TestNode>> members;
  private final long stepNanos;
  private final SplittableRandom seeds;
  private final List<Client> clients = new ArrayList<>();
  private final Queue<String> complaints = new ConcurrentLinkedQueue<>();
  private final LongAdder commands = new LongAdder();
  private final Recorder latencyMicros = new Recorder(2);
  private volatile boolean isOver;

  PacedClients(Supplier<List<TestNode>> members, Duration pace, SplittableRandom seeds) {
    this.members = members;
    this.stepNanos = pace.toNanos();
    this.seeds = seeds;
  }

  void start(String name, Step step) {
    Client client = new Client(name, step, seeds.split());
    clients.add(client);
    client.start();
  }

  /** How many commands have been answered so far. */
  long commands() {
    return commands.sum();
  }

  /** The 99th percentile of the latency since the last call, without blocking commands. */
  long takeP99Micros() {
    return latencyMicros.getIntervalHistogram().getValueAtPercentile(99);
  }

  /** Ends the applications; each must have got on, without an error that no fault explains. */
  void stop() {
    isOver = true;
    Await.quietly(
        "the applications end", 60_000, () -> clients.stream().noneMatch(Thread::isAlive));
    assertEquals(List.of(), complaints.stream().limit(20).toList());
    for (Client client : clients) {
      String tally = client.getName() + ": " + client.done + " steps, " + client.failed + " failed";
      System.out.println(tally);
      assertTrue(client.done > 4 * client.failed, tally);
    }
  }

  @Override
  public void close() {
    isOver = true;
  }

  /** To any member. */
  Connection connect(SplittableRandom random) throws IOException {
    List<TestNode> nodes = members.get();
    return new Connection(nodes.get(random.nextInt(nodes.size())).connect(TIMEOUT_MILLIS));
  }

  /** A connection that checks and measures each command. */
  final class Connection implements AutoCloseable {
    private final RawClient raw;
    private boolean isNew = true;

    private Connection(RawClient raw) {
      this.raw = raw;
    }

    /** Whether it has not sent a command yet. */
    boolean isNew() {
      return isNew;
    }

    /** Throws an {@link IOException} for an error that a fault explains. */
    String call(String... words) throws IOException {
      long beginNanos = System.nanoTime();
      send(words);
      String reply = raw.read();
      while (reply.startsWith(">2\r\n$10\r\ninvalidate")) {
        reply = raw.read();
      }
      commands.increment();
      if (!words[0].equals("BLMOVE")) {
        latencyMicros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - beginNanos));
      }
      if (Stream.of("-NOQUORUM", "-BUSY", "-CLUSTERDOWN").anyMatch(reply::startsWith)) {
        throw new IOException(reply);
      } else if (reply.startsWith("-") || (words[0].equals("EXEC") && reply.contains("\n-"))) {
        throw new IllegalStateException(words[0] + " answers " + RawClient.shown(reply));
      }
      return reply;
    }

    /** Does not wait for the reply. */
    void send(String... words) throws IOException {
      isNew = false;
      raw.send(words);
    }

    @Override
    public void close() throws IOException {
      raw.close();
    }
  }

  /** One application. It does not make up for steps that it has missed. */
  private final class Client extends Thread {
    private final Step step;
    private final SplittableRandom random;
    private int done;
    private int failed;

    Client(String name, Step step, SplittableRandom random) {
      super(name);
      this.step = step;
      this.random = random;
    }

    @Override
    public void run() {
      while (!isOver) {
        try (Connection client = connect(random)) {
          for (int i = 0; i < STEPS_PER_CONNECTION && !isOver; i++) {
            long nextNanos = System.nanoTime() + stepNanos;
            step.run(client, done + failed, random);
            done++;
            LockSupport.parkNanos(nextNanos - System.nanoTime());
          }
        } catch (IOException fault) {
          failed++;
          LockSupport.parkNanos(stepNanos);
        } catch (RuntimeException e) {
          complaints.add(getName() + ": " + e);
          return;
        }
      }
    }
  }
}
