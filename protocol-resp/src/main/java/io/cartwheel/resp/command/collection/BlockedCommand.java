package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.session.Blocking;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.NoLoopUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.WaitQueues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command that may block, or that pops from keys of several slots, at the client's node. It joins
 * the node's {@link WaitQueues}, which say which keys to try: first in the command's order, and
 * then, if it has found nothing, whenever one is called. A command that never blocks has queues of
 * its own, which never get a place.
 *
 * <p>Only one attempt is under way at a time, so it never takes twice. None begins when the wait is
 * over; but one that is under way then is awaited, and what it has taken is the reply. On the
 * connection's loop.
 */
final class BlockedCommand {
  /** They take from the first key that has something, so their keys need not be seen together. */
  private static final Set<String> POPS =
      Set.of("blpop", "brpop", "lmpop", "blmpop", "bzpopmin", "bzpopmax", "zmpop", "bzmpop");

  /** Each of them may take a request with all words of the command. */
  private static final int MAX_KEYS_APART = 256;

  /**
   * Who queues behind others waits so long at least: they may just be leaving, or there may be
   * enough for all. An idle Redis is as late with a timeout.
   */
  private static final long LEAST_QUEUED_MILLIS = 100;

  private final Call call;
  private final List<Key> keys;
  private final Action.Parser parser;
  private final Consumer<Reply> to;
  private final @Nullable Demand demand;
  private final WaitQueues.Member member;
  private CollectionUpdate command;

  /** Null until the first pass is over. */
  private Blocking.@Nullable Wait wait;

  /** The reply if the attempt that is under way finds nothing; null while the wait is not over. */
  private @Nullable Reply lastWord;

  private boolean wasPassed;
  private boolean isTrying;
  private boolean isAnswered;

  /**
   * @param keys those of the call, each once
   */
  BlockedCommand(
      Call call,
      List<Key> keys,
      CollectionUpdate command,
      Action.Parser parser,
      Consumer<Reply> to) {
    this.call = call;
    this.keys = keys;
    this.command = command;
    this.parser = parser;
    this.to = to;
    this.demand = command.action().demand();
    Blocking blocking = call.client().blocking();
    this.member =
        call.services()
            .switchboard()
            .waitQueues()
            .join(
                call.services().ring().self(),
                (isMove() ? keys.subList(0, 1) : keys).stream().map(this::lineOf).toList(),
                demand == null ? WaitQueues.Sharing.NONE : demand.sharing(),
                attempt -> blocking.execute(() -> onCalled(attempt)));
  }

  /** Whether the keys are of several slots, and can be served all the same. */
  static boolean goesKeyByKey(Call call) {
    List<Key> keys = call.keys();
    return keys.size() > 1
        && keys.size() <= MAX_KEYS_APART
        && POPS.contains(call.name())
        && keys.stream().anyMatch(key -> key.slot() != call.key().slot());
  }

  private boolean isMove() {
    return demand != null && demand.mode() == Demand.Mode.MOVE;
  }

  private BlockingQueues.Line lineOf(Key key) {
    return demand == null ? new BlockingQueues.Line(key, Draft.NONE, "") : demand.line(key);
  }

  /** Begins or continues the first pass, and waits after it. */
  void proceed() {
    if (member.follows(() -> call.client().blocking().execute(this::proceedUnlessOver))) {
      return;
    }
    WaitQueues.Attempt attempt = member.nextOfFirstPass();
    if (attempt != null) {
      send(attempt);
    } else if (demand == null || call.client().blocking().isClosed()) {
      answer(Reply.NULL_ARRAY);
    } else {
      if (wait == null) {
        beginWait(demand.timeoutMillis());
      }
      member.park();
    }
  }

  private void beginWait(long timeoutMillis) {
    boolean isQueued = timeoutMillis > 0 && (wasPassed || member.hasSkipped());
    long millis = isQueued ? Math.max(timeoutMillis, LEAST_QUEUED_MILLIS) : timeoutMillis;
    wait = call.client().blocking().begin(millis, () -> Reply.NULL_ARRAY, this::onWaitOver);
    if (demand != null && demand.pollMillis() > 0) {
      pollLater(wait, demand.pollMillis());
    } else {
      renewLater(wait);
    }
  }

  private void onCalled(WaitQueues.Attempt attempt) {
    if (wait != null && !wait.isOver()) {
      send(attempt);
    }
  }

  private void send(WaitQueues.Attempt attempt) {
    isTrying = true;
    List<Key> tried = isMove() ? keys : attempt.keys().stream().map(keys::get).toList();
    CollectionUpdate part = tried.size() == keys.size() ? command : command.onKeys(attempt.keys());
    CommandUpdate update =
        NoLoopUpdate.of(
            new BlockedAttemptUpdate(part, attempt.claims(), wait != null),
            call.client().tracker());
    update.send(
        call.services().coordinator(),
        tried,
        0,
        result -> call.client().run(() -> onTried(tried, result)));
  }

  private void onTried(List<Key> tried, Result<UpdateResult> attempt) {
    isTrying = false;
    call.ledger().note(tried, attempt);
    UpdateResult result = Failures.orFailed(attempt);
    if (result instanceof UpdateResult.WithKeys open) {
      result = open.result();
      member.onAnswered(result instanceof UpdateResult.Blocked, open.flags());
    }
    if (result instanceof UpdateResult.Blocked blocked) {
      command = command.withWords(blocked.argv(), parser);
      wasPassed |= blocked.wasPassed();
    } else if (result.reply() != Reply.NULL_ARRAY) {
      answer(result.reply());
      return;
    }
    proceedUnlessOver();
  }

  private void proceedUnlessOver() {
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
          member.renew();
        });
  }

  /** Each try also renews the places. */
  private void pollLater(Blocking.Wait current, long millis) {
    current.after(
        millis,
        () -> {
          pollLater(current, millis);
          member.retry();
        });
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
    release(member.leave());
    to.accept(reply);
  }

  /** One request for each slot. If it gets lost, a place goes when it is called in vain. */
  private void release(Map<Integer, BlockingQueues.Place> places) {
    Map<Integer, List<Integer>> bySlot = new LinkedHashMap<>(0);
    for (int key : places.keySet()) {
      bySlot.computeIfAbsent(keys.get(key).slot(), slot -> new ArrayList<>()).add(key);
    }
    for (List<Integer> ofSlot : bySlot.values()) {
      LeaveUpdate update = new LeaveUpdate(ofSlot.stream().map(places::get).toList());
      update.send(call.services().coordinator(), List.of(keys.get(ofSlot.get(0))), 0, result -> {});
    }
  }
}
