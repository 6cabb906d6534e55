package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.time.ClockSettings;
import io.cartwheel.cluster.version.ExpiryClock;
import io.cartwheel.cluster.version.TimeSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * The clock faults that must not move a cluster's time, by seconds to years: one wall clock that is
 * wrong, also across restarts; a brief step of all wall clocks; and a leap of a monotonic clock.
 * They run beside all other faults, and each node's time is checked against the true one.
 *
 * <p>The clocks are set right just before a case that the manual lists as impossible to tell apart:
 * a node that starts with fewer than three clocks, or on a step of them all.
 */
public final class ClockFaults {
  /** Slow heartbeats and pauses leave a node's time off by less than this. */
  public static final long MAX_ERROR_MILLIS = 1_000;

  private static final long LOOK_MILLIS = 100;
  private static final long MAX_UNDONE_STEP_MILLIS = 10_000;
  private static final List<Long> SCALES_MILLIS =
      List.of(6_000L, 60_000L, 3_600_000L, 86_400_000L, 365 * 86_400_000L);

  private final SimulatedTime time;
  private final SplittableRandom random;
  private final List<? extends SimulatedMachine<?>> hosts;
  private final Consumer<String> log;
  private final IntConsumer onLeap;
  private final SimulatedMachine<?> victim;
  private long unsetMillis;
  private long nextMillis;
  private boolean haveAllStepped;
  private boolean isEnded;

  /**
   * @param onLeap told the index of a host whose monotonic clock leaps: its node's timeouts then
   *     pass, as in a pause
   */
  public ClockFaults(
      SimulatedTime time,
      List<? extends SimulatedMachine<?>> hosts,
      Consumer<String> log,
      IntConsumer onLeap) {
    this.time = time;
    this.random = time.newRandom();
    this.hosts = hosts;
    this.log = log;
    this.onLeap = onLeap;
    this.victim = hosts.get(random.nextInt(hosts.size()));
  }

  /** A third of the seeds has these faults, and every seed with {@code -Dcartwheel.clocks=true}. */
  public static boolean areIn(long seed) {
    return Boolean.getBoolean("cartwheel.clocks") || seed % 3 == 1;
  }

  /**
   * @param withLeaps whether the run's oracles allow for timeouts
   */
  public void begin(boolean withLeaps) {
    hosts.forEach(host -> host.clock.onStart(this::beforeStart));
    look(withLeaps);
  }

  /** Sets all clocks right, for good. */
  public void end() {
    isEnded = true;
    correct();
  }

  private void beforeStart() {
    if (haveAllStepped || !hasThreeMembers()) {
      correct();
    }
  }

  private void look(boolean withLeaps) {
    if (isEnded) {
      return;
    }
    time.afterMillis(LOOK_MILLIS, () -> look(withLeaps));
    boolean haveAllAgreed = true;
    for (SimulatedMachine<?> host : hosts) {
      Node node = host.node;
      if (node != null) {
        haveAllAgreed &= check(node) == TimeSource.AGREED;
      }
    }
    unsetMillis = haveAllAgreed ? 0 : unsetMillis + LOOK_MILLIS;
    if (unsetMillis > ClockSettings.PATIENCE_MILLIS / 2) {
      correct();
    } else if (time.wallMillis() >= nextMillis && haveAllAgreed) {
      strike(withLeaps);
    }
  }

  private TimeSource check(Node node) {
    ExpiryClock clock = (ExpiryClock) node.clusterClock();
    long offMillis = clock.nowMillis() - time.wallMillis();
    if (clock.isConfirmed() && Math.abs(offMillis) > MAX_ERROR_MILLIS) {
      throw new AssertionError(node.ring().self() + " is " + offMillis + " ms off the true time");
    }
    return clock.source();
  }

  private boolean hasThreeMembers() {
    List<Node> running =
        hosts.stream().map(host -> host.node).filter(node -> node != null).toList();
    return !running.isEmpty() && running.stream().allMatch(it -> it.ring().members().size() >= 3);
  }

  private void strike(boolean withLeaps) {
    long scale = SCALES_MILLIS.get(random.nextInt(SCALES_MILLIS.size()));
    long millis = random.nextLong(scale, 10 * scale) * (random.nextBoolean() ? 1 : -1);
    long longest = random.nextInt(4) == 0 ? MAX_UNDONE_STEP_MILLIS : 1_500;
    nextMillis = time.wallMillis() + random.nextLong(longest - LOOK_MILLIS);
    int kind = random.nextInt(5);
    if (haveAllStepped) {
      correct();
    } else if (kind == 0) {
      log.accept("all wall clocks step by " + millis + " ms");
      haveAllStepped = true;
      hosts.forEach(host -> host.clock.jumpTo(millis));
    } else if (kind == 1 && withLeaps) {
      leap(Math.abs(millis));
    } else {
      log.accept("wall clock " + hosts.indexOf(victim) + " is off by " + millis + " ms");
      victim.clock.jumpTo(millis);
    }
  }

  /** Apart from any step of the wall clock: both together look like a pause of the process. */
  private void leap(long millis) {
    nextMillis += 2_000;
    time.afterMillis(
        1_000,
        () -> {
          Node node = victim.node;
          if (!isEnded && node != null && victim.clock.millisSinceSet() >= 1_000) {
            log.accept("monotonic clock " + hosts.indexOf(victim) + " leaps by " + millis + " ms");
            onLeap.accept(hosts.indexOf(victim));
            victim.clock.shiftMonotonic(millis);
            check(node);
          }
        });
  }

  private void correct() {
    haveAllStepped = false;
    hosts.forEach(host -> host.clock.correct());
  }
}
