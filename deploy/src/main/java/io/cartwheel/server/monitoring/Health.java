package io.cartwheel.server.monitoring;

import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.server.http.Access;
import io.cartwheel.server.http.Handler;
import io.cartwheel.server.http.Response;
import io.cartwheel.server.http.Router;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the probes, and contributes the conditions of the process to the node's state. A node is
 * live unless a restart would help, so only a stuck event loop counts against that.
 */
public final class Health implements NodeState {
  /** Far longer than a garbage collection or a busy machine holds a loop up. */
  static final int STUCK_SECONDS = 30;

  private final List<Watchdog> watchdogs;
  private final BooleanSupplier lacksUsers;
  private final LongSupplier nanos;
  private volatile boolean started;
  private volatile boolean stopping;

  /**
   * @param lacksUsers whether the node refuses all clients because it does not know the users
   * @param nanos a monotonic clock
   */
  public Health(List<Executor> loops, BooleanSupplier lacksUsers, LongSupplier nanos) {
    this.watchdogs = loops.stream().map(Watchdog::new).toList();
    this.lacksUsers = lacksUsers;
    this.nanos = nanos;
  }

  public static void addProbes(Router router, NodeState node) {
    router.get(
        "/health/live",
        Access.PUBLIC,
        Handler.immediate(request -> answer(node.reason(Condition.STUCK))));
    router.get(
        "/health/ready", Access.PUBLIC, Handler.immediate(request -> answer(node.unreadyReason())));
  }

  /** For a process whose node is stopped for a salvage: it is live, and can do nothing else. */
  public static Handler whileSalvaging() {
    return Handler.immediate(request ->
        answer(
            request.path().equals("/health/live") ? null : "the node is salvaging damaged files"));
  }

  /** The ports for clients are open. */
  public void onStarted() {
    started = true;
  }

  /** The node has begun to stop: it is no longer ready, and its loops may end. */
  public void onStopping() {
    stopping = true;
  }

  private static Response answer(@Nullable String reason) {
    return reason == null ? Response.text(200, "ok") : Response.text(503, reason);
  }

  @Override
  public @Nullable String reason(Condition condition) {
    return switch (condition) {
      case STOPPING -> stopping ? "the node is stopping" : null;
      case STARTING -> started ? null : "the node is starting";
      case STUCK -> stuckLoop();
      case NO_USERS ->
          lacksUsers.getAsBoolean()
              ? "the node has not loaded the users from another node yet"
              : null;
      default -> null;
    };
  }

  private synchronized @Nullable String stuckLoop() {
    if (stopping) {
      return null;
    }
    long now = nanos.getAsLong();
    long seconds = watchdogs.stream().mapToLong(loop -> loop.silentSeconds(now)).max().orElse(0);
    return seconds < STUCK_SECONDS ? null : "an event loop has not responded for " + seconds + " s";
  }

  /** Gives a loop one task at a time, and tells later probes for how long it has been waiting. */
  private static final class Watchdog {
    private final Executor loop;
    private volatile boolean waiting;
    private long sentNanos;

    Watchdog(Executor loop) {
      this.loop = loop;
    }

    long silentSeconds(long nowNanos) {
      if (!waiting) {
        waiting = true;
        sentNanos = nowNanos;
        loop.execute(() -> waiting = false);
      }
      return TimeUnit.NANOSECONDS.toSeconds(nowNanos - sentNanos);
    }
  }
}
