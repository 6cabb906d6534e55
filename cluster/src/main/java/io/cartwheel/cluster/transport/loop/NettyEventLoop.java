package io.cartwheel.cluster.transport.loop;

import io.cartwheel.cluster.environment.ChannelLoop;
import io.cartwheel.cluster.ring.Share;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Netty event loop, in turns. Netty reads all sockets that are ready, then runs the tasks that
 * wait, then what was registered for the end of the iteration: that is the end of our turn.
 *
 * <p>An exception that escapes a task is a broken invariant. It is logged and reported once, and
 * from then on this loop runs nothing that comes through this interface: neither the rest of the
 * turn, so that nothing is acknowledged after a commit that failed, nor anything later.
 *
 * <p>Once the loop has been shut down, tasks are dropped.
 */
public final class NettyEventLoop implements ChannelLoop {
  private static final Logger LOG = LoggerFactory.getLogger(NettyEventLoop.class);
  private static final Phase[] PHASES = Phase.values();

  /** A timer that is later than this was held up. */
  private static final long LATE_MILLIS = 5;

  /** The loop that the present thread belongs to; none on other threads. */
  private static final FastThreadLocal<NettyEventLoop> PRESENT = new FastThreadLocal<>();

  private final int index;
  private final SingleThreadEventLoop netty;
  private final Consumer<Throwable> onBroken;
  private boolean knowsItsThread;
  private final Runnable endTurn = this::endTurn;
  private final Map<Phase, List<Runnable>> atTurnEnd = new EnumMap<>(Phase.class);
  private List<Runnable> spare = new ArrayList<>();

  /** What the present phase has for other loops: few, and usually the same ones. */
  private final List<Parcel> parcels = new ArrayList<>();

  private boolean turnEndComes;
  private @Nullable Phase running;
  private long steps;
  private volatile boolean broken;

  /**
   * @param index which of the node's loops this is
   * @param onBroken told once, on the loop, of the exception that broke it
   */
  NettyEventLoop(int index, SingleThreadEventLoop netty, Consumer<Throwable> onBroken) {
    this.index = index;
    this.netty = netty;
    this.onBroken = onBroken;
    for (Phase phase : PHASES) {
      atTurnEnd.put(phase, new ArrayList<>());
    }
  }

  /** Tasks for another loop, which reach it together. */
  private static final class Parcel {
    final NettyEventLoop to;
    List<Runnable> tasks = new ArrayList<>();

    Parcel(NettyEventLoop to) {
      this.to = to;
    }
  }

  /**
   * Which of the node's loops this is; the shard of the same index runs on it. {@link
   * Share#CONTROL} for the control loop.
   */
  public int index() {
    return index;
  }

  /** The index of the loop that the caller runs on; negative if that is no shard's. */
  static int presentIndex() {
    NettyEventLoop present = PRESENT.getIfExists();
    return present == null ? Share.CONTROL : present.index;
  }

  /**
   * The Netty loop with which to register channels whose input belongs to the turns of this loop.
   */
  public io.netty.channel.EventLoop netty() {
    return netty;
  }

  @Override
  public void execute(Runnable task) {
    try {
      netty.execute(() -> run(task));
    } catch (RejectedExecutionException e) {
      dropped(e);
    }
  }

  /**
   * Tasks from another loop are sent together when that has ended its present phase: to wake a
   * thread costs more than most requests.
   */
  @Override
  public void handOver(Runnable task) {
    NettyEventLoop from = PRESENT.get();
    if (from == null || from == this) {
      execute(task);
    } else {
      from.parcelFor(this).tasks.add(task);
      from.turnEndWillCome();
    }
  }

  private Parcel parcelFor(NettyEventLoop to) {
    for (int i = 0; i < parcels.size(); i++) {
      if (parcels.get(i).to == to) {
        return parcels.get(i);
      }
    }
    Parcel added = new Parcel(to);
    parcels.add(added);
    return added;
  }

  private void sendParcels() {
    for (int i = 0; i < parcels.size(); i++) {
      Parcel parcel = parcels.get(i);
      List<Runnable> tasks = parcel.tasks;
      if (!tasks.isEmpty()) {
        parcel.tasks = new ArrayList<>(tasks.size());
        parcel.to.executeAll(tasks);
      }
    }
  }

  private void executeAll(List<Runnable> tasks) {
    try {
      netty.execute(() -> tasks.forEach(this::run));
    } catch (RejectedExecutionException e) {
      dropped(e);
    }
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    try {
      OneTimer timer = new OneTimer(task, System.nanoTime(), delayMillis);
      timer.scheduled = netty.schedule(timer, delayMillis, TimeUnit.MILLISECONDS);
      return timer;
    } catch (RejectedExecutionException e) {
      dropped(e);
      return () -> {};
    }
  }

  @Override
  public boolean inLoop() {
    return netty.inEventLoop();
  }

  @Override
  public long step() {
    return steps;
  }

  @Override
  public void nextStep() {
    steps++;
  }

  @Override
  public void atTurnEnd(Phase phase, Runnable task) {
    if (!inLoop()) {
      throw new IllegalStateException("atTurnEnd from outside of " + this);
    }
    tasksOf(phase).add(task);
    turnEndWillCome();
  }

  private void turnEndWillCome() {
    if (!turnEndComes) {
      turnEndComes = true;
      try {
        netty.executeAfterEventLoopIteration(endTurn);
      } catch (RejectedExecutionException e) {
        dropped(e);
      }
    }
  }

  /** What to run in a phase; each has its list from the start. */
  @SuppressWarnings("NullAway")
  private List<Runnable> tasksOf(Phase phase) {
    return atTurnEnd.get(phase);
  }

  @Override
  public @Nullable Phase running() {
    return running;
  }

  @Override
  public void run(Runnable task) {
    if (!knowsItsThread) {
      knowsItsThread = true;
      PRESENT.set(this);
    }
    if (broken) {
      return;
    }
    steps++;
    try {
      task.run();
    } catch (Throwable e) { // The edge of the loop.
      broken = true;
      LOG.error("{} is broken and stops", this, e);
      onBroken.accept(e);
    }
  }

  /**
   * A timer that fires late because the loop was held up lets everything that has arrived meanwhile
   * run first: it may be just what the timer was waiting for.
   */
  private final class OneTimer implements Runnable, Timer {
    private final Runnable task;
    private final long lateNanos;

    /** Set before anybody can cancel the timer. */
    @SuppressWarnings("NullAway.Init")
    private volatile Future<?> scheduled;

    private boolean cancelled;

    OneTimer(Runnable task, long nowNanos, long delayMillis) {
      this.task = task;
      this.lateNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(delayMillis + LATE_MILLIS);
    }

    @Override
    public void run() {
      if (System.nanoTime() - lateNanos < 0) {
        NettyEventLoop.this.run(task);
      } else {
        // First the end of this iteration, then a task: in between, the sockets are read.
        netty.executeAfterEventLoopIteration(() -> execute(this::runLate));
      }
    }

    private void runLate() {
      if (!cancelled) {
        task.run();
      }
    }

    @Override
    public void cancel() {
      cancelled = true;
      scheduled.cancel(false);
    }
  }

  private void endTurn() {
    sendParcels();
    for (Phase phase : PHASES) {
      running = phase;
      List<Runnable> tasks = atTurnEnd.put(phase, spare);
      for (int i = 0; i < tasks.size(); i++) {
        run(tasks.get(i));
      }
      tasks.clear();
      spare = tasks;
      sendParcels();
    }
    running = null;
    turnEndComes = false;
    for (List<Runnable> tasks : atTurnEnd.values()) {
      if (!tasks.isEmpty()) {
        turnEndComes = true;
      }
    }
    if (turnEndComes) {
      // Through a task: what is added at the end of an iteration runs at that same end, before the
      // sockets are read again.
      try {
        netty.execute(() -> netty.executeAfterEventLoopIteration(endTurn));
      } catch (RejectedExecutionException e) {
        dropped(e);
      }
    }
  }

  private void dropped(RejectedExecutionException e) {
    if (!netty.isShuttingDown()) {
      throw e;
    }
    LOG.trace("{} is shut down: a task is dropped", this);
  }

  @Override
  public String toString() {
    return index == Share.CONTROL ? "the control loop" : "loop " + index;
  }
}
