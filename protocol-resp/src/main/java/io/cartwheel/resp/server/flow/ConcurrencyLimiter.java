package io.cartwheel.resp.server.flow;

/**
 * How many commands a loop may have under way at once, derived from how long the latest ones took.
 * Pure; time is an argument, in nanoseconds of a clock that never goes back.
 *
 * <p>By Little's law the number of commands under way is throughput times latency: once the machine
 * is busy, more of them only add latency, and in the end timeouts. So the window grows while
 * answers come faster than the target, more slowly the nearer they are to it, and shrinks in
 * proportion when they take longer, by half at most in one step: the congestion window of TCP
 * Vegas. It decides in rounds. A round ends when as many commands have been answered as were under
 * way at once in it; commands that began before the round belong to another window, and do not
 * count. A command that works on several keys at once counts as that many. A window that nobody has
 * filled does not show what would happen if somebody did: it is cut to twice what was used (RFC
 * 7661).
 *
 * <p>On a machine whose cores are taken by others even a lone command takes long, and a small
 * window would not make it faster, but leave the turns of the loops half empty. So the target is a
 * few times what a command takes when few are under way, within bounds; and once in a while the
 * window is closed to its minimum for one round, to measure that (as BBR does).
 *
 * <p>Most delays pass within seconds, and come from a peer that has paused or has just started. A
 * smaller window does not shorten them: it only lets commands pile up outside. So the window keeps
 * room for as many as have just been answered within the greatest target, and until a delay has
 * lasted it shrinks only for that target, and is not closed.
 */
public final class ConcurrencyLimiter {
  /** With fewer answers a round would be decided by chance. */
  private static final int LEAST_ANSWERS = 16;

  private static final double MAX_GROWTH = 0.5;
  private static final double MAX_CUT = 0.5;

  /** The target is this many times what a command takes alone: most of that is waiting. */
  private static final double TARGET_FACTOR = 3;

  /** A delay has lasted after this many times the greatest target; as much lies between probes. */
  private static final int LASTING_TARGETS = 20;

  /** A measurement that takes more than this many times the greatest target is given up. */
  private static final int PROBE_AT_MOST_TARGETS = 4;

  /**
   * The bounds of a window and its target.
   *
   * @param least how many commands may be under way however long they take: enough to share what
   *     each turn of a loop costs
   * @param most how many commands may be under way however quick they are
   * @param leastTargetNanos how long a command may take on average on any machine
   * @param mostTargetNanos how long it may take on average on a machine that is busy with other
   *     work; the slowest take a few times as long
   */
  public record Limits(int least, int most, long leastTargetNanos, long mostTargetNanos) {}

  private final Limits limits;
  private double size;
  private boolean probing;
  private long probeEndsNanos;
  private long nextProbeNanos;

  private boolean wasSlow;

  /** When commands will have been slow for long, unless a round is quick before. */
  private long slowLastsNanos;

  private double floorNanos;

  /** About how many were answered within the greatest target: each counts less as it ages. */
  private double recentAnswers;

  private long roundBegunNanos;
  private int underWayAtMost;
  private int othersAtMost;
  private boolean wasFull;
  private int answers;
  private long tookNanos;

  public ConcurrencyLimiter(Limits limits, long nowNanos) {
    this.limits = limits;
    // The first commands find everything cold, and should not come in a burst.
    this.size = Math.min(limits.least, limits.most);
    this.roundBegunNanos = nowNanos;
    this.nextProbeNanos = nowNanos;
  }

  int size() {
    return (int) (probing ? Math.min(limits.least, size) : size);
  }

  /** A command has begun that counts as {@code weight} of those under way. */
  void onBegun(int weight, int underWay) {
    underWayAtMost = Math.max(underWayAtMost, underWay);
    othersAtMost = Math.max(othersAtMost, underWay - weight);
  }

  /** Time has passed; called whenever a command begins or ends, of whatever kind. */
  void onTime(long nowNanos) {
    if (probing && nowNanos - probeEndsNanos >= 0) {
      probing = false;
      beginRound(nowNanos);
    }
  }

  /** A command could begin, and waits because the window is full. */
  void onFull() {
    wasFull = true;
  }

  /**
   * A command has been answered.
   *
   * @param weight how many commands it counts as
   * @param steps how many it took, one after another
   */
  void onAnswered(int weight, int steps, long begunNanos, long nowNanos) {
    if (begunNanos < roundBegunNanos) {
      return;
    }
    answers += weight;
    tookNanos += weight * ((nowNanos - begunNanos) / steps);
    if (answers >= Math.max(LEAST_ANSWERS, underWayAtMost)) {
      onRound((double) tookNanos / answers, nowNanos);
    }
  }

  private void onRound(double meanNanos, long nowNanos) {
    double age = (double) (nowNanos - roundBegunNanos) / limits.mostTargetNanos;
    recentAnswers = answers + recentAnswers * Math.exp(-age);
    if (othersAtMost < limits.least) {
      floorNanos = floorNanos == 0 ? meanNanos : (floorNanos + meanNanos) / 2;
    }
    long lastingNanos = nowNanos + LASTING_TARGETS * limits.mostTargetNanos;
    if (probing) {
      probing = false;
    } else {
      boolean isSlow = meanNanos > limits.leastTargetNanos / 2.0;
      slowLastsNanos = wasSlow ? slowLastsNanos : lastingNanos;
      wasSlow = isSlow;
      boolean hasLasted = isSlow && nowNanos - slowLastsNanos >= 0;
      resize(meanNanos, hasLasted ? targetNanos() : limits.mostTargetNanos);
      probing = hasLasted && nowNanos - nextProbeNanos >= 0;
      if (probing) {
        probeEndsNanos = nowNanos + PROBE_AT_MOST_TARGETS * limits.mostTargetNanos;
        nextProbeNanos = lastingNanos;
      }
    }
    beginRound(nowNanos);
  }

  private void beginRound(long nowNanos) {
    roundBegunNanos = nowNanos;
    underWayAtMost = 0;
    othersAtMost = 0;
    wasFull = false;
    answers = 0;
    tookNanos = 0;
  }

  /**
   * @param bearableNanos it shrinks only if commands take longer than this
   */
  private void resize(double meanNanos, double bearableNanos) {
    double ratio = meanNanos / targetNanos();
    double grown = ratio > 1 ? size : size + Math.max(1, size * MAX_GROWTH * (1 - ratio));
    if (meanNanos > bearableNanos) {
      size = Math.min(size, underWayAtMost) * Math.max(MAX_CUT, bearableNanos / meanNanos);
    } else if (wasFull) {
      size = grown;
    } else {
      size = Math.max(Math.min(size, 2.0 * underWayAtMost), Math.min(grown, recentAnswers));
    }
    size = Math.max(Math.min(limits.least, limits.most), Math.min(limits.most, size));
  }

  private double targetNanos() {
    double wanted = TARGET_FACTOR * floorNanos;
    return Math.max(
        (double) limits.leastTargetNanos, Math.min((double) limits.mostTargetNanos, wanted));
  }
}
