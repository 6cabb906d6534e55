package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.request.SingleStep;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.push.Waiter;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Makes the updates of a {@link BlockedCommand}. An attempt on a few keys carries only their words,
 * so asking for each of n keys costs O(n) in all. On the connection's loop.
 */
@NullMarked
final class AttemptUpdates {
  /** An update that has yet to be sent, and its keys. */
  record Request(List<Key> keys, CommandUpdate update) {}

  final List<Key> keys;
  final Demand demand;
  final boolean isAcrossSlots;

  /** Whether attempts on single slots may be probes at any level. */
  final boolean canScout;

  /** The highest among all keys when the command arrived. */
  final Consistency level;

  private final Call call;
  private final Action.Parser parser;
  private CollectionUpdate command;
  private boolean hasWaited;

  /** Null until an attempt has only some of the keys. */
  private @Nullable Mentions mentions;

  /**
   * @param keys those of the call, each once
   */
  AttemptUpdates(Call call, List<Key> keys, CollectionUpdate command, Action.Parser parser) {
    this.call = call;
    this.keys = keys;
    this.command = command;
    this.parser = parser;
    this.demand = Objects.requireNonNull(command.action().demand());
    this.isAcrossSlots = !SingleStep.shareCoordinator(keys);
    this.canScout = isAcrossSlots && !isMove();
    this.level = call.services().coordinator().consistencyOf(keys);
  }

  boolean isMove() {
    return demand.mode() == Demand.Mode.MOVE;
  }

  void onWaitBegun() {
    hasWaited = true;
  }

  /**
   * An attempt has found nothing, and has given the words for the next: IDs in place of {@code $}.
   */
  void onBlocked(Request request, byte[][] words) {
    if (demand.readsAllKeys() && request.keys.size() == keys.size()) {
      command = command.withWords(words, parser);
    }
  }

  /** Whether only a transaction can take from these keys, whose level may have risen meanwhile. */
  boolean needsTransaction(List<Key> tried) {
    return (!command.isQuery() || tried.size() > 1)
        && level.and(call.services().coordinator().consistencyOf(tried)).isTransactional();
  }

  /** The whole command, which takes no place. */
  Request whole() {
    return new Request(keys, new BlockedAttemptUpdate(command, List.of(), hasWaited));
  }

  /** Asks for the client's turn. It only probes if it cannot give the whole reply by itself. */
  Request asking(Waiter.Attempt attempt) {
    List<Integer> asked = isMove() && !isAcrossSlots ? allKeys() : attempt.keys();
    List<Key> tried = keysAt(asked);
    BlockedAttemptUpdate update =
        new BlockedAttemptUpdate(onKeys(asked), attempt.claims(), hasWaited);
    boolean isProbe = (canScout && demand.readsAllKeys()) || needsTransaction(tried);
    return new Request(tried, isProbe ? new ProbeUpdate(update) : update);
  }

  Request scouting(int key, BlockingQueues.Claim claim) {
    return new Request(
        List.of(keys.get(key)),
        new ProbeUpdate(new BlockedAttemptUpdate(onKeys(List.of(key)), List.of(claim), hasWaited)));
  }

  /** Takes what there is, once it is the client's turn at the keys of the attempt. */
  Request taking(Waiter.Attempt attempt) {
    if (demand.mode() != Demand.Mode.POP) {
      return whole();
    }
    List<Integer> probed = attempt.keys();
    int end = probed.get(probed.size() - 1) + 1;
    BlockedAttemptUpdate pop = new BlockedAttemptUpdate(onKeys(probed), List.of(), hasWaited);
    return new Request(
        keys.subList(0, end),
        end == probed.size() ? pop : new PriorityPopUpdate(pop, probed, demand.kind().type()));
  }

  /** As {@link Action#checkIn}. */
  @Nullable CommandUpdate checkIn() {
    byte[][] words = command.action().checkIn();
    return words == null ? null : command.withWords(words, parser);
  }

  private List<Integer> allKeys() {
    return IntStream.range(0, keys.size()).boxed().toList();
  }

  private List<Key> keysAt(List<Integer> indexes) {
    return indexes.size() == keys.size() ? keys : indexes.stream().map(keys::get).toList();
  }

  /**
   * The command for a request that has only the keys at these ascending indexes. The first key's
   * word always stays, by which the coordinator sees that the client prefers another key. So does a
   * move's destination.
   */
  private CollectionUpdate onKeys(List<Integer> kept) {
    if (kept.size() == keys.size()) {
      return command;
    }
    Invocation all = command.invocation();
    if (mentions == null) {
      mentions = new Mentions(all.places(), keys.size());
    }
    IntStream always = IntStream.range(0, isMove() ? 2 : 1);
    int[] numbers = IntStream.concat(always, mentions.of(kept)).distinct().sorted().toArray();
    int[] places =
        Arrays.stream(numbers)
            .map(number -> Math.max(-1, Collections.binarySearch(kept, all.places()[number])))
            .toArray();
    byte[][] words = demand.keyList().keep(all.argv(), all.places().length, numbers);
    return command.with(all.withKeys(words, places), parser);
  }

  /** Where each distinct key stands in the command's list of keys, which may repeat it. */
  private static final class Mentions {
    private static final int NONE = -1;

    private final int[] first;
    private final int[] next;

    Mentions(int[] places, int keyCount) {
      this.first = new int[keyCount];
      this.next = new int[places.length];
      Arrays.fill(first, NONE);
      for (int number = places.length - 1; number >= 0; number--) {
        next[number] = first[places[number]];
        first[places[number]] = number;
      }
    }

    IntStream of(List<Integer> keys) {
      return keys.stream()
          .flatMapToInt(key -> IntStream.iterate(first[key], at -> at != NONE, at -> next[at]));
    }
  }
}
