package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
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
 * first <em>peeks</em> at all keys at once, with quorum reads, and the pop then skips those that
 * were empty. If the client has to wait, <em>scouts</em> take its places at those keys, also all at
 * once. Neither takes an element.
 *
 * <p>A linearizable pop pays a round trip to lock its empty keys, and checks them under those
 * locks. So it first <em>guesses</em> from the nearest copies, and peeks only if that gets it
 * nothing.
 *
 * <p>On the connection's loop.
 */
final class KeySurvey {
  static final int NO_KEY = -1;

  /** Bounds the requests that one command has under way; further keys are tried one by one. */
  private static final int MAX_KEYS = 64;

  private final Call call;
  private final List<Key> keys;
  private final CollectionUpdate command;
  private final Waiter member;

  /** Indexes into {@link #keys}; none until the peeks have begun. */
  private List<Integer> peeked = List.of();

  private boolean hasGuessed;
  private boolean hasScouted;
  private int scouts;

  KeySurvey(Call call, List<Key> keys, CollectionUpdate command, Waiter member) {
    this.call = call;
    this.keys = keys;
    this.command = command;
    this.member = member;
  }

  /**
   * Guesses the first key that is not empty, unless it has done so or that would not pay.
   *
   * @param then told that key's index, or {@link #NO_KEY}
   */
  boolean tryGuess(IntConsumer then) {
    boolean mayGuess =
        !hasGuessed
            && peeked.isEmpty()
            && call.services().coordinator().consistencyOf(keys) == Consistency.LINEARIZABLE;
    List<Integer> wanted = mayGuess ? keysToPeek() : List.of();
    if (wanted.isEmpty()) {
      return false;
    }
    hasGuessed = true;
    new Round(wanted, key -> {}, then).start(QueryRequest.NEAREST_COPY);
    return true;
  }

  /**
   * Peeks, unless it has done so or that would not pay.
   *
   * @param then run as soon as the first key that is not empty is known, or that there is none
   */
  boolean tryPeek(Runnable then) {
    List<Integer> wanted = peeked.isEmpty() ? keysToPeek() : List.of();
    if (wanted.isEmpty()) {
      return false;
    }
    peeked = wanted;
    peeked.forEach(key -> scout(key, false, () -> {}));
    new Round(peeked, member::onSeenEmpty, first -> then.run()).start(QueryRequest.ANY_OWNER);
    return true;
  }

  private List<Integer> keysToPeek() {
    List<Integer> wanted = member.keysToPeek();
    return wanted.isEmpty()
            || Objects.equals(keys.get(wanted.get(0)), call.client().blocking().backlog())
            || !Feature.PEEK.isActiveAt(call.clusterVersion())
        ? List.of()
        : wanted.subList(0, Math.min(wanted.size(), MAX_KEYS));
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
      Demand demand = Objects.requireNonNull(command.action().demand());
      PeekUpdate peek = new PeekUpdate(demand.kind() == ElementKind.ITEM, place);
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
        call.client().blocking().setBacklog(keys.get(key));
      }
      int first = candidates.isEmpty() ? NO_KEY : candidates.nextSetBit(0);
      if (!hasFound && (first == NO_KEY || !unanswered.get(first))) {
        hasFound = true;
        onFound.accept(first);
      }
    }
  }

  /**
   * Takes the places that the client lacks because it has only peeked.
   *
   * @param then run when they are taken; not if this returns false because there is none to take
   */
  boolean tryTakePlaces(Runnable then) {
    if (hasScouted) {
      return false;
    }
    hasScouted = true;
    // Counts itself, because a scout may be answered at once.
    scouts = 1;
    for (int key : peeked) {
      scouts++;
      scout(
          key,
          true,
          () -> {
            if (--scouts == 0) {
              then.run();
            }
          });
    }
    return --scouts > 0;
  }

  private void scout(int key, boolean isToBlock, Runnable done) {
    Waiter scout = member.scout(key, isToBlock);
    if (scout == null) {
      done.run();
      return;
    }
    BlockedAttemptUpdate attempt =
        new BlockedAttemptUpdate(command.onKeys(List.of(key)), List.of(scout.claim()), false);
    send(
        new ProbeUpdate(attempt),
        key,
        result -> {
          if (result instanceof UpdateResult.WithKeys open
              && open.result() instanceof UpdateResult.Blocked) {
            scout.onAnswered(true, open.flags());
          }
          for (BlockingQueues.Place place : scout.leave().values()) {
            send(new LeaveUpdate(List.of(place)), key, left -> {});
          }
          done.run();
        });
  }

  private void send(CommandUpdate update, int key, Consumer<UpdateResult> then) {
    update.send(
        call.services().coordinator(),
        call.client().caller(),
        List.of(keys.get(key)),
        0,
        result -> call.client().run(() -> then.accept(Failures.orFailed(result))));
  }
}
