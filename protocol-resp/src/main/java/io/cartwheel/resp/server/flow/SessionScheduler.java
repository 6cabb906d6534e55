package io.cartwheel.resp.server.flow;

import io.cartwheel.cluster.environment.ChannelLoop;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.environment.StepClock;
import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.resp.command.collection.Batches;
import io.cartwheel.resp.protocol.ReadBuffers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * What the sessions of one loop share: how many of their commands are under way, and whose turn it
 * is to begin more. On that loop only.
 *
 * <p>Commands begin at the end of a turn, after everything that peers have sent has been handled:
 * what is under way is finished before more is taken on. Sessions that have something to begin take
 * turns, a few commands each, as long as the {@link ConcurrencyLimiter} has room. When it has none
 * they wait in order, and what they have sent waits unparsed, or in the sockets.
 */
public final class SessionScheduler {
  /**
   * How many commands of one session begin in a row: enough to share the calls that read its socket
   * and write to it, and few enough not to hold up thousands of other sessions.
   */
  private static final int IN_A_ROW = 16;

  /** If values have been larger than this lately, each session begins one command at a time. */
  private static final int LARGE_VALUE_BYTES = 64 * 1024;

  /** One large value is forgotten after a few dozen small ones. */
  private static final int FORGET_SHARE = 8;

  /** What is taken or given back on this loop is reported to the others once it is this much. */
  private static final int UNTOLD_BYTES = 64 * 1024;

  /** How often to look at replies that wait for others. */
  private static final int HOLD_MILLIS = 1;

  /** How often to look at sessions that wait for something they will not be told of. */
  private static final int TICK_MILLIS = 100;

  public final ChannelLoop loop;
  public final Batches batches;
  public final ClientBudget budget;
  public final Thresholds<SessionThreshold> thresholds;
  public final StepClock time;
  public final PauseDetector pauses;
  public final ReadBuffers readBuffers = new ReadBuffers();
  private final Set<Member> members = new LinkedHashSet<>();
  private final ConcurrencyLimiter limiter;
  private final StalledCommands stalled;

  /** Sessions whose next commands have not been looked at; some of them can begin without room. */
  private final ArrayDeque<Member> fresh = new ArrayDeque<>();

  /** Sessions with a command that could begin if there were room, in order. */
  private final ArrayDeque<Member> held = new ArrayDeque<>();

  /** Sessions whose next command is long, and waits for other long ones. */
  private final ArrayDeque<Member> heldLong = new ArrayDeque<>();

  /** Sessions to look at on the next tick. */
  private final Set<Member> watched = new LinkedHashSet<>();

  /** Replies that wait a moment for others of their sessions. */
  private final List<Runnable> heldReplies = new ArrayList<>();

  private final Runnable take = this::take;
  private boolean takeComes;
  private int commands;
  private long longBytes;
  private long recentValueBytes;
  private long untoldBytes;

  /** One session, as its loop sees it. */
  public interface Member {
    /** It is its turn to begin commands, but no more than {@code most} of those that travel. */
    void take(int most);

    /** A while has passed since it asked to be looked at. */
    void onTick();

    /**
     * A second has passed.
     *
     * @param slowMillis a command that has had no answer for this long is logged
     */
    void onSecond(long slowMillis);
  }

  public SessionScheduler(
      ChannelLoop loop,
      Clock clock,
      ClientBudget budget,
      ConcurrencyLimiter limiter,
      ServerLimits limits) {
    this.thresholds = limits.thresholds();
    this.stalled = new StalledCommands(loop, clock, limits.stallMillis(), this::takeLater);
    this.time = new StepClock(loop, clock);
    this.pauses = new PauseDetector(loop, clock, time, this::onTick);
    this.loop = loop;
    this.batches = new Batches(loop);
    this.budget = budget;
    this.limiter = limiter;
  }

  public void add(Member session) {
    members.add(session);
  }

  public void remove(Member session) {
    members.remove(session);
  }

  /** Calls {@link Member#onSecond} of all sessions. */
  public void onSecond(long slowMillis) {
    List.copyOf(members).forEach(session -> session.onSecond(slowMillis));
    report();
  }

  /** The session may have something to begin, and is called when its turn comes. */
  public void await(Member session) {
    fresh.add(session);
    takeLater();
  }

  /** The session waits for memory, or for its client, and is called once after a while. */
  public void watch(Member session) {
    if (watched.isEmpty()) {
      loop.schedule(TICK_MILLIS, this::onTick);
    }
    watched.add(session);
  }

  /** Runs {@code send} in a moment. */
  public void sendSoon(Runnable send) {
    if (heldReplies.isEmpty()) {
      loop.schedule(HOLD_MILLIS, this::sendHeldReplies);
    }
    heldReplies.add(send);
  }

  private void sendHeldReplies() {
    List<Runnable> now = List.copyOf(heldReplies);
    heldReplies.clear();
    now.forEach(Runnable::run);
  }

  private void onTick() {
    budget.retry();
    List<Member> now = List.copyOf(watched);
    watched.clear();
    now.forEach(Member::onTick);
  }

  /** A session has taken this much more memory, or given it back if it is negative. */
  void count(long changeBytes) {
    untoldBytes += changeBytes;
    if (Math.abs(untoldBytes) >= UNTOLD_BYTES || budget.anyWaits()) {
      report();
    }
  }

  /** Brings the budget up to date with this loop's sessions. */
  void report() {
    long changeBytes = untoldBytes;
    untoldBytes = 0;
    budget.count(changeBytes);
  }

  /** Whether it has no session, and no command of one is under way or waits for its turn. */
  public boolean isIdle() {
    return members.isEmpty()
        && commands == 0
        && longBytes == 0
        && held.isEmpty()
        && heldLong.isEmpty();
  }

  /** Whether one more command may begin. */
  public boolean mayBegin() {
    return commands == 0 || commands - stalled.count() < limiter.size();
  }

  /** Whether one more command may begin that moves this much; 0 if it is not long. */
  public boolean mayBeginLong(long itsLongBytes) {
    return itsLongBytes == 0
        || longBytes == 0
        || !thresholds
            .get(SessionThreshold.LONG_COMMANDS_BYTES)
            .isExceededBy(longBytes + itsLongBytes);
  }

  /**
   * The session has a command that {@link #mayBegin} holds back, and gets a turn once it may begin.
   */
  public void hold(Member session) {
    held.add(session);
  }

  /** As {@link #hold}, for {@link #mayBeginLong}. */
  public void holdLong(Member session) {
    heldLong.add(session);
  }

  /** A value of this length has been read. */
  public void onValue(long bytes) {
    recentValueBytes = Math.max(bytes, recentValueBytes - recentValueBytes / FORGET_SHARE);
  }

  /** About how large the larger of this loop's latest values were. */
  public long recentValueBytes() {
    return recentValueBytes;
  }

  private int inARow() {
    return !mayBegin() ? 0 : recentValueBytes > LARGE_VALUE_BYTES ? 1 : IN_A_ROW;
  }

  /**
   * A command begins.
   *
   * @param weight how many commands it counts as
   * @param itsLongBytes how much it moves if it is long, else 0
   */
  public void begin(int weight, long itsLongBytes, long nowNanos) {
    commands += weight;
    longBytes += itsLongBytes;
    limiter.onTime(nowNanos);
    limiter.onBegun(weight, commands);
  }

  /** A command has been answered; the numbers are those with which it began. */
  public void end(int weight, long itsLongBytes, long begunNanos, long nowNanos) {
    commands -= weight;
    stalled.onEnded(weight, begunNanos);
    limiter.onTime(nowNanos);
    if (itsLongBytes > 0) {
      longBytes -= itsLongBytes;
      fresh.addAll(heldLong);
      heldLong.clear();
    }
    if (!held.isEmpty() || !fresh.isEmpty()) {
      takeLater();
    }
  }

  /** A command has been answered, and the time it took shows how busy the cluster is. */
  public void onTook(int weight, int steps, long begunNanos, long nowNanos) {
    limiter.onAnswered(weight, steps, begunNanos, nowNanos);
  }

  private void takeLater() {
    if (!takeComes) {
      takeComes = true;
      loop.atTurnEnd(Phase.TAKE, take);
    }
  }

  /**
   * Sessions that were held back come first; one that cannot begin all it has gets another turn
   * after all the others.
   */
  private void take() {
    takeComes = false;
    takeHeld();
    for (int left = fresh.size(); left > 0; left--) {
      loop.nextStep();
      fresh.poll().take(inARow());
    }
    takeHeld();
    if (mayBegin() && !held.isEmpty()) {
      takeLater();
    } else if (!held.isEmpty()) {
      limiter.onFull();
      stalled.onFull(commands);
    }
  }

  private void takeHeld() {
    for (int left = held.size(); left > 0 && mayBegin(); left--) {
      loop.nextStep();
      held.poll().take(inARow());
    }
  }
}
