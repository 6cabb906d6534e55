package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.PlanExecutor;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.control.NodeServices;
import io.cartwheel.resp.server.dispatch.PendingCall.State;
import io.cartwheel.resp.server.flow.SessionBudget;
import io.cartwheel.resp.server.flow.SessionScheduler;
import io.cartwheel.resp.server.flow.SessionThreshold;
import io.cartwheel.resp.server.io.ReplyItems;
import io.cartwheel.resp.server.io.SessionOutput;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a session's calls from their beginning to their replies, and accounts for what they hold
 * meanwhile: a share of the concurrency limit, and memory for long replies. On the session's loop.
 */
final class RunningCalls implements PendingCall.Host, ReadOrder.Host {
  private static final Logger LOG = LoggerFactory.getLogger(RunningCalls.class);
  private static final long NANOS_PER_MICRO = 1000;

  final ClientState client;
  final PlanExecutor executor;
  final CommandObserver observer;
  final SessionShedding shedding;
  final ValueEstimate estimate = new ValueEstimate();
  final ReplyBudget budget;
  final ReadOrder reads;

  private final Connection connection;
  private final SessionScheduler scheduler;
  private final CommandOrder order;
  private final SessionReplies replies;
  private final Threshold longReplyBytes;
  private final CollectedReplies collected;
  private final WakeUpHold wakeUps;

  /** How many of the calls may have long replies. */
  private int longReplies;

  private boolean isDropped;

  RunningCalls(
      Connection connection,
      ClientState client,
      SessionScheduler scheduler,
      CommandOrder order,
      SessionReplies replies,
      SessionBudget budget) {
    NodeServices services = connection.services();
    this.client = client;
    this.executor =
        new PlanExecutor(
                services.coordinator(),
                services.frontMetrics(),
                services.switchboard()::onMiss,
                client.ledger(),
                scheduler.thresholds.get(SessionThreshold.GATHERED_BYTES))
            .onBehalfOf(client.caller());
    this.observer = new CommandObserver(client, replies);
    this.shedding = new SessionShedding(connection, client, replies);
    this.connection = connection;
    this.scheduler = scheduler;
    this.order = order;
    this.replies = replies;
    this.budget = new ReplyBudget(budget, replies);
    this.longReplyBytes = scheduler.thresholds.get(SessionThreshold.LONG_REPLY_BYTES);
    this.collected = new CollectedReplies(connection, budget, replies);
    this.reads = new ReadOrder(client, this);
    this.wakeUps = new WakeUpHold(connection, this::confirm);
  }

  int longReplies() {
    return longReplies;
  }

  /** Whether the client is gone, so that no further call begins. */
  boolean isDropped() {
    return isDropped;
  }

  void onBegun(PendingCall call) {
    call.moveTo(State.RUNNING);
    call.begunNanos = scheduler.time.nanos();
    if (call.travels()) {
      scheduler.begin(call.weight(), call.longBytes(), call.begunNanos);
    }
    longReplies += call.mayHaveLongReply ? 1 : 0;
    observer.onBegun(call);
  }

  void enterBatch(PendingCall call) {
    order.enterBatch(call);
    onBegun(call);
  }

  /** The batch has not run the call. */
  void leaveBatch(PendingCall call) {
    call.moveTo(State.WAITING);
    longReplies -= call.mayHaveLongReply ? 1 : 0;
    if (!isDropped) {
      order.leaveBatch(call);
    }
  }

  @Override
  public void onDetached(PendingCall call) {
    if (call.state() == State.RUNNING) {
      leaveWindow(call, scheduler.time.nanos());
      call.moveTo(State.DETACHED);
      connection.await();
    }
  }

  @Override
  public void onCollected(PendingCall call, long bytes, Runnable proceed, Consumer<Reply> refuse) {
    collected.onGrown(call, bytes, proceed, refuse);
  }

  @Override
  public Call.@Nullable ScriptListener newScriptListener() {
    return observer.newScriptListener();
  }

  @Override
  public void accept(PendingCall call, Reply reply) {
    if (scheduler.loop.inLoop()) {
      onReply(call, reply);
      return;
    }
    // Values must not pile up on their way from loop to loop either.
    long bytes = SessionOutput.sizeOf(reply);
    if (!longReplyBytes.isExceededBy(bytes) || !call.isRead() || call.budgetBytes > 0) {
      scheduler.loop.handOver(() -> onReply(call, reply));
    } else if (scheduler.budget.takeAhead(bytes)) {
      scheduler.loop.execute(() -> {
        onMemory(call, bytes);
        onReply(call, reply);
      });
    } else {
      scheduler.loop.execute(() -> onReplyOverBudget(call, bytes));
    }
  }

  private void onReply(PendingCall call, Reply reply) {
    take(call, call.solo == null ? reply : call.solo.onReply(reply));
    if (client.isSubscribed() && call.spec().order() == Order.BLOCK) {
      // A SUBSCRIBE in a transaction takes effect after the commit, long after its check.
      connection.review();
    }
    shedding.onReply(call, reply);
    connection.onAnswered();
  }

  private void take(PendingCall call, Reply reply) {
    if (call.state() == State.FAILED) {
      LOG.error("command {} answered after it had failed", call.name());
      return;
    }
    if (!call.state().isRunning()) {
      throw new IllegalStateException(
          "command " + call.name() + " answered in state " + call.state());
    }
    long bytes = SessionOutput.sizeOf(reply);
    boolean isRepeatable = call.isRepeatable() && !isDropped;
    if (longReplyBytes.isExceededBy(bytes) && isRepeatable && !budget.find(call, bytes)) {
      postpone(call, bytes);
      if (replies.isAwaited(call)) {
        call.moveTo(State.AWAITING_MEMORY);
      }
      return;
    }
    if (!isRepeatable && !isDropped && !client.isNoEvict() && budget.isOverrunBy(call, bytes)) {
      connection.evict(bytes);
    }
    if (call.isItem() && reply instanceof Reply.Error error && !isDropped) {
      connection.services().frontMetrics().connectionsClosedReply.inc();
      connection.breakOff("was promised more values than could be read: " + error.text());
    }
    settle(call, State.ANSWERED, reply, bytes);
  }

  /** A defect in one command stops no other. */
  void onDefect(PendingCall call, RuntimeException defect) {
    LOG.error("command {} failed", call.name(), defect);
    if (call.state().isRunning()) {
      settle(call, State.FAILED, Refusals.INTERNAL, 0);
    }
  }

  @Override
  public void acceptItems(PendingCall call, ReplyItems items) {
    scheduler.loop.execute(() -> onItems(call, items));
  }

  private void onItems(PendingCall call, ReplyItems items) {
    Plan.Pages pages = items.pages();
    if (pages != null) {
      replies.send();
    }
    if (isTooLate(call) || (pages != null && call.silent)) {
      release(items);
      onReply(call, pages == null ? Reply.EMPTY_ARRAY : pages.empty());
    } else if (pages != null && call.isRead() && (call != replies.first() || isTooEarly(call))) {
      // A coordinator does not keep pages for long, so the read runs again when it is the oldest.
      release(items);
      postpone(call, longReplyBytes.value());
    } else {
      leaveWindow(call, scheduler.time.nanos());
      longReplies -= call.mayHaveLongReply ? 1 : 0;
      budget.release(call);
      call.answerBy(items);
    }
    connection.await();
  }

  private boolean isTooEarly(PendingCall call) {
    return call.read != null && !reads.isInOrder(call.read);
  }

  void onAllItemsSent(PendingCall call) {
    release(call.items());
    call.silent = true;
    settle(call, State.ANSWERED, Reply.OK, 0);
  }

  private void release(ReplyItems items) {
    Plan.Pages pages = items.pages();
    if (pages != null) {
      executor.release(pages);
    }
  }

  /** Another loop has dropped a reply of this length, because it did not fit the budget. */
  private void onReplyOverBudget(PendingCall call, long bytes) {
    if (isTooLate(call)) {
      take(call, Reply.NULL);
    } else {
      postpone(call, bytes);
      budget.reserve(call, bytes);
    }
    connection.await();
  }

  @Override
  public void onCapacity(PendingCall call, long bytes) {
    scheduler.loop.execute(() -> onMemory(call, bytes));
  }

  private void onMemory(PendingCall call, long bytes) {
    if (isTooLate(call) || shedding.isCancelled(call)) {
      budget.refuse(bytes);
    } else {
      budget.onFound(call, bytes);
    }
    connection.await();
  }

  /** Nobody waits for the reply: the client is gone, or has been told of a failure. */
  private boolean isTooLate(PendingCall call) {
    return isDropped || call.state() == State.FAILED;
  }

  private void postpone(PendingCall call, long bytes) {
    leaveWindow(call, scheduler.time.nanos());
    onValue(call, bytes);
    call.moveTo(State.POSTPONED);
  }

  private void settle(PendingCall call, State end, Reply reply, long bytes) {
    // A repeated read may have found a shorter value than it has reserved memory for.
    budget.release(call);
    long nowNanos = scheduler.time.nanos();
    if (nowNanos == call.begunNanos) {
      // The call began in this same step, which may have taken long.
      nowNanos = scheduler.time.readAgain();
    }
    if (call.state().isRunning()) {
      leaveWindow(call, nowNanos);
      if (call.travels() && call.isMeasure() && !Refusals.isQuick(reply)) {
        scheduler.onTook(call.weight(), call.steps(), call.begunNanos, nowNanos);
      }
      onValue(call, bytes);
    }
    call.silent |= call.mayBlock() && (isDropped || shedding.suppresses(call, reply));
    replies.answer(call, reply, bytes);
    if (call == replies.first()) {
      connection.caller().onProgress();
    }
    boolean mayBeHeld = end == State.ANSWERED && call.state().isRunning() && !call.isItem();
    OrderedRead read = call.read;
    if (read != null
        && mayBeHeld
        && !call.isInBatch
        && (call.solo == null || !call.solo.isRefusal())) {
      call.moveTo(State.HELD);
      reads.onAnswered(read);
      return;
    }
    if (mayBeHeld && wakeUps.holds(call)) {
      call.moveTo(State.HELD);
    } else {
      finish(call, end, nowNanos);
    }
    if (read != null) {
      reads.onEnded(read);
    }
  }

  @Override
  public void confirm(PendingCall call) {
    finish(call, State.ANSWERED, scheduler.time.nanos());
  }

  @Override
  public void repeat(PendingCall call) {
    replies.retract(call);
    if (isDropped) {
      // It cannot run again, and later replies must not take its place.
      replies.answer(call, Failures.ABANDONED, 0);
      confirm(call);
      reads.onEnded(Objects.requireNonNull(call.read));
    } else {
      call.moveTo(State.POSTPONED);
    }
  }

  @Override
  public void onReadsMoved() {
    connection.onAnswered();
  }

  private void finish(PendingCall call, State end, long nowNanos) {
    call.moveTo(end);
    Reply reply = Objects.requireNonNull(call.reply);
    if (!call.isItem()) {
      if (call.spec().order() != Order.READING && !isDropped) {
        order.finish(call);
      }
      observer.onAnswered(call, reply, (nowNanos - call.begunNanos) / NANOS_PER_MICRO);
    }
  }

  private void leaveWindow(PendingCall call, long nowNanos) {
    if (call.travels()) {
      scheduler.end(call.weight(), call.longBytes(), call.begunNanos, nowNanos);
    }
  }

  private void onValue(PendingCall call, long bytes) {
    longReplies -= call.mayHaveLongReply ? 1 : 0;
    if (call.answersValues) {
      estimate.onReply(call, bytes);
      scheduler.onValue(bytes);
    }
  }

  /** Forgets the calls that have not begun: they never will. */
  void drop() {
    isDropped = true;
    replies.dropUnbegun(call -> {
      budget.forget(call);
      if (call.state() == State.BY_ITEMS) {
        release(call.items());
      }
    });
    collected.drop();
    reads.dropUnbegun();
  }
}
