package io.cartwheel.resp.server.flow;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.StepClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Notices that a loop has stood still, as in a suspended process or a long garbage collection.
 *
 * <p>Meanwhile a client may have timed out, closed its connection, and repeated its command at
 * another node. The first copy is still in the socket, and would undo the client's later writes. So
 * a loop that wakes only reads its sockets for a moment, to learn which of them have ended. On that
 * loop, unless a method says otherwise.
 */
public final class PauseDetector {
  private static final long TICK_MILLIS = 100;

  /** Below the timeouts of clients and balancers, and above the usual delays of a busy machine. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Waking is counted in timers, because the loop polls its sockets between any two of them. */
  private static final int WAKING_ROUNDS = 5;

  private static final long ROUND_MILLIS = 10;

  /** A loop whose every turn is as long as a pause must still serve. */
  private static final int MAX_ROUNDS = 2 * WAKING_ROUNDS;

  private final EventLoop loop;
  private final Clock clock;
  private final StepClock time;
  private final Runnable onAwake;
  private final List<Runnable> waiting = new ArrayList<>();
  private boolean isWatching;
  private long runningNanos;
  private int roundsLeft;

  /** When the loop will count as paused, unless it runs before; it stays put during the waking. */
  private volatile long awakeUntilNanos = Long.MAX_VALUE;

  PauseDetector(EventLoop loop, Clock clock, StepClock time, Runnable onAwake) {
    this.loop = loop;
    this.clock = clock;
    this.time = time;
    this.onAwake = onAwake;
  }

  public void start(BooleanSupplier isClosed) {
    isWatching = true;
    runningNanos = time.readAgain();
    tick(isClosed);
  }

  /** Whether no command may begin, because its client may have given it up. */
  public boolean isWaking() {
    if (isWatching && time.nanos() - runningNanos >= PAUSE_NANOS) {
      runningNanos = time.nanos();
      if (roundsLeft == 0) {
        loop.schedule(ROUND_MILLIS, () -> onRound(1));
      }
      roundsLeft = WAKING_ROUNDS;
    }
    return roundsLeft > 0;
  }

  /** Whether the loop is neither paused nor waking. From any thread, which may wake before it. */
  public boolean isAwake() {
    return clock.monotonicNanos() < awakeUntilNanos;
  }

  /** Runs the task on the loop, after the waking if there is one. From any thread. */
  public void whenAwake(Runnable task) {
    loop.execute(() -> {
      if (isWaking()) {
        waiting.add(task);
      } else {
        task.run();
      }
    });
  }

  private void tick(BooleanSupplier isClosed) {
    noteRunning();
    isWatching = !isClosed.getAsBoolean();
    publish();
    if (isWatching) {
      loop.schedule(TICK_MILLIS, () -> tick(isClosed));
    }
  }

  private void onRound(int round) {
    noteRunning();
    roundsLeft = round == MAX_ROUNDS ? 0 : roundsLeft - 1;
    if (roundsLeft == 0) {
      publish();
      List<Runnable> tasks = List.copyOf(waiting);
      waiting.clear();
      tasks.forEach(Runnable::run);
      onAwake.run();
    } else {
      loop.schedule(ROUND_MILLIS, () -> onRound(round + 1));
    }
  }

  private void publish() {
    if (roundsLeft == 0) {
      awakeUntilNanos = isWatching ? runningNanos + PAUSE_NANOS : Long.MAX_VALUE;
    }
  }

  private void noteRunning() {
    // A timer can be the first to run after a pause, and must not hide it.
    var _ = isWaking();
    runningNanos = time.nanos();
  }
}
