package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import org.jspecify.annotations.Nullable;

/**
 * Asks replicas for one row until enough have answered: one replica for the whole row, the others
 * only for its versions. Values that turn out to be missing are fetched from a replica that holds
 * them. A replica that fails, or is silent for the replica timeout, is replaced by the next
 * candidate.
 */
public final class QuorumRead extends Operation implements Calls.TimedAnswer {
  /** How it ended. */
  public enum End {
    /** Enough have answered, and all wanted values are at hand. */
    ENOUGH,
    /** Too few answered in time. */
    TOO_FEW,
    /** The partition's entry has changed since the replicas were asked. */
    MOVED,
    /** A transaction has locked the key at one of them. */
    LOCKED
  }

  /** Is told when it ends. */
  public interface Done {
    void onGathered(QuorumRead quorumRead, End end);
  }

  /**
   * @param quorum of the replicas that must answer
   * @param wantsValues whether all live values must be at hand
   * @param isPatient whether to wait until the deadline for replicas to come back; if not, it ends
   *     as soon as nobody is left to ask
   * @param deadlineNanos by {@code RequestTime}, which may run slower than the clock
   */
  public record Plan(Quorum quorum, boolean wantsValues, boolean isPatient, long deadlineNanos) {}

  private final EntryId entry;
  private final Owners owners;
  private final Plan plan;
  private final Done done;
  private final ReadTracker tracker;
  private final ReadResolver quorum;
  private final long begunMachineNanos;
  private long deadlineNanos;
  private boolean ownWasRead;
  private boolean hasAskedAgain;

  /** When to ask another replica in place of a slow one; happens once. */
  private long hedgeAtNanos;

  /** The replica that was asked for the whole row and has not failed, or null. */
  private @Nullable NodeName rowFrom;

  /** The replica that is being asked for a missing value, or null. */
  private @Nullable NodeName fetchFrom;

  /** The call that asks it; an answer to an earlier call may still arrive. */
  private long fetchId;

  private long fetchedAtNanos;

  /** Room that the values here take while other replicas are awaited. */
  private long keptBytes;

  public QuorumRead(RequestShard shard, EntryId entry, Owners owners, Plan plan, Done done) {
    super(shard);
    this.entry = entry;
    this.owners = owners;
    this.plan = plan;
    this.done = done;
    this.begunMachineNanos = shard.time().machineNanos();
    this.deadlineNanos = plan.deadlineNanos;
    this.tracker =
        new ReadTracker(
            owners.selfFirst(),
            owners.copies(),
            plan.quorum,
            node -> shard.reports().isCurrent(owners.partition(), node));
    this.quorum = new ReadResolver(tracker);
    long hedgeNanos = shard.hedgeDelay().nanos();
    this.hedgeAtNanos =
        hedgeNanos < shard.settings().replicaTimeoutNanos()
            ? shard.time().nanos() + hedgeNanos
            : Long.MAX_VALUE;
  }

  ReadResolver quorum() {
    return quorum;
  }

  Owners owners() {
    return owners;
  }

  /** How many replicas must answer. */
  int needed() {
    return plan.quorum.size();
  }

  /** Whether the replicas that have answered meet a quorum. */
  boolean hasMet(Quorum other) {
    return tracker.hasMet(other);
  }

  /** How many replicas have answered. */
  public int answered() {
    return tracker.answered();
  }

  /** Whether all owners have answered. */
  public boolean hasHeardAllOwners() {
    return tracker.haveOwnersAnswered();
  }

  /**
   * What has been learned. If it ended too early, answers that lack a wanted value are left out.
   */
  public Row merged() {
    return quorum.merged();
  }

  /** Whether others have told something that this node has not said itself. */
  public boolean hasNews() {
    return quorum.hasNewsFor(shard.self());
  }

  /** Begins, or goes on: asks whoever must be asked now, and ends if enough have answered. */
  public void step() {
    tracker.holdFallbacks(plan.isPatient && shard.isConnecting());
    for (NodeName node = next(); node != null; node = next()) {
      ask(node);
    }
    if (isEnded()) {
      return;
    }
    if (tracker.isEnough(reachable())) {
      Sibling missing = missing();
      if (missing == null) {
        finish(End.ENOUGH);
        return;
      }
      if (fetchFrom == null) {
        fetch(missing);
        return;
      }
    } else if (!plan.isPatient && !tracker.mayYetAnswer(reachable()) && !tracker.isAnySilent()) {
      finish(End.TOO_FEW);
      return;
    }
    setTimer(
        Math.min(silenceNanos(), Math.min(deadlineNanos, hedgeAtNanos) - shard.time().nanos()));
  }

  /**
   * How long a replica may be silent before the next candidate is asked as well. Doubles once all
   * have been asked again, because more messages do not help a busy replica. It is only half the
   * replica timeout if that is all the time there is, so that one silent replica does not hide what
   * another knows.
   */
  private long silenceNanos() {
    long nanos =
        plan.isPatient
            ? shard.settings().replicaTimeoutNanos()
            : shard.settings().replicaTimeoutNanos() / 2;
    return hasAskedAgain ? 2 * nanos : nanos;
  }

  private @Nullable NodeName next() {
    return isEnded() ? null : tracker.next(reachable());
  }

  private void ask(NodeName node) {
    tracker.onAsked(node, shard.time().nanos());
    if (node.equals(shard.self())) {
      rowFrom = rowFrom == null ? node : rowFrom;
      if (shard.locks().get(entry) == null) {
        readOwn();
      } else {
        shard.awaitUnlock(entry, this::readOwn, this::onLocked);
      }
      return;
    }
    boolean whole = plan.wantsValues && rowFrom == null;
    if (call(node, this, id -> readRow(id, !whole)) == 0) {
      tracker.onFailed(node);
    } else if (whole) {
      rowFrom = node;
    }
  }

  private void readOwn() {
    shard.rows().read(entry, stored -> onOwn(stored.row()));
  }

  /**
   * No other replica may answer in its place: it may be the only one that knows of the transaction.
   */
  private void onLocked() {
    if (!isEnded()) {
      finish(End.LOCKED);
    }
  }

  private void onOwn(Row row) {
    if (!isEnded() && !ownWasRead) {
      ownWasRead = true;
      quorum.add(shard.self(), row, isCurrent());
      step();
      keepOrOmitValues();
    }
  }

  private boolean isCurrent() {
    return shard.freshness().isCurrent(owners.partition());
  }

  /**
   * Keeps large values while other replicas are awaited only if there is room; otherwise many reads
   * at once would fill the memory. Values without room are read again at the end.
   */
  private void keepOrOmitValues() {
    if (isEnded() || keptBytes > 0 || !plan.wantsValues) {
      return;
    }
    long bytes = quorum.merged().sizeBytes();
    if (bytes > ByteBudget.SMALL_BYTES) {
      if (shard.settings().limits().budgets().reads().take(bytes)) {
        keptBytes = bytes;
      } else {
        quorum.omitValues();
      }
    }
  }

  private void fetch(Sibling missing) {
    for (NodeName holder : quorum.holders(missing.dot())) {
      if (holder.equals(shard.self())) {
        fetchOwn();
        return;
      }
      long id = call(holder, this, i -> readRow(i, false));
      if (id != 0) {
        fetchFrom = holder;
        fetchId = id;
        fetchedAtNanos = shard.time().nanos();
        if (!plan.isPatient) {
          deadlineNanos = fetchedAtNanos + shard.settings().replicaTimeoutNanos();
        }
        setTimer(Math.min(silenceNanos(), deadlineNanos - shard.time().nanos()));
        return;
      }
      quorum.withdraw(holder);
    }
    step();
  }

  private void fetchOwn() {
    fetchFrom = shard.self();
    fetchedAtNanos = shard.time().nanos();
    shard
        .rows()
        .read(
            entry,
            stored -> {
              if (!isEnded() && shard.self().equals(fetchFrom)) {
                fetchFrom = null;
                quorum.addFetched(shard.self(), stored.row(), isCurrent());
                step();
              }
            });
    if (!isEnded() && fetchFrom != null) {
      setTimer(Math.min(silenceNanos(), deadlineNanos - shard.time().nanos()));
    }
  }

  private Message readRow(long id, boolean versionsOnly) {
    return new Message.ReadRow(id, owners.partition(), owners.epoch(), entry, versionsOnly);
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    if (reply instanceof Message.RowRead read) {
      shard.reports().onTold(owners.partition(), from, read.current());
      if (fetchFrom != null && read.id() == fetchId) {
        fetchFrom = null;
        quorum.addFetched(from, read.row(), read.current());
      } else {
        shard.hedgeDelay().onAnswered(shard.time().nanos() - tracker.askedAtNanos(from));
        quorum.add(from, read.row(), read.current());
      }
    } else if (reply instanceof Message.Locked) {
      onLocked();
      return;
    } else if (reply instanceof Message.StaleEpoch stale) {
      shard.ring().learn(stale.partition(), stale.entry());
      if (shard.ring().epochOf(owners.partition()) != owners.epoch()) {
        finish(End.MOVED);
        return;
      }
      onFailed(from);
    } else if (reply instanceof Message.NotServing && mayLearn(from)) {
      shard.loop().schedule(RequestShard.LEARNING_MILLIS, () -> askAgain(from));
      return;
    } else {
      onFailed(from);
    }
    step();
    keepOrOmitValues();
  }

  /**
   * Whether an owner only does not know yet that it is one, or who the others are. It has asked for
   * that; to go on without it would be to go on without what it holds.
   */
  private boolean mayLearn(NodeName from) {
    return tracker.isOwner(from) && tracker.isAwaited(from) && shard.ring().isReachable(from);
  }

  private void askAgain(NodeName owner) {
    if (!isEnded()
        && mayLearn(owner)
        && call(owner, this, id -> readRow(id, !owner.equals(rowFrom))) == 0) {
      onFailed(owner);
      step();
    }
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    closeCall(id);
    onFailed(peer);
    step();
  }

  private void onFailed(NodeName peer) {
    if (peer.equals(fetchFrom)) {
      fetchFrom = null;
      quorum.withdraw(peer);
    } else if (!tracker.hasAnswered(peer)) {
      tracker.onFailed(peer);
    }
    if (peer.equals(rowFrom)) {
      rowFrom = null;
    }
  }

  @Override
  protected void onReachable(NodeName peer) {
    tracker.onReachable(peer);
    step();
  }

  @Override
  protected void onTimer() {
    long now = shard.time().nanos();
    if (now >= hedgeAtNanos) {
      hedge();
    }
    long since = now - silenceNanos();
    tracker.onTimeout(since);
    if (tracker.isSilent(rowFrom)) {
      rowFrom = null;
    }
    if (fetchFrom != null && fetchedAtNanos <= since) {
      onFailed(fetchFrom);
    }
    if (now >= deadlineNanos) {
      tracker.onTimeout(now);
      boolean isEnough = tracker.hasMet(plan.quorum) && missing() == null;
      if (!isEnough && plan.isPatient) {
        deadlineNanos =
            shard.time().deadlineAfter(deadlineNanos, begunMachineNanos, plan.quorum.size(), false);
      }
      if (isEnough || now >= deadlineNanos) {
        finish(isEnough ? End.ENOUGH : End.TOO_FEW);
        return;
      }
    }
    if (!tracker.mayYetAnswer(reachable()) && !tracker.isEnough(reachable())) {
      tracker.askAgain();
      hasAskedAgain = true;
    }
    step();
  }

  /** A sibling whose wanted value is not at hand, or null. */
  private @Nullable Sibling missing() {
    return plan.wantsValues ? quorum.missing(nowMillis()) : null;
  }

  private void hedge() {
    hedgeAtNanos = Long.MAX_VALUE;
    if (tracker.replaceSlowest(reachable()) != null) {
      shard.hedgeDelay().onHedged();
      shard.metrics().hedgedReads.inc();
    }
  }

  private void finish(End end) {
    if (plan.wantsValues && end == End.TOO_FEW) {
      for (Sibling s = quorum.missing(nowMillis()); s != null; s = quorum.missing(nowMillis())) {
        quorum.holders(s.dot()).forEach(quorum::withdraw);
      }
    }
    end();
    if (keptBytes > 0) {
      shard.settings().limits().budgets().reads().giveBack(keptBytes);
      keptBytes = 0;
    }
    done.onGathered(this, end);
  }

  private long nowMillis() {
    return shard.hybrid().expiry().nowMillis();
  }

  /** Whether the answers show that this node has missed a write. */
  public boolean hasMissed() {
    return quorum().hasMissed(shard.self(), shard.hybrid().expiry().nowMillis());
  }
}
