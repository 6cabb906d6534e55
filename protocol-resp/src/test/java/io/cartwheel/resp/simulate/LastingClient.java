package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A client of a healthy node during a {@link LastingPhase}. It sends commands of each kind in turn,
 * on keys of its own, so it knows every reply in advance.
 */
@NullMarked
final class LastingClient {
  /** No workload uses it. */
  static final int DATABASE = 3;

  static final String CACHE = "lasting-cache:";

  /** Three seconds to find a stall, and four to free the locks of a lost node. */
  private static final long MAX_WAIT_NANOS = 7_000_000_000L;

  /** By then a broken link has been detected, and requests go around it. */
  private static final long DETECTION_NANOS = 2_000_000_000L;

  private static final String COPY =
      "return redis.call('SET', KEYS[2], redis.call('TYPE', KEYS[1]).ok)";

  /**
   * @param expected the scalars of the last reply; null for any but an error
   * @param isRetried whether the cluster repeats it if its coordinator fails
   */
  private record Step(List<Call> calls, @Nullable List<String> expected, boolean isRetried) {}

  private final Simulation simulation;
  private final Connection connection;
  private final boolean isIntermittent;
  private final long faultNanos;
  private final String name;
  private final List<Step> steps = new ArrayList<>();

  /**
   * @param isIntermittent whether the faulty node fails again and again
   * @param faultNanos when the fault began
   */
  LastingClient(Connection connection, String name, boolean isIntermittent, long faultNanos) {
    this.simulation = connection.simulation;
    this.connection = connection;
    this.name = name;
    this.isIntermittent = isIntermittent;
    this.faultNanos = faultNanos;
  }

  void start() {
    retried("OK", "SET", key("string"), "v");
    retried("v", "GET", key("string"));
    retried("OK", "SET", key("expiring"), "v", "PX", 300);
    retried("OK", "SET", CACHE + name, "x".repeat(200));
    retried(null, "HSET", key("hash"), "field", "v");
    retried("v", "HGET", key("hash"), "field");
    retried(null, "DBSIZE");
    retried(null, "RANDOMKEY");
    retried(key("hash"), "KEYS", key("h*"));
    retried("0", "PUBLISH", name, "message");
    once("1", "INCR", key("counter"));
    once("2", "RPUSH", key("queue"), "a", "b");
    once("a", "BLMOVE", key("queue"), key("taken"), "LEFT", "RIGHT", 1);
    steps.add(
        new Step(
            Call.transaction(
                List.of(new Call("INCR", key("counter")), new Call("LPOP", key("queue")))),
            List.of("2", "b"),
            false));
    once("OK", "EVAL", COPY, 2, key("hash"), key("copy"));
    retried("hash", "GET", key("copy"));
    retried(null, "SCRIPT", "LOAD", "return '" + name + "'");
    once("1", "DEL", key("hash"));
    next();
  }

  boolean isDone() {
    return steps.isEmpty();
  }

  private String key(String kind) {
    return "lasting:" + name + ":" + kind;
  }

  private void retried(@Nullable String expected, Object... words) {
    steps.add(
        new Step(List.of(new Call(words)), expected == null ? null : List.of(expected), true));
  }

  private void once(String expected, Object... words) {
    steps.add(new Step(List.of(new Call(words)), List.of(expected), false));
  }

  private void next() {
    if (steps.isEmpty()) {
      connection.reset();
    } else {
      connection.send(steps.get(0).calls, this::onReply);
    }
  }

  private void onReply() {
    Step step = steps.remove(0);
    Call call = Call.last(step.calls);
    if (call.endedNanos - call.beganNanos > MAX_WAIT_NANOS) {
      throw new AssertionError(call + " was held up until " + call.endedNanos / 1e9);
    }
    if (!call.isAcknowledged() || (step.expected != null && !step.expected.equals(call.texts()))) {
      if (!isExcused(step, call)) {
        throw new AssertionError("wrong reply at a healthy node: " + call);
      }
      // The replies that would follow are no longer known.
      steps.clear();
    }
    next();
  }

  /** Faults of disks and of links between sites open no window, and so excuse nothing. */
  private boolean isExcused(Step step, Call call) {
    if (call.isAcknowledged()) {
      return simulation.excuses(call, Excuse.FALLBACKS);
    }
    boolean meetsFailover = isIntermittent || call.beganNanos - faultNanos < DETECTION_NANOS;
    return call.isUnknown()
        && !step.isRetried
        && meetsFailover
        && simulation.excuses(call, Excuse.IN_DOUBT);
  }
}
