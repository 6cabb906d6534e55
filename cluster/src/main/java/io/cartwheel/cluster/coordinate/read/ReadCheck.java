package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.ring.Quorum;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Brings this node up to date on some keys before a request runs on its own copy: asks a quorum of
 * replicas for each key, in rounds, until their answers are stable. Several keys need more than one
 * round, because a write of all of them may reach a replica between two answers: the double collect
 * of Afek and others, "Atomic Snapshots of Shared Memory" (1993). On the shard's loop only.
 */
public abstract class ReadCheck {
  /** What the requests need to know. */
  public enum Purpose {
    /** They overwrite: they need the versions that they supersede, and no values. */
    BLIND_WRITE,
    /** Their results depend on what is stored. */
    READ,
    /** The same, if a read quorum has just been found to hold what this node does. */
    CONFIRMED_READ,
    /** As {@link #READ}, at an owner that has just returned and must hear from its stand-in. */
    READ_ALL_OWNERS,
    /** A query at an owner other than the first, which gives up if any replica differs. */
    LOCAL_READ
  }

  /** Is told how it ended. */
  public interface Listener {
    /**
     * @param refusal null if the requests may run
     */
    void onChecked(@Nullable AttemptResult refusal);
  }

  protected final RequestShard shard;
  protected final List<KeyReplicas> keys;
  protected final Purpose purpose;
  private final Listener listener;
  private int round;
  private int awaited;
  private boolean hasAsked;
  private boolean hasHeardAllOwners;

  ReadCheck(RequestShard shard, List<KeyReplicas> keys, Purpose purpose, Listener listener) {
    this.shard = shard;
    this.keys = keys;
    this.purpose = purpose;
    this.listener = listener;
  }

  /**
   * The replicas that must be heard about a key; null if this node's own copy is enough.
   *
   * <p>This is the one rule that shortens the path. All writes of a key meet at its first owner, so
   * while that is in sync it has missed none. A blind write then asks nobody, and a read asks R
   * replicas. Any other node asks enough replicas to overlap every write quorum.
   */
  public static @Nullable Quorum quorumOf(RequestShard shard, KeyReplicas key, Purpose purpose) {
    boolean hasMissedNothing =
        (key.owners().ownPlace() == 0 || purpose == Purpose.LOCAL_READ)
            && shard.freshness().isCurrent(key.partition());
    if (hasMissedNothing && purpose == Purpose.BLIND_WRITE) {
      return null;
    }
    Quorum quorum =
        purpose == Purpose.READ_ALL_OWNERS
            ? key.policy().all()
            : hasMissedNothing ? key.policy().read() : key.policy().strictRead();
    return hasMissedNothing && quorum.isOne() ? null : quorum;
  }

  /** Begins. A confirmed read asks nobody, unless its key changes before the requests have run. */
  public final void start() {
    if (purpose == Purpose.CONFIRMED_READ) {
      onRound();
      onConfirmed();
      conclude();
    } else {
      askAll();
    }
  }

  /** Asks all keys' replicas, for the first time or once more. */
  private void askAll() {
    round++;
    hasHeardAllOwners = true;
    onRound();
    awaited = 1;
    for (int k = 0; k < keys.size(); k++) {
      Quorum quorum = quorumFor(keys.get(k));
      if (quorum == null) {
        hasHeardAllOwners &= keys.get(k).owners().copies() == 1;
        onSkipped(k);
      } else {
        awaited++;
        hasAsked = true;
        shard.merges().sendBeforeReadOf(keys.get(k).entry());
        ask(k, quorum);
      }
    }
    onAnswered(true);
  }

  /** Whether every owner of every key has answered in the last round. */
  public final boolean hasHeardAllOwners() {
    return hasHeardAllOwners;
  }

  /** Whether any other replica has been asked at all. */
  public final boolean hasAsked() {
    return hasAsked;
  }

  /** From 1; 0 while nobody has had to be asked for a confirmed read. */
  final int round() {
    return round;
  }

  /** As {@link #quorumOf}. */
  @Nullable Quorum quorumFor(KeyReplicas key) {
    return quorumOf(shard, key, purpose);
  }

  /**
   * How to ask about one key.
   *
   * @param essential the replicas without which the requests could not run here
   */
  final QuorumRead.Plan planOf(Quorum quorum, Quorum essential, long timeoutNanos) {
    boolean canDoWithout = purpose == Purpose.BLIND_WRITE || purpose == Purpose.LOCAL_READ;
    return new QuorumRead.Plan(
        quorum, canDoWithout ? null : essential, false, shard.time().deadlineIn(timeoutNanos));
  }

  /** A round begins. */
  abstract void onRound();

  /** Nobody is asked about the key at this index in this round. */
  void onSkipped(int key) {}

  /** A read quorum holds what this node does, without having been asked. */
  void onConfirmed() {}

  /** Asks about the key at this index, and calls {@link #onAnswered} once. */
  abstract void ask(int key, Quorum quorum);

  final void onAnswered(boolean byAllOwners) {
    hasHeardAllOwners &= byAllOwners;
    if (--awaited == 0) {
      conclude();
    }
  }

  /** Tells the listener, or begins another round if what is known is not stable. */
  public final void conclude() {
    AttemptResult refusal = refusal();
    if (refusal == null && !isStable()) {
      refusal = retryRefusal();
      if (refusal == null) {
        askAll();
        return;
      }
    }
    listener.onChecked(refusal);
  }

  /** Why the requests cannot run, whatever another round would bring; else null. */
  abstract @Nullable AttemptResult refusal();

  /** Whether another round could not change what the requests see. */
  abstract boolean isStable();

  /** Why there is no further round; null if there is one. */
  abstract @Nullable AttemptResult retryRefusal();
}
