package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.Waiter;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Spares a blocking pop on keys of several slots one attempt after the other at its empty keys. It
 * first <em>peeks</em> at a {@link RequestWindow} of keys at once, with quorum reads, and the pop
 * then skips those that were empty. A peek takes neither an element nor a {@linkplain Places
 * place}.
 *
 * <p>A linearizable pop pays a round trip to lock its empty keys, and checks them under those
 * locks. So it first <em>guesses</em> from the nearest copies, and peeks only if that gets it
 * nothing.
 *
 * <p>On the connection's loop.
 */
final class KeySurvey {
  static final int NO_KEY = -1;

  private final Call call;
  private final AttemptUpdates updates;
  private final Waiter member;
  private final Places places;

  /** The index of the key after the last one that was peeked at. */
  private int peekedUpTo;

  private boolean hasGuessed;

  KeySurvey(Call call, AttemptUpdates updates, Waiter member, Places places) {
    this.call = call;
    this.updates = updates;
    this.member = member;
    this.places = places;
  }

  /**
   * Guesses the first key that is not empty, unless it has done so or that would not pay.
   *
   * @param then told that key's index, or {@link #NO_KEY}
   */
  boolean tryGuess(IntConsumer then) {
    boolean mayGuess = !hasGuessed && peekedUpTo == 0 && updates.level == Consistency.LINEARIZABLE;
    List<Integer> wanted = mayGuess ? keysToPeek() : List.of();
    if (wanted.isEmpty()) {
      return false;
    }
    hasGuessed = true;
    new Round(wanted, key -> {}, then).start(QueryRequest.NEAREST_COPY);
    return true;
  }

  /**
   * Peeks at the next keys, unless earlier peeks have found a candidate or that would not pay.
   *
   * @param then run as soon as the first key that is not empty is known, or that there is none
   */
  boolean tryPeek(Runnable then) {
    List<Integer> wanted = keysToPeek();
    if (wanted.isEmpty()) {
      return false;
    }
    peekedUpTo = wanted.get(wanted.size() - 1) + 1;
    wanted.forEach(places::takeForOthers);
    new Round(wanted, member.firstPass()::onSeenEmpty, first -> then.run())
        .start(QueryRequest.ANY_OWNER);
    return true;
  }

  private List<Integer> keysToPeek() {
    List<Integer> wanted = member.firstPass().keysToPeek(peekedUpTo, RequestWindow.SIZE);
    return wanted.isEmpty()
            || Objects.equals(updates.keys.get(wanted.get(0)), call.client().blocking().backlog())
        ? List.of()
        : wanted;
  }

  /** Reads the sizes of some keys at once, to find the first that is not empty. */
  private final class Round {
    private final List<Integer> asked;
    private final IntConsumer onEmpty;
    private final IntConsumer onFound;

    /** The keys that are not known to be empty, and those whose sizes are unknown. */
    private final BitSet candidates = new BitSet();

    private final BitSet unanswered = new BitSet();
    private boolean hasFound;

    Round(List<Integer> asked, IntConsumer onEmpty, IntConsumer onFound) {
      this.asked = asked;
      this.onEmpty = onEmpty;
      this.onFound = onFound;
    }

    void start(int place) {
      asked.forEach(candidates::set);
      asked.forEach(unanswered::set);
      PeekUpdate peek = new PeekUpdate(updates.demand.kind() == ElementKind.ITEM, place);
      asked.forEach(key -> send(peek, key, result -> onAnswered(key, result)));
    }

    /** A key whose read has failed stays a candidate, so the attempt there reports any error. */
    private void onAnswered(int key, UpdateResult result) {
      long size = result.reply() instanceof Reply.Int count ? count.value() : 1;
      unanswered.clear(key);
      if (size == 0) {
        candidates.clear(key);
        onEmpty.accept(key);
      } else if (size >= BlockingQueues.PLENTY && key == asked.get(0)) {
        call.client().blocking().setBacklog(updates.keys.get(key));
      }
      int first = candidates.isEmpty() ? NO_KEY : candidates.nextSetBit(0);
      if (!hasFound && (first == NO_KEY || !unanswered.get(first))) {
        hasFound = true;
        onFound.accept(first);
      }
    }
  }

  private void send(CommandUpdate update, int key, Consumer<UpdateResult> then) {
    update.send(
        call.services().coordinator(),
        call.client().caller(),
        List.of(updates.keys.get(key)),
        0,
        result -> call.client().run(() -> then.accept(Failures.orFailed(result))));
  }
}
