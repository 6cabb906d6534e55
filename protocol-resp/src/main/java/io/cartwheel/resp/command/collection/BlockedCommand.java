package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.SingleStep;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.collection.AttemptUpdates.Request;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.session.Blocking;
import io.cartwheel.resp.command.update.AsTransaction;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.NoLoopUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.PreparedPop;
import io.cartwheel.resp.push.Tracker;
import io.cartwheel.resp.push.WaitQueues;
import io.cartwheel.resp.push.Waiter;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A command that may block, at the client's node. It joins the node's {@link WaitQueues}, which say
 * which keys to try: first in the command's order, and then, if it has found nothing, whenever one
 * is called. The queues are kept by the keys' coordinators, so each attempt concerns one slot. A
 * pop finds out beforehand which slots are empty ({@link KeySurvey}), and {@link Places} keeps the
 * client's places there. Across slots, two kinds of command run as a transaction on all their keys:
 *
 * <ul>
 *   <li>A read of streams does so first, and again when an attempt has found entries in any stream,
 *       because its reply has the entries of all of them.
 *   <li>A move does so when an attempt on its source says that it is its turn. The source's queue
 *       calls nobody else until the move is over.
 * </ul>
 *
 * <p>On transactional keys every command works that way: its attempts only {@linkplain ProbeUpdate
 * probe}. An attempt that is too large for one step counts as such a probe.
 *
 * <p>Only one attempt is under way at a time, so it never takes twice. None begins when the wait is
 * over; but one that is under way then is awaited, and what it has taken is the reply. On the
 * connection's loop.
 */
final class BlockedCommand {
  /**
   * Who queues behind others waits so long at least: they may just be leaving, or there may be
   * enough for all. An idle Redis is as late with a timeout.
   */
  private static final long LEAST_QUEUED_MILLIS = 100;

  /**
   * A busy worker is served sooner than this, and so pays no request for the keys it has skipped.
   */
  private static final long CHECK_IN_MILLIS = LEAST_QUEUED_MILLIS / 2;

  /** A client that could not queue tries again after so long. */
  private static final long RETRY_MILLIS = 100;

  private final Call call;
  private final AttemptUpdates updates;
  private final Demand demand;
  private final Consumer<Reply> to;
  private final Waiter member;
  private final Places places;

  /** Null unless it is a pop on keys of several slots. */
  private final @Nullable KeySurvey survey;

  /** Null until the first pass is over. */
  private Blocking.@Nullable Wait wait;

  /** The reply if the attempt that is under way finds nothing; null while the wait is not over. */
  private @Nullable Reply lastWord;

  private boolean wasPassed;
  private boolean lacksPlace;
  private boolean isTrying;
  private boolean isAnswered;

  private BlockedCommand(Call call, AttemptUpdates updates, Consumer<Reply> to) {
    this.call = call;
    this.updates = updates;
    this.demand = updates.demand;
    this.to = to;
    Blocking blocking = call.client().blocking();
    List<Key> awaited = updates.isMove() ? updates.keys.subList(0, 1) : updates.keys;
    this.member =
        waitQueues()
            .join(
                call.services().ring().self(),
                awaited.stream().map(demand::line).toList(),
                demand.needs(updates.isAcrossSlots),
                attempt -> blocking.execute(() -> onCalled(attempt)));
    this.places = new Places(call, updates, member, this::onShortOfRoom);
    this.survey =
        updates.canScout && demand.mode() == Demand.Mode.POP
            ? new KeySurvey(call, updates, member, places)
            : null;
  }

  /**
   * @param keys those of the call, each once
   * @param command one whose action has a demand
   */
  static Plan plan(Call call, List<Key> keys, CollectionUpdate command, Action.Parser parser) {
    Plan.Task waiting =
        new Plan.Task(to -> {
          Reply.Error refusal =
              WaitLimits.refusalOf(keys, call.services().switchboard().waitQueues().memory());
          if (refusal != null) {
            to.accept(refusal);
          } else {
            new BlockedCommand(call, new AttemptUpdates(call, keys, command, parser), to).start();
          }
        });
    Demand demand = Objects.requireNonNull(command.action().demand());
    return new Plan.Waiting(
        waiting, new Plan.Write(keys, command, null, 0), SupplyQuery.of(call, keys, demand));
  }

  private WaitQueues waitQueues() {
    return call.services().switchboard().waitQueues();
  }

  private void start() {
    if (demand.readsAllKeys()
        && (updates.isAcrossSlots || updates.needsTransaction(updates.keys))) {
      submit(updates.whole(), this::onAllRead);
    } else {
      proceed();
    }
  }

  private void onAllRead(UpdateResult result) {
    if (result instanceof UpdateResult.Blocked && updates.canScout) {
      IntStream.range(0, updates.keys.size()).forEach(member.firstPass()::onSeenEmpty);
    }
    onResult(result);
  }

  /** Begins or continues the first pass, and waits after it. */
  private void proceed() {
    if (survey != null
        && (survey.tryGuess(this::onGuessed) || survey.tryPeek(this::proceedUnlessOver))) {
      return;
    }
    if (member
        .firstPass()
        .follows(() -> call.client().blocking().execute(this::proceedUnlessOver))) {
      return;
    }
    Waiter.Attempt attempt = member.nextOfFirstPass();
    if (attempt != null) {
      send(attempt);
    } else if (call.client().blocking().isClosed()) {
      answer(Reply.NULL_ARRAY);
    } else if (!places.tryTake(this::proceedUnlessOver)) {
      if (wait == null) {
        beginWait(demand.timeoutMillis());
      }
      if (lacksPlace) {
        lacksPlace = false;
        Objects.requireNonNull(wait).after(RETRY_MILLIS, member::retry);
      }
      member.park();
      places.answerWaitingCalls();
    }
  }

  private void onGuessed(int key) {
    if (key == KeySurvey.NO_KEY || call.client().blocking().isClosed()) {
      proceedUnlessOver();
    } else {
      send(member.tryAhead(key));
    }
  }

  private void beginWait(long timeoutMillis) {
    boolean isQueued = timeoutMillis > 0 && (wasPassed || member.firstPass().hasSkipped());
    long millis = isQueued ? Math.max(timeoutMillis, LEAST_QUEUED_MILLIS) : timeoutMillis;
    wait = call.client().blocking().begin(millis, () -> Reply.NULL_ARRAY, this::onWaitOver);
    updates.onWaitBegun();
    if (demand.isOfGroup() && member.firstPass().hasSkipped() && !updates.isAcrossSlots) {
      wait.after(CHECK_IN_MILLIS, this::checkIn);
    }
    if (demand.pollMillis() > 0) {
      pollLater(wait, demand.pollMillis());
    } else {
      renewLater(wait);
    }
  }

  /**
   * Tells the keys that the first pass has skipped of this client. If that fails, its next call
   * does.
   */
  private void checkIn() {
    CommandUpdate update = updates.checkIn();
    if (update != null) {
      update.send(call.services().coordinator(), Caller.NONE, updates.keys, 0, result -> {});
    }
  }

  private void onCalled(Waiter.Attempt attempt) {
    if (wait == null || wait.isOver()) {
      return;
    }
    if (attempt.isAdmitted()) {
      takeInOrder(attempt);
    } else {
      send(attempt);
    }
  }

  private void send(Waiter.Attempt attempt) {
    submit(updates.asking(attempt), result -> onAttempted(attempt, result));
  }

  private void submit(Request request, Consumer<UpdateResult> then) {
    Consumer<UpdateResult> orAgain =
        result -> {
          if (outwaits(result)) {
            submit(request, then);
          } else {
            then.accept(result);
          }
        };
    prepare(request, orAgain).accept(request.update());
  }

  /**
   * One entry wakes all readers of a stream at once, and their coordinator has room for only a few
   * long replies. The others ask again for as long as they are willing to wait.
   */
  private boolean outwaits(UpdateResult result) {
    return demand.mode() == Demand.Mode.READ
        && result instanceof UpdateResult.Failed failed
        && failed.failure().equals(Failure.Busy.COORDINATOR)
        && (wait == null ? demand.timeoutMillis() == 0 : !wait.isOver())
        && !call.client().blocking().isClosed();
  }

  /** Begins an attempt; returns what sends its update, from any thread. */
  private Consumer<CommandUpdate> prepare(Request request, Consumer<UpdateResult> then) {
    List<Key> tried = request.keys();
    isTrying = true;
    Tracker tracker = call.client().tracker();
    boolean isNoLoop = tracker.isNoLoop();
    Consumer<Result<UpdateResult>> done =
        result ->
            call.client()
                .run(() -> {
                  isTrying = false;
                  call.ledger().note(tried, result);
                  then.accept(noteWords(request, Failures.orFailed(result)));
                });
    return update ->
        (isNoLoop && !update.traits().has(Trait.PROBE) ? new NoLoopUpdate(update, tracker) : update)
            .send(call.services().coordinator(), call.client().caller(), tried, 0, done);
  }

  private UpdateResult noteWords(Request request, UpdateResult result) {
    UpdateResult bare = result instanceof UpdateResult.WithKeys open ? open.result() : result;
    if (bare instanceof UpdateResult.Blocked blocked) {
      updates.onBlocked(request, blocked.argv());
    }
    return result;
  }

  private void onAttempted(Waiter.Attempt attempt, UpdateResult result) {
    if (result instanceof UpdateResult.WithKeys open) {
      member.onAnswered(open.result() instanceof UpdateResult.Blocked, open.flags());
      onResult(open.result());
    } else if (result.exceedsStep()) {
      takeAsTransaction(attempt);
    } else if (!(result instanceof UpdateResult.Continued)) {
      onResult(result);
    } else if (call.client().blocking().isClosed()) {
      answer(Reply.NULL_ARRAY);
    } else {
      take(attempt);
    }
  }

  /** A probe has said that it is this client's turn. */
  private void take(Waiter.Attempt attempt) {
    submit(updates.taking(attempt), taken -> onTaken(attempt, taken));
  }

  /** It was this client's turn, but one step cannot take all that it asks for. */
  private void takeAsTransaction(Waiter.Attempt attempt) {
    if (call.client().blocking().isClosed()) {
      answer(Reply.NULL_ARRAY);
      return;
    }
    Request pop = updates.taking(attempt);
    submit(
        new Request(pop.keys(), new AsTransaction(pop.update())),
        taken -> {
          if (taken instanceof UpdateResult.Blocked) {
            waitWithoutPlace(attempt, taken);
          } else {
            onTaken(attempt, taken);
          }
        });
  }

  /**
   * Neither the refused attempt nor the transaction has taken a place in the queues. The next
   * attempt may be too large again, even if it finds nothing, so it is made only after a pause.
   */
  private void waitWithoutPlace(Waiter.Attempt attempt, UpdateResult blocked) {
    BitSet open = new BitSet();
    open.set(0, attempt.keys().size());
    member.onAnswered(true, open);
    lacksPlace = true;
    onResult(blocked);
  }

  /** A wave has said that it is the turn of this client and others. */
  private void takeInOrder(Waiter.Attempt attempt) {
    Request pop = updates.taking(attempt);
    boolean isSingleWrite =
        !updates.needsTransaction(pop.keys())
            && !pop.update().traits().has(Trait.USES_UNDECLARED_KEYS)
            && SingleStep.shareCoordinator(pop.keys());
    Consumer<CommandUpdate> send = prepare(pop, taken -> onTaken(attempt, taken));
    member.sendInOrder(
        new PreparedPop(
            isSingleWrite,
            turn -> send.accept(isSingleWrite ? new AdmittedPop(pop.update(), turn) : pop.update()),
            call.client().blocking()::execute));
  }

  /** An attempt that answers a call stays open, so that leaving passes the call on. */
  private void onTaken(Waiter.Attempt attempt, UpdateResult result) {
    if (result.exceedsStep()) {
      takeAsTransaction(attempt);
    } else if (result instanceof UpdateResult.Continued other && lastWord == null) {
      send(member.turnTo(PriorityPopUpdate.preferredKey(other)));
    } else if (!(result instanceof UpdateResult.Blocked
        || result instanceof UpdateResult.Continued)) {
      if (attempt.claims().stream().noneMatch(BlockingQueues.Claim::isCalled)) {
        member.onAnswered(false, new BitSet());
      }
      answer(result.reply());
    } else if (lastWord != null) {
      answer(lastWord);
    } else {
      // Another client has emptied the key meanwhile.
      send(attempt);
    }
  }

  private void onResult(UpdateResult result) {
    if (result instanceof UpdateResult.Blocked blocked) {
      wasPassed |= blocked.wasPassed();
      call.client().blocking().setBacklog(null);
      proceedUnlessOver();
    } else {
      answer(result.reply());
    }
  }

  private void proceedUnlessOver() {
    if (isAnswered) {
      return;
    }
    if (lastWord != null || call.client().blocking().isClosed()) {
      answer(lastWord != null ? lastWord : Reply.NULL_ARRAY);
    } else {
      proceed();
    }
  }

  private void renewLater(Blocking.Wait current) {
    current.after(
        BlockingQueues.RENEWAL_MILLIS,
        () -> {
          renewLater(current);
          places.renew();
        });
  }

  /** Each try also renews the places. */
  private void pollLater(Blocking.Wait current, long millis) {
    current.after(
        millis,
        () -> {
          pollLater(current, millis);
          places.poll();
        });
  }

  private void onShortOfRoom() {
    if (WaitLimits.mayRefuse(updates)) {
      onWaitOver(WaitLimits.NO_ROOM_AT_MEMBER);
    }
  }

  private void onWaitOver(Reply reply) {
    lastWord = reply;
    if (!isTrying && !isAnswered) {
      answer(reply);
    }
  }

  private void answer(Reply reply) {
    isAnswered = true;
    if (wait != null) {
      wait.end();
    }
    places.leave();
    if (demand.mode() == Demand.Mode.READ) {
      // The updates have the IDs that $ stood for, so a repetition misses no entry.
      call.onRepeatable(new Plan.Task(again -> new BlockedCommand(call, updates, again).start()));
    }
    to.accept(reply);
  }
}
