package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.collection.KeyPipelines;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.PlanExecutor;
import io.cartwheel.resp.command.session.Client.ReplyMode;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.RespDecoder;
import io.cartwheel.resp.server.control.NodeServices;
import io.cartwheel.resp.server.flow.ReadGate;
import io.cartwheel.resp.server.flow.SessionBudget;
import io.cartwheel.resp.server.flow.SessionScheduler;
import io.cartwheel.resp.server.io.ReplyItems;
import io.cartwheel.resp.server.io.SessionOutput;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commands of one session, from their arrival ({@link SessionIntake}) to their replies: which
 * may run now ({@link CommandOrder}), and what becomes of an answer. On the session's loop.
 */
public final class SessionCommands implements ConnectionBatch.Host {
  private static final Logger LOG = LoggerFactory.getLogger(SessionCommands.class);
  private static final long NANOS_PER_MICRO = 1000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** A longer reply is kept only if there is room for it. */
  static final int LONG_REPLY_BYTES = RespDecoder.LONG_WORD_BYTES;

  private final Connection connection;
  private final ClientState client;
  private final SessionScheduler scheduler;
  private final NodeServices services;
  private final FrontMetrics metrics;
  private final PlanExecutor executor;
  private final KeyPipelines pipelines;
  private final SessionReplies replies;
  private final ReplyBudget budget;
  private final CommandOrder order;

  private @Nullable PendingCall executing;
  private @Nullable ConnectionBatch batch;

  /** The item of a reply that is to begin next, or null. */
  private @Nullable PendingCall item;

  /** How many commands are under way that may be answered with values. */
  private int values;

  /** Commands whose keys are tracked now, so that they may begin. */
  private final Queue<PendingCall> tracked =
      new PriorityQueue<>(1, Comparator.comparingLong(call -> call.number));

  private boolean dropped;

  public SessionCommands(
      Connection connection,
      ClientState client,
      SessionScheduler scheduler,
      CommandOrder order,
      SessionReplies replies,
      SessionBudget budget) {
    this.connection = connection;
    this.client = client;
    this.scheduler = scheduler;
    this.services = connection.services();
    this.metrics = services.frontMetrics();
    this.executor =
        new PlanExecutor(
            services.coordinator(), metrics, services.switchboard()::onMiss, client.ledger());
    this.pipelines = new KeyPipelines(executor, scheduler.batches);
    this.order = order;
    this.replies = replies;
    this.budget = new ReplyBudget(budget, replies);
  }

  @Override
  public ClientState client() {
    return client;
  }

  NodeServices services() {
    return services;
  }

  EventLoop loop() {
    return scheduler.loop;
  }

  @Override
  public PlanExecutor executor() {
    return executor;
  }

  @Override
  public boolean isDropped() {
    return dropped;
  }

  /** The next command that may begin, or null. */
  public @Nullable PendingCall peek() {
    PendingCall first = replies.first();
    boolean again =
        first != null
            && first.state == PendingCall.State.POSTPONED
            && (first.budgetBytes > 0 || (!first.awaitsBudget && replies.isAwaited(first)));
    return again ? first : item != null ? item : nextInOrder();
  }

  private @Nullable PendingCall nextInOrder() {
    PendingCall ready = (PendingCall) order.peek();
    PendingCall back = tracked.peek();
    return back != null && (ready == null || back.number < ready.number) ? back : ready;
  }

  /** Begins the command that {@link #peek} has returned. */
  public void begin(PendingCall next) {
    if (next == item) {
      item = null;
    } else if (next == tracked.peek()) {
      tracked.remove();
    } else if (next.state == PendingCall.State.WAITING) {
      if (tryBatch(next)) {
        return;
      }
      order.poll();
    }
    if (next.needsTracking) {
      track(next);
    } else {
      execute(next);
    }
  }

  /** Whether more commands should be parsed before this one begins, since they may join it. */
  public boolean awaitsCompany(PendingCall next) {
    return (order.size() == 1 || (order.hasWaiting() && order.size() < BatchRules.MAX_COMMANDS))
        && mayLeadBatch(next);
  }

  /** Whether this command may begin only if the loop's concurrency limit has room. */
  public boolean needsAdmission(PendingCall next) {
    return next.travels() || (order.hasWaiting() && mayLeadBatch(next));
  }

  private boolean mayLeadBatch(PendingCall next) {
    return order.isOldest(next) && !next.hasBegun && BatchRules.mayLead(next);
  }

  private boolean tryBatch(PendingCall next) {
    if (!(order.hasWaiting() || next.order() == Order.SCRIPT) || !mayLeadBatch(next)) {
      return false;
    }
    batch = ConnectionBatch.of(this, scheduler, BatchRules.candidates(next, replies));
    if (batch == null) {
      return false;
    }
    batch.start();
    return true;
  }

  /** A command has taken its place in the order. */
  void onArrived() {
    if (batch != null) {
      batch.admitScripts();
    }
  }

  @Override
  public void enterBatch(PendingCall call) {
    order.enterBatch(call);
    onBegun(call);
  }

  /** The batch has not run the command. */
  @Override
  public void leaveBatch(PendingCall call) {
    call.state = PendingCall.State.WAITING;
    values -= call.answersValues ? 1 : 0;
    if (!dropped) {
      order.leaveBatch(call);
    }
  }

  @Override
  public void onBatchEnded() {
    batch = null;
    if (dropped) {
      dropUnbegun();
    }
    connection.onAnswered();
  }

  /**
   * It takes no place in the loop's window meanwhile: a slow owner would hold up all other clients.
   */
  private void track(PendingCall call) {
    call.needsTracking = false;
    // An invalidation that came before the value would leave that in the client's cache.
    replies.holdPushes(call);
    TrackedCalls.track(
        client,
        call.keysIf("readonly"),
        () -> {
          if (!dropped) {
            tracked.add(call);
            connection.await();
          }
        });
  }

  /**
   * Whether this command may begin, given the values that it may answer with. The one that the
   * client waits for is held back only by replies that the client has yet to take.
   */
  public boolean mayBegin(PendingCall next, ReadGate gate) {
    if (next.partOf != null && next.partOf.pages() != null) {
      next.movedBytes = Math.max(Plan.Pages.PAGE_BYTES, replies.recentBytes());
      return true;
    }
    if (!next.answersValues) {
      return true;
    }
    // A crowd of new clients often wants the same large value.
    long expectedBytes =
        replies.hasReadValues() ? replies.recentBytes() : scheduler.recentValueBytes();
    next.movedBytes = Math.max(next.bytes, expectedBytes);
    if (next.isItem() || next.budgetBytes > 0) {
      return true;
    }
    boolean isFirst = next == replies.first();
    long outputBytes = replies.untakenBytes() + (isFirst ? 0 : replies.replyBytes());
    return gate.admitsValue(outputBytes, isFirst ? 0 : values, replies.recentBytes());
  }

  /** Whether the oldest command's reply is made by items. */
  public boolean isByItems() {
    return replies.byItems() != null;
  }

  /**
   * Goes on with such a reply, if the client has taken enough of it.
   *
   * @return whether there is something to begin or to send now
   */
  public boolean nextItem(ReadGate gate) {
    PendingCall owner = replies.byItems();
    if (owner == null) {
      return false;
    }
    if (owner.items().hasNext()) {
      if (!gate.admitsValue(replies.untakenBytes(), replies.items(), replies.recentBytes())) {
        return false;
      }
      item = replies.enterItem();
      return true;
    }
    if (replies.items() == 0) {
      // All its items have been sent.
      releasePages(owner);
      owner.silent = true;
      owner.state = PendingCall.State.ANSWERED;
      settle(owner, Reply.OK, 0);
      return true;
    }
    return false;
  }

  /** Carries a command out now, whatever the order. */
  void execute(PendingCall call) {
    if (call.state == PendingCall.State.WAITING && !call.isItem()) {
      tellMonitors(call);
    }
    onBegun(call);
    executing = call;
    try {
      if (call.isRead() && connection.isClosed()) {
        call.accept(Reply.NULL); // Nobody waits for it.
      } else if (call.isPipelined()) {
        pipelines.run(call.key(), call.plan(), call);
      } else if (call.watched != null) {
        executor.reportingTo(call.watched::onRead).run(call.plan(), call);
      } else {
        executor.run(call.plan(), call);
      }
    } catch (RuntimeException e) { // The edge of the loop: a fault in one command stops no other.
      LOG.error("command {} failed", call.name(), e);
      if (call.state == PendingCall.State.BEGUN) {
        call.state = PendingCall.State.FAILED;
        settle(call, Refusals.INTERNAL, 0);
      }
    } finally {
      executing = null;
    }
    if (call.spec().order() == Order.READING) {
      call.protocolVersion = client.protocolVersion();
    }
  }

  private void onBegun(PendingCall call) {
    call.state = PendingCall.State.BEGUN;
    call.begunNanos = scheduler.time.nanos();
    if (call.travels()) {
      scheduler.begin(call.weight(), call.longBytes(), call.begunNanos);
    }
    values += call.answersValues ? 1 : 0;
    if (call.causesPushes() || call.invalidatesOwn()) {
      replies.holdPushes(call);
    }
  }

  /** Ends the wait of a blocked command whose user may no longer run it. */
  public void reviewBlocked() {
    PendingCall call = replies.first();
    if (client.blocking().isOn() && call != null && call.mayBlock()) {
      Reply refusal =
          client.login().isAuthenticated()
              ? call.refusal(Authorization.Stage.ALONE)
              : Refusals.NO_AUTH;
      if (refusal != null) {
        client.blocking().unblockWith(refusal);
      }
    }
  }

  /** The command that is being carried out, in this very step; or null. */
  public @Nullable PendingCall executing() {
    return executing;
  }

  /** Shows a command once, however often it begins. */
  @Override
  public void tellMonitors(PendingCall call) {
    if (services.monitors().isWatched() && !call.isShownToMonitors) {
      call.isShownToMonitors = true;
      call.queued().forEach(this::tellMonitors);
      services.monitors().onCommand(call.spec(), call, client.identity.address());
    }
  }

  public void onReplyMode(ReplyMode mode) {
    replies.onMode(mode, executing);
  }

  /** As {@link Call#detach}. */
  void onDetached(PendingCall call) {
    if (call.state != PendingCall.State.BEGUN) {
      return;
    }
    if (call.travels()) {
      end(call, scheduler.time.nanos());
    }
    call.isDetached = true;
    connection.await();
  }

  /** A command has been answered. */
  void onReply(PendingCall call, Reply reply) {
    take(call, call.retry == null ? reply : call.retry.onReply(reply));
    if (client.isSubscribed() && call.spec().order() == Order.BLOCK) {
      // A SUBSCRIBE in a transaction takes effect after the commit, long after its check.
      connection.review();
    }
    connection.onAnswered();
  }

  /** If there is no room for a long reply the command begins once more later. */
  private void take(PendingCall call, Reply reply) {
    if (call.state == PendingCall.State.FAILED) {
      LOG.error("command {} answered after it had failed", call.name());
      return;
    }
    if (call.state != PendingCall.State.BEGUN) {
      throw new IllegalStateException(
          "command " + call.name() + " answered in state " + call.state);
    }
    long bytes = SessionOutput.sizeOf(reply);
    // A batch bounds what it reads itself, and a repeated read would see its later writes.
    boolean isRepeatable = call.isRead() && !call.isInBatch;
    if (bytes > LONG_REPLY_BYTES && isRepeatable && !dropped && !budget.find(call, bytes)) {
      postpone(call, bytes);
      return;
    }
    if (call.isItem() && reply instanceof Reply.Error error && !dropped) {
      connection.breakOff("was promised more values than could be read: " + error.text());
    }
    call.state = PendingCall.State.ANSWERED;
    settle(call, reply, bytes);
  }

  /** The items of a command's reply are to be made one by one. */
  void onReplyByItems(PendingCall call, ReplyItems items) {
    if (isTooLate(call)) {
      take(call, Reply.EMPTY_ARRAY);
    } else {
      if (call.travels()) {
        end(call, scheduler.time.nanos());
      }
      values -= call.answersValues ? 1 : 0;
      budget.release(call);
      call.state = PendingCall.State.BY_ITEMS;
      call.items = items;
    }
    connection.await();
  }

  /**
   * The same, page by page. Pages are not kept for long: so a read that is not next begins anew.
   */
  void onReplyByPages(PendingCall call, Plan.Pages pages) {
    replies.send();
    if (isTooLate(call) || call.silent) {
      executor.release(pages);
      onReply(call, pages.empty());
    } else if (call.isRead() && call != replies.first()) {
      executor.release(pages);
      postpone(call, LONG_REPLY_BYTES);
      connection.await();
    } else {
      onReplyByItems(call, new ReplyItems(pages));
    }
  }

  private void releasePages(PendingCall call) {
    Plan.Pages pages = call.items == null ? null : call.items.pages();
    if (pages != null) {
      executor.release(pages);
    }
  }

  /** Nobody waits for the reply any more: the client is gone, or has been told of a failure. */
  private boolean isTooLate(PendingCall call) {
    return dropped || call.state == PendingCall.State.FAILED;
  }

  private void end(PendingCall call, long nowNanos) {
    scheduler.end(call.weight(), call.longBytes(), call.begunNanos, nowNanos);
  }

  private void postpone(PendingCall call, long bytes) {
    call.state = PendingCall.State.POSTPONED;
    end(call, scheduler.time.nanos());
    onValue(call, bytes);
  }

  private void onValue(PendingCall call, long bytes) {
    if (call.answersValues) {
      values--;
      replies.onValue(bytes);
      scheduler.onValue(bytes);
    }
  }

  /** Takes room for a reply that is on its way from another loop. From any thread. */
  boolean takeAhead(long bytes) {
    return scheduler.budget.takeAhead(bytes);
  }

  /** A reply of this length was known on another loop, and there was no room for it. */
  void onReplyOverBudget(PendingCall call, long bytes) {
    if (isTooLate(call)) {
      take(call, Reply.NULL);
    } else {
      postpone(call, bytes);
      budget.reserve(call, bytes);
    }
    connection.await();
  }

  /** There is room for the reply to a command that had found none. */
  void onReplyBudget(PendingCall call, long bytes) {
    if (isTooLate(call)) {
      budget.refuse(bytes);
    } else {
      budget.onFound(call, bytes);
    }
    connection.await();
  }

  /** A command that had begun now has its reply. */
  private void settle(PendingCall call, Reply reply, long bytes) {
    // A read that was repeated may have found a shorter value than it has reserved room for.
    budget.release(call);
    long nowNanos = scheduler.time.nanos();
    if (nowNanos == call.begunNanos) {
      // It began in this same step, which may have taken long.
      nowNanos = scheduler.time.readAgain();
    }
    if (!call.isItem()) {
      long micros = (nowNanos - call.begunNanos) / NANOS_PER_MICRO;
      metrics.onAnswered(call.name(), reply, micros);
      SlowCalls.onAnswered(call, client, services, micros);
      if (call.auditSequence > 0 && reply instanceof Reply.Error error) {
        services.acl().audit().onFailed(call.auditSequence, error.text());
      }
    }
    if (call.travels() && call.items == null) {
      end(call, nowNanos);
      if (call.isMeasure() && !Refusals.isQuick(reply)) {
        scheduler.onTook(call.weight(), call.steps(), call.begunNanos, nowNanos);
      }
    }
    if (call.spec().order() != Order.READING && !call.isItem() && !dropped) {
      order.finish(call);
    }
    if (call.items == null) {
      onValue(call, bytes);
    }
    call.silent |= dropped && call.mayBlock();
    replies.answer(call, reply, bytes);
    if (client.tracker().mode() != null) {
      for (Key written : call.keysIf("write")) {
        replies.holdPushes(call);
        client.tracker().onWritten(written);
      }
    }
  }

  /** Logs the command whose reply is due if it has had no answer for this long; once. */
  public void reportSlow(long slowMillis) {
    PendingCall first = replies.first();
    if (first != null
        && first.state == PendingCall.State.BEGUN
        && scheduler.time.nanos() - first.begunNanos > slowMillis * NANOS_PER_MILLI
        && !first.mayBlock()
        // A flush logs its own progress.
        && !(first.isDetached && first.order() == Order.ALL)
        && !first.slowReported) {
      first.slowReported = true;
      LOG.error(
          "command {} of client {} has had no answer for {} ms",
          first.name(),
          client.identity.address(),
          slowMillis);
    }
  }

  /** Forgets what has not begun: it never will. */
  public void drop() {
    if (!dropped) {
      dropped = true;
      client.blocking().close();
      order.forgetAll();
      tracked.clear();
      dropUnbegun();
    }
  }

  private void dropUnbegun() {
    replies.dropUnbegun(
        call -> {
          budget.forget(call);
          releasePages(call);
        });
  }
}
