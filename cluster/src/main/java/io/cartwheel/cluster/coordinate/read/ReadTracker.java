package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.FallbackRule;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Whom to ask next, and whether enough have answered. Pure: knows nothing of messages or timers.
 *
 * <p>Candidates are asked in order, reachable ones first. If enough reachable candidates are
 * believed to be current, only those are asked and counted, and no more of them at a time than are
 * needed. Otherwise every answer counts, because availability comes first. But then all reachable
 * owners are asked, and awaited until they have been silent for too long, because an acknowledged
 * write may be held only by the one that has not just come back. Fallbacks come last and are never
 * current: the {@link FallbackRule} says when they are asked and counted.
 */
public final class ReadTracker {
  private enum State {
    /** It may be asked. */
    UNASKED,
    /** An answer is awaited. */
    ASKED,
    /**
     * It has been silent for too long; another is asked in its place, but its answer still counts.
     */
    SILENT,
    /** It refused, was unreachable, or its answer was withdrawn. */
    FAILED,
    /** It has answered. */
    ANSWERED
  }

  private final List<NodeName> candidates;
  private final int owners;
  private final Quorum quorum;
  private final State[] states;
  private final boolean[] current;
  private final long[] askedAtNanos;

  /** Null if any answer counts, so that fallbacks also replace owners that are only slow. */
  private final @Nullable FallbackRule rule;

  /**
   * @param candidates in the order in which to ask them, without duplicates
   * @param owners how many of the candidates are owners; these come first
   * @param believedCurrent which of them last said that they were current
   */
  public ReadTracker(
      List<NodeName> candidates,
      int owners,
      Quorum quorum,
      Predicate<NodeName> believedCurrent,
      @Nullable FallbackRule rule) {
    this.rule = rule;
    this.candidates = candidates;
    this.owners = owners;
    this.quorum = quorum;
    this.states = new State[candidates.size()];
    Arrays.fill(states, State.UNASKED);
    this.current = new boolean[candidates.size()];
    for (int i = 0; i < owners; i++) {
      current[i] = believedCurrent.test(candidates.get(i));
    }
    this.askedAtNanos = new long[candidates.size()];
  }

  /** Who must answer. */
  public Quorum quorum() {
    return quorum;
  }

  public List<NodeName> candidates() {
    return candidates;
  }

  /** Whether there are fallbacks that may not be asked yet. */
  boolean holdsFallbacks() {
    return rule != null
        && states.length > owners
        && !rule.needsFallbacks(candidates.subList(0, owners), quorum);
  }

  private int askable() {
    return holdsFallbacks() ? owners : states.length;
  }

  /** The next node to ask, or null if enough have answered or are awaited, or nobody is left. */
  public @Nullable NodeName next(Predicate<NodeName> reachable) {
    boolean onlyCurrent = onlyCurrentCount(reachable);
    NodeName owner = onlyCurrent ? null : unaskedOwner(reachable);
    if (owner != null
        || quorum.isMetBy(
            candidates,
            i -> is(i, State.ANSWERED, onlyCurrent) || is(i, State.ASKED, onlyCurrent))) {
      return owner;
    }
    NodeName unreachable = null;
    for (int i = 0, end = onlyCurrent ? owners : askable(); i < end; i++) {
      if (states[i] == State.UNASKED && (current[i] || !onlyCurrent)) {
        if (reachable.test(candidates.get(i))) {
          return candidates.get(i);
        }
        unreachable = unreachable == null ? candidates.get(i) : unreachable;
      }
    }
    return unreachable;
  }

  /** Whether enough have answered, and nobody else has to be heard. */
  public boolean isEnough(Predicate<NodeName> reachable) {
    boolean onlyCurrent = onlyCurrentCount(reachable);
    return onlyCurrent
        ? haveCurrentMet()
        : hasMet(quorum) && unaskedOwner(reachable) == null && !isOwnerAwaited();
  }

  /** The first owner that can be reached and has not been asked, or null. */
  private @Nullable NodeName unaskedOwner(Predicate<NodeName> reachable) {
    for (int i = 0; i < owners; i++) {
      if (states[i] == State.UNASKED && reachable.test(candidates.get(i))) {
        return candidates.get(i);
      }
    }
    return null;
  }

  private boolean isOwnerAwaited() {
    for (int i = 0; i < owners; i++) {
      if (states[i] == State.ASKED) {
        return true;
      }
    }
    return false;
  }

  /** Whether an answer is still awaited, or somebody reachable has not been asked. */
  public boolean mayYetAnswer(Predicate<NodeName> reachable) {
    for (int i = 0; i < states.length; i++) {
      if (states[i] == State.ASKED
          || (states[i] == State.UNASKED && i < askable() && reachable.test(candidates.get(i)))) {
        return true;
      }
    }
    return false;
  }

  /** Whether somebody who was asked is silent, and may still answer late. */
  boolean isAnySilent() {
    return Arrays.asList(states).contains(State.SILENT);
  }

  /** Whether this node has been silent for too long; false for null. */
  boolean isSilent(@Nullable NodeName node) {
    return node != null && states[indexOf(node)] == State.SILENT;
  }

  /** Whether its answer is awaited. */
  boolean isAwaited(NodeName node) {
    return states[indexOf(node)] == State.ASKED;
  }

  boolean isOwner(NodeName node) {
    return indexOf(node) < owners;
  }

  /** How many answers count, current or not. */
  public int answered() {
    int count = 0;
    for (int i = 0; i < states.length; i++) {
      count += counts(i, rule) ? 1 : 0;
    }
    return count;
  }

  /** Whether those that have answered, current or not, meet a quorum. */
  public boolean hasMet(Quorum other) {
    return hasMet(other, rule);
  }

  /** The same under another rule than that by which they were asked. */
  boolean hasMet(Quorum other, @Nullable FallbackRule by) {
    return other.isMetBy(candidates, i -> counts(i, by));
  }

  private boolean counts(int i, @Nullable FallbackRule by) {
    return states[i] == State.ANSWERED
        && (by == null
            || current[i]
            || (i < owners && !by.mayHaveLostLocks(candidates.get(i)))
            || by.countsFallbacks(candidates.subList(0, owners), this::hasAnswered));
  }

  /** Whether the owners that have answered meet a quorum. */
  boolean haveOwnersMet(Quorum other) {
    return other.isMetBy(candidates, i -> i < owners && states[i] == State.ANSWERED);
  }

  /** Whether the answers of current replicas alone meet the quorum. */
  public boolean haveCurrentMet() {
    return quorum.isMetBy(candidates, i -> is(i, State.ANSWERED, true));
  }

  /** Whether all owners have answered. */
  boolean haveOwnersAnswered() {
    for (int i = 0; i < owners; i++) {
      if (states[i] != State.ANSWERED) {
        return false;
      }
    }
    return true;
  }

  public boolean hasAnswered(NodeName node) {
    return states[indexOf(node)] == State.ANSWERED;
  }

  public void onAsked(NodeName node, long nowNanos) {
    int i = indexOf(node);
    states[i] = State.ASKED;
    askedAtNanos[i] = nowNanos;
  }

  /**
   * The node has answered.
   *
   * @param isCurrent what it says of its replica
   */
  public void onAnswered(NodeName node, boolean isCurrent) {
    int i = indexOf(node);
    states[i] = State.ANSWERED;
    current[i] = isCurrent && i < owners;
  }

  /** The node refused, cannot be reached, or gave a useless answer: it does not count. */
  public void onFailed(NodeName node) {
    states[indexOf(node)] = State.FAILED;
  }

  /** The node has refused for now: it counts as silent, and is asked again with those. */
  void onBusy(NodeName node) {
    states[indexOf(node)] = State.SILENT;
  }

  /** Stops awaiting the nodes that were asked by {@code sinceNanos}, and those that have failed. */
  public void onTimeout(long sinceNanos) {
    for (int i = 0; i < states.length; i++) {
      if (states[i] == State.ASKED
          && (askedAtNanos[i] <= sinceNanos
              || (rule != null && rule.hasFailed(candidates.get(i))))) {
        states[i] = State.SILENT;
      }
    }
  }

  /**
   * The first node that is still awaited is slow. If another owner can be asked, that one replaces
   * it; its answer still counts.
   *
   * @return the slow node, or null if it was not replaced
   */
  @Nullable NodeName replaceSlowest(Predicate<NodeName> reachable) {
    boolean onlyCurrent = onlyCurrentCount(reachable);
    boolean another = false;
    for (int i = 0; i < owners; i++) {
      another |=
          states[i] == State.UNASKED
              && (current[i] || !onlyCurrent)
              && reachable.test(candidates.get(i));
    }
    for (int i = 0; i < states.length && another; i++) {
      if (states[i] == State.ASKED) {
        states[i] = State.SILENT;
        return candidates.get(i);
      }
    }
    return null;
  }

  /** The age of the oldest question whose answer is awaited; 0 if there is none. */
  long longestWaitNanos(long nowNanos) {
    long longest = 0;
    for (int i = 0; i < states.length; i++) {
      if (states[i] == State.ASKED) {
        longest = Math.max(longest, nowNanos - askedAtNanos[i]);
      }
    }
    return longest;
  }

  /** When it was last asked. */
  long askedAtNanos(NodeName node) {
    return askedAtNanos[indexOf(node)];
  }

  /** The node may be asked again, unless it has answered. */
  public void onReachable(NodeName node) {
    int i = candidates.indexOf(node);
    if (i >= 0 && (states[i] == State.FAILED || states[i] == State.SILENT)) {
      states[i] = State.UNASKED;
    }
  }

  /** Everybody who has not answered and is not awaited may be asked again. */
  public void askAgain() {
    for (NodeName candidate : candidates) {
      onReachable(candidate);
    }
  }

  private boolean onlyCurrentCount(Predicate<NodeName> reachable) {
    return quorum.isMetBy(candidates, i -> current[i] && mayCount(i, reachable));
  }

  private boolean mayCount(int i, Predicate<NodeName> reachable) {
    return switch (states[i]) {
      case ANSWERED, ASKED -> true;
      case UNASKED -> reachable.test(candidates.get(i));
      case SILENT, FAILED -> false;
    };
  }

  private boolean is(int i, State state, boolean onlyCurrent) {
    return states[i] == state && (current[i] || !onlyCurrent);
  }

  private int indexOf(NodeName node) {
    int i = candidates.indexOf(node);
    if (i < 0) {
      throw new IllegalArgumentException(node + " is not a candidate");
    }
    return i;
  }
}
