package io.cartwheel.cluster.coordinate.write.replicate;

import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import java.util.List;
import java.util.stream.Stream;

/**
 * Brings rows to their owners: those of a write, or of a transaction's commit record. It sends them
 * to all that can be reached, again to those that stay silent, and to the new owners if the
 * partition moves.
 *
 * <p>Sloppy quorum: an owner that cannot be reached, or is silent for too long, is replaced by a
 * fallback, which keeps the rows as a hint. If no fallback is left, another owner keeps the hint,
 * which adds no acknowledgement.
 *
 * <p>Many of these share the timer of one operation. On the shard's loop only.
 */
public abstract class QuorumWrite {
  protected final RequestShard shard;
  protected Owners owners;
  final AckTracker acks;
  private final int copies;

  /** The nodes that are sent the rows again at {@link #retryNanos}, ahead of the next resend. */
  private List<NodeName> retried = List.of();

  private long retryNanos;
  private long resendNanos;
  private int timesResent;

  /**
   * @param copies that the rows' keyspaces keep
   */
  @SuppressWarnings("this-escape") // See fallbacks().
  protected QuorumWrite(RequestShard shard, Owners owners, int copies) {
    this.shard = shard;
    this.owners = owners;
    this.copies = copies;
    this.acks = new AckTracker(owners.committed(), fallbacks());
  }

  /**
   * Sends the rows that are meant for an owner, to itself or to the fallback that stands in for it.
   */
  protected abstract void send(NodeName to, NodeName owner);

  /** Has another owner keep a hint for this one. */
  protected abstract void keepHint(NodeName owner);

  /** An answer is overdue: sends again, or {@linkplain #replace replaces} the silent. */
  protected abstract void onSilence();

  /** Has {@link #onTime} called at this time, or earlier. */
  protected abstract void wakeAt(long nanos);

  /** Of the longest message. */
  protected abstract long sizeBytes();

  /**
   * The fallbacks of {@link #owners}, in the order in which they stand in. The constructor calls
   * this method, so an override must not read its own fields.
   */
  protected List<NodeName> fallbacks() {
    return owners.fallbacks();
  }

  protected boolean mayTake(NodeName node) {
    return shard.health().isReachable(node);
  }

  /** Whether an owner has yet to be sent the rows. */
  protected boolean lacksRows(NodeName owner) {
    return !acks.hasStored(owner);
  }

  /** Begins, also after the partition has moved. */
  protected void start() {
    restartBackoff();
    sendToOwners(false);
  }

  protected final void restartBackoff() {
    timesResent = 0;
    awaitAnswers();
  }

  private void awaitAnswers() {
    resendNanos = shard.time().nanos() + shard.settings().resendNanos(sizeBytes(), timesResent);
    wakeAt(resendNanos);
  }

  /**
   * @param areLate whether each that lacks the rows is replaced as well
   */
  protected final void sendToOwners(boolean areLate) {
    List<NodeName> all = owners.committed();
    for (int i = 0; i < all.size(); i++) {
      NodeName owner = all.get(i);
      if (lacksRows(owner)) {
        boolean mayTake = mayTake(owner);
        if (mayTake) {
          send(owner, owner);
        }
        if (areLate || !mayTake) {
          replace(owner);
        }
      }
    }
  }

  /** Asks the next fallback to stand in for an owner. */
  protected final void replace(NodeName owner) {
    if (acks.isKeptFor(owner)) {
      return;
    }
    NodeName standIn = acks.replace(owner, this::mayStandIn);
    if (standIn == null) {
      keepHint(owner);
    } else {
      send(standIn, owner);
    }
  }

  /** Whether {@link #replace} would find another fallback. */
  protected final boolean hasSpareFallback() {
    return acks.nextFallback(this::mayStandIn) != null;
  }

  /** A coordinator that is a fallback itself may have filled its hints with these very rows. */
  private boolean mayStandIn(NodeName fallback) {
    return mayTake(fallback)
        && (fallback.equals(shard.self()) || !shard.health().hasFullHints(fallback));
  }

  /** Sends the rows to a node once more, if it still needs them. */
  protected void sendAgain(NodeName node) {
    if (owners.include(node) && lacksRows(node) && mayTake(node)) {
      send(node, node);
    }
  }

  protected final void sendAgainIn(NodeName node, long pauseNanos) {
    long dueNanos = shard.time().nanos() + pauseNanos;
    retryNanos = retried.isEmpty() ? dueNanos : Math.min(retryNanos, dueNanos);
    retried = Stream.concat(retried.stream(), Stream.of(node)).distinct().toList();
    wakeAt(retryNanos);
  }

  /**
   * Handles a refusal that comes of a move of the partition; returns false for any other. What
   * former owners have stored no longer counts.
   */
  protected final boolean followMove(NodeName from, Message.Reply refusal) {
    Owners now = shard.ring().owners(owners.partition(), copies);
    if (now.epoch() != owners.epoch()) {
      owners = now;
      acks.onMoved(now.committed(), fallbacks());
      start();
      return true;
    }
    if (refusal instanceof Message.NotServing && owners.include(from)) {
      sendAgainIn(from, RequestShard.LEARNING_MILLIS * CoordinatorSettings.NANOS_PER_MILLI);
      return true;
    }
    // If so, it answers what was sent before the move.
    return refusal instanceof Message.StaleEpoch;
  }

  public final void onTime(long nowNanos) {
    if (nowNanos >= resendNanos) {
      retried = List.of();
      timesResent++;
      awaitAnswers();
      onSilence();
    } else if (!retried.isEmpty() && nowNanos >= retryNanos) {
      List<NodeName> due = retried;
      retried = List.of();
      due.forEach(this::sendAgain);
    }
    wakeAt(retried.isEmpty() ? resendNanos : Math.min(retryNanos, resendNanos));
  }

  /** An owner, or a fallback in its place, has stored all rows. */
  protected final void onStored(NodeName node) {
    acks.onStored(node);
  }

  public final boolean meets(Quorum quorum) {
    return acks.meets(quorum);
  }

  /** How many owners have stored the rows themselves. */
  public final int storedOwners() {
    return acks.countOwners();
  }
}
