package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.request.ExpiryCheck.Verdict;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.Row;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * One {@link io.cartwheel.cluster.request.ExpiryCheck}: a read of versions, which waits at locks
 * like any other. Nothing takes an event back, so fallbacks do not count, and even with R = 1 half
 * of the owners must answer. On the shard's loop only.
 */
@NullMarked
public final class ExpiryRead {
  private final RequestShard shard;
  private final KeyReplicas key;
  private final Row expired;
  private final Quorum quorum;
  private final Consumer<Verdict> done;

  public ExpiryRead(RequestShard shard, Key key, Row expired, Consumer<Verdict> done) {
    this.shard = shard;
    this.key = KeyReplicas.of(shard.ring(), key);
    this.expired = expired;
    this.quorum = this.key.policy().read().and(this.key.policy().half());
    this.done = done;
  }

  public void start() {
    List<NodeName> owners = key.owners().committed();
    if (shard.isStopped()
        || !quorum.isMetBy(owners, i -> shard.health().isReachable(owners.get(i)))) {
      done.accept(Verdict.UNKNOWN);
    } else if (!mayVouchForOwnRow()) {
      readRows();
    } else if (wanted().isOne()) {
      done.accept(Verdict.EXPIRED);
    } else if (!DigestRead.begin(shard, key, expired, wanted(), this::onDigests)) {
      readRows();
    }
  }

  private boolean mayVouchForOwnRow() {
    return key.owners().ownPlace() >= 0
        && !shard.votes().abstainsOn(key.entry())
        && shard.freshness().isCurrent(key.partition())
        && shard.locks().get(key.entry()) == null;
  }

  /** One of two owners can do without the other, but asks it if it can. */
  private Quorum wanted() {
    boolean areAllReachable =
        key.owners().committed().stream().allMatch(shard.health()::isReachable);
    return quorum.isOne() && areAllReachable ? key.policy().all() : quorum;
  }

  private void onDigests(boolean areSame) {
    if (areSame) {
      done.accept(Verdict.EXPIRED);
    } else {
      readRows();
    }
  }

  private void readRows() {
    QuorumRead.Plan plan =
        new QuorumRead.Plan(
            wanted(),
            quorum,
            false,
            shard.time().deadlineIn(shard.settings().attemptTimeoutNanos()));
    new RowQuorumRead(shard, key, plan, false, this::onRows).start();
  }

  private void onRows(RowQuorumRead read, QuorumRead.End end) {
    if (end != QuorumRead.End.ENOUGH || !read.tracker.haveOwnersMet(quorum)) {
      done.accept(Verdict.UNKNOWN);
      return;
    }
    // Owners may have removed the value meanwhile, and with it the deadline.
    Row merged = read.answers().merged();
    boolean isSameLife =
        expired.context().covers(merged.context())
            || Lifetimes.lastMillis(merged) == Lifetimes.lastMillis(expired);
    done.accept(isSameLife ? Verdict.EXPIRED : Verdict.CHANGED);
  }
}
