package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * What one run of a waiter's action may see, and what the lines learn from it. A key seems empty to
 * the action while others come first there, or if it has got another type since the wait began.
 * Keys are numbered as in the request; those with a claim come first.
 */
final class BlockedAttempt {
  private final Demand demand;
  private final List<BlockingQueues.Claim> claims;
  private final List<Draft> keys;
  private final boolean hasWaited;

  /** The keys in which an older client comes first. */
  private final BitSet passed = new BitSet();

  /** The streams that have more entries for the group than this run has taken. */
  private final BitSet backlogged = new BitSet();

  private boolean waits;

  BlockedAttempt(
      Demand demand, List<BlockingQueues.Claim> claims, List<Draft> keys, boolean hasWaited) {
    this.demand = demand;
    this.claims = claims;
    this.keys = keys;
    this.hasWaited = hasWaited;
    boolean isCalled = claims.stream().anyMatch(BlockingQueues.Claim::isCalled);
    boolean awaitsWave = false;
    for (int key = 0; key < claims.size(); key++) {
      BlockingQueues.Claim claim = claims.get(key);
      // A group's backlog is not known before the action has run, so its newcomers do not queue.
      boolean competes = demand.mode() == Demand.Mode.GROUP ? claim.isCalled() : supply(key) > 0;
      passed.set(
          key,
          competes
              && (awaitsWave
                  || !keys.get(key).execution().isTurnOf(claim, line(key), supply(key))));
      // A wave may be about to serve the client from this key, which it prefers to those that
      // follow.
      awaitsWave |= isCalled && passed.get(key) && supply(key) >= BlockingQueues.WAVE_MINIMUM;
    }
  }

  boolean hasWaited() {
    return hasWaited;
  }

  boolean hides(int key) {
    return passed.get(key)
        || (hasWaited && key < claims.size() && !demand.isOfGroup() && !hasWantedType(key));
  }

  void onBacklog(int key) {
    backlogged.set(key);
  }

  /** The action has found nothing; returns whether it had to let others go first. */
  boolean onBlocked() {
    waits = true;
    return !passed.isEmpty();
  }

  /**
   * The action has run.
   *
   * @param isRefused whether it has ended in an error, which the next client must get, too
   * @param needsTransaction as in {@link BlockingQueues.Outcome}
   * @return the keys that newcomers should ask for rather than just queue: those with plenty, and
   *     those that answer an error; and after the last key, the flag for {@link #isShortOfRoom}
   */
  BitSet end(boolean isRefused, boolean needsTransaction) {
    List<BlockingQueues.Outcome> outcomes = new ArrayList<>(claims.size());
    BitSet open = new BitSet();
    for (int key = 0; key < claims.size(); key++) {
      boolean hasMore = isRefused || backlogged.get(key) || supply(key) > 0;
      BlockingQueues.Finding finding =
          hasMore ? BlockingQueues.Finding.MORE : BlockingQueues.Finding.EMPTY;
      outcomes.add(
          new BlockingQueues.Outcome(
              claims.get(key),
              line(key),
              passed.get(key) ? BlockingQueues.Finding.PASSED : finding,
              supply(key),
              needsTransaction,
              expiresInMillis(key)));
      boolean hasOtherType = keys.get(key).type() != Draft.NONE && !hasWantedType(key);
      open.set(key, isRefused || hasOtherType || backlogged.get(key) || admitsNewcomers(key));
    }
    open.set(
        claims.size(), waits && keys.get(0).execution().isShortOfRoomFor(claims.get(0).place()));
    keys.get(0).execution().visit(new BlockingQueues.Visit(outcomes, waits, List.of()));
    return open;
  }

  /**
   * Whether an attempt has taken a place at a coordinator whose room for places runs short.
   *
   * @param flags from {@link #end}
   */
  static boolean isShortOfRoom(BitSet flags, int claimCount) {
    return flags.get(claimCount);
  }

  /** Only a group's consumers get an error when their key goes. */
  private long expiresInMillis(int key) {
    if (demand.isOfGroup()) {
      Draft stream = keys.get(key);
      for (Sibling head : stream.original().live()) {
        if (head.isCollection() && head.expiryMillis() != Sibling.NO_EXPIRY) {
          return Math.max(0, head.expiryMillis() - stream.execution().nowMillis()) + 1;
        }
      }
    }
    return BlockingQueues.Outcome.NEVER;
  }

  private boolean admitsNewcomers(int key) {
    BlockingQueues.Claim latest =
        new BlockingQueues.Claim(claims.get(key).place(), Long.MAX_VALUE, false, 0, 0);
    return supply(key) >= BlockingQueues.PLENTY
        && keys.get(key).execution().isTurnOf(latest, line(key), supply(key));
  }

  private boolean hasWantedType(int key) {
    return keys.get(key).type() == demand.kind().type();
  }

  /** How many elements there are to be popped; entries of streams are not popped. */
  private long supply(int key) {
    return demand.kind() != ElementKind.ENTRY && hasWantedType(key)
        ? keys.get(key).elements(demand.kind()).size()
        : 0;
  }

  /** Readers of a stream take nothing from each other: each is a line of its own. */
  private BlockingQueues.Line line(int key) {
    BlockingQueues.Line line = demand.line(keys.get(key).key());
    BlockingQueues.Place place = claims.get(key).place();
    return demand.mode() == Demand.Mode.READ
        ? new BlockingQueues.Line(
            line.key(), line.type(), place.node().value() + " " + place.ticket())
        : line;
  }
}
