package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.collection.KeyPipelines;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.session.Client.ReplyMode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.dispatch.PendingCall.State;
import io.cartwheel.resp.server.flow.ReadGate;
import io.cartwheel.resp.server.flow.SessionBudget;
import io.cartwheel.resp.server.flow.SessionScheduler;
import io.cartwheel.resp.server.flow.SessionThreshold;
import io.cartwheel.resp.server.flow.Wakeup;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which of a session's calls begins next, and begins it: alone, in a batch, or after its
 * keys are tracked. {@link RunningCalls} takes it from there. On the session's loop.
 */
public final class SessionCommands {
  private static final Logger LOG = LoggerFactory.getLogger(SessionCommands.class);

  private static final long NANOS_PER_MILLI = 1_000_000;

  final RunningCalls running;

  private final Connection connection;
  private final ClientState client;
  private final SessionScheduler scheduler;
  private final KeyPipelines pipelines;
  private final SessionReplies replies;
  private final CommandOrder order;

  private @Nullable PendingCall executing;
  private @Nullable ConnectionBatch batch;

  /** The item of a reply that is to begin next, or null. */
  private @Nullable PendingCall item;

  /** Commands whose keys are tracked now, so that they may begin. */
  private final Queue<PendingCall> tracked = new PriorityQueue<>(1, Ticket.OLDEST_FIRST);

  /** When the last call began that {@link #reportSlow} has logged. */
  private long reportedNanos = Long.MIN_VALUE;

  private final Runnable onBatchEnded = this::onBatchEnded;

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
    this.running = new RunningCalls(connection, client, scheduler, order, replies, budget);
    this.pipelines = new KeyPipelines(running.executor, scheduler.batches);
    this.order = order;
    this.replies = replies;
  }

  public SessionShedding shedding() {
    return running.shedding;
  }

  /** The oldest call that waits for no other one, or null. */
  public @Nullable PendingCall peek() {
    PendingCall first = replies.first();
    boolean again =
        first != null
            && first.state() == State.POSTPONED
            && (first.budgetBytes > 0 || replies.isAwaited(first));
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
    } else if (next.state() != State.POSTPONED) {
      if (tryBatch(next)) {
        return;
      }
      order.poll();
    }
    if (next.state() == State.UNTRACKED) {
      track(next);
    } else {
      execute(next);
    }
  }

  /** Passes over the command that {@link #peek} has returned, because it is cancelled. */
  public void skip(PendingCall next) {
    running.budget.forget(next);
    if (!tracked.remove(next)) {
      order.poll();
    }
  }

  /** Whether more commands should be parsed before this one begins, since they may join it. */
  public boolean awaitsCompany(PendingCall next) {
    int most = scheduler.thresholds.get(SessionThreshold.BATCH_COMMANDS).value();
    return (order.size() == 1 || (order.hasWaiting() && order.size() < most)) && mayLeadBatch(next);
  }

  /** Whether this script or transaction, which may publish, has to wait for earlier messages. */
  public boolean awaitsBacklog(PendingCall next) {
    return next.order() == Order.SCRIPT
        && (next.isExec() || next.isScript())
        && connection.services().switchboard().isBacklogFull();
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
    List<PendingCall> candidates =
        BatchRules.candidates(next, replies, running.estimate, scheduler.thresholds);
    batch = ConnectionBatch.of(running, scheduler, candidates, onBatchEnded);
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

  private void onBatchEnded() {
    batch = null;
    if (running.isDropped()) {
      running.drop();
    }
    connection.onAnswered();
  }

  /**
   * Tracking does not count against the concurrency limit: a slow owner would hold up all other
   * clients.
   */
  private void track(PendingCall call) {
    running.observer.track(
        call,
        () -> {
          if (!running.isDropped()) {
            tracked.add(call);
            connection.await();
          }
        });
  }

  /**
   * Applies back-pressure to a call whose reply may be long. The oldest one is held back only by
   * replies that the client has yet to take, and by other clients' memory.
   *
   * @return what the call has to wait for; null if it may begin
   */
  public @Nullable Wakeup backPressure(PendingCall next, ReadGate gate) {
    ValueEstimate estimate = running.estimate;
    if (next.item != null && next.item.whole().pages() != null) {
      next.movedBytes = Math.max(Plan.Pages.PAGE_BYTES, estimate.recentBytes());
      return null;
    }
    if (!next.mayHaveLongReply) {
      return null;
    }
    long expectedBytes = 0;
    if (next.answersValues) {
      // A crowd of new clients often wants the same large value.
      expectedBytes = estimate.recentBytesOr(scheduler.recentValueBytes());
      next.movedBytes = Math.max(next.bytes, expectedBytes);
    }
    if (next.isItem() || next.budgetBytes > 0) {
      return null;
    }
    boolean isAdmitted =
        next == replies.first()
            ? gate.admitsValue(replies.untakenBytes(), 0, estimate.recentBytes())
            : gate.admitsValue(
                replies.backlogBytes(), running.longReplies(), estimate.cautiousBytes(next));
    if (!isAdmitted) {
      return Wakeup.REPLY;
    }
    boolean onlyReads = next.isRead() || (next.mayBlock() && !next.isWrite());
    boolean reserves =
        !onlyReads
            && scheduler
                .thresholds
                .get(SessionThreshold.LONG_REPLY_BYTES)
                .isExceededBy(expectedBytes);
    if (!reserves) {
      return null;
    }
    long maxValueBytes = connection.services().config().maxValueSizeBytes();
    return running.budget.reserveBeforeRun(next, expectedBytes, maxValueBytes);
  }

  /** A blocked command gives its reservation up, since it may wait for ever. */
  public void onBlocked() {
    PendingCall call = replies.blocked();
    if (call != null && call.budgetBytes > 0) {
      running.budget.release(call);
    }
  }

  /** Whether the oldest unanswered call waits for the cluster or for memory, not for a turn. */
  public boolean isOldestUnderWay() {
    PendingCall first = replies.first();
    return first != null
        && (first.state().isUnderWay()
            || running.budget.isQueued(first)
            || (first.state() == State.TRACKING && !tracked.contains(first)));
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
    if (owner == null || item != null) {
      return false;
    }
    if (owner.items().hasNext()) {
      if (!gate.admitsValue(
          replies.untakenBytes(), replies.items(), running.estimate.recentBytes())) {
        return false;
      }
      item = replies.enterItem();
      return true;
    }
    if (replies.items() == 0) {
      running.onAllItemsSent(owner);
      return true;
    }
    return false;
  }

  /** Carries a command out now, whatever the order. */
  void execute(PendingCall call) {
    if (call.state() != State.POSTPONED && !call.isItem()) {
      running.observer.showToMonitors(call);
    }
    running.onBegun(call);
    boolean notesVersions = call.read != null && running.reads.begin(call.read);
    executing = call;
    try {
      if (call.isRead() && connection.isClosed()) {
        call.accept(Reply.NULL); // Nobody waits for it.
      } else if (notesVersions) {
        runNotingVersions(call, Objects.requireNonNull(call.read));
      } else if (call.isPipelined()) {
        pipelines.run(call.key(), call.planAlone(), call);
      } else if (call.watched != null) {
        running.executor.reportingTo(call.watched::onRead).run(call.planAlone(), call);
      } else {
        running.executor.run(call.planAlone(), call);
      }
    } catch (RuntimeException e) { // The edge of the loop.
      running.onDefect(call, e);
    } finally {
      executing = null;
    }
    if (call.spec().order() == Order.READING) {
      call.protocolVersion = client.protocolVersion();
    }
  }

  private void runNotingVersions(PendingCall call, OrderedRead read) {
    BiConsumer<Key, Reading> observer = read::onRead;
    running
        .executor
        .reportingTo(call.watched == null ? observer : observer.andThen(call.watched::onRead), read)
        .run(call.planAlone(), call);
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

  public void onReplyMode(ReplyMode mode) {
    replies.onMode(mode, executing);
  }

  /** Logs the command whose reply is due if it has had no answer for this long; once. */
  public void reportSlow(long slowMillis) {
    PendingCall first = replies.first();
    if (first != null
        && first.state().isRunning()
        && scheduler.time.nanos() - first.begunNanos > slowMillis * NANOS_PER_MILLI
        && !first.mayBlock()
        // A flush logs its own progress.
        && !(first.state() == State.DETACHED && first.order() == Order.ALL)
        && first.begunNanos != reportedNanos) {
      reportedNanos = first.begunNanos;
      LOG.error(
          "command {} of client {} has had no answer for {} ms",
          first.name(),
          client.identity.address(),
          slowMillis);
    }
  }

  /** Forgets what has not begun: it never will. */
  public void drop() {
    if (!running.isDropped()) {
      running.drop();
      client.blocking().close();
      order.forgetAll();
      tracked.clear();
    }
  }
}
