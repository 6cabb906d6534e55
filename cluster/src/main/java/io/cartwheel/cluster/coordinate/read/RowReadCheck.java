package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.FallbackRule;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The read-check of requests that use no elements. For each key it tries a digest read, and falls
 * back to a quorum read if a replica differs. What replicas hold is {@linkplain #learned kept} for
 * the step that writes.
 */
public final class RowReadCheck extends ReadCheck {
  /** If replicas still say something new after so many rounds, the requests are refused as busy. */
  private static final int MAX_ROUNDS = 5;

  /**
   * What replicas have said about a key.
   *
   * @param row their merged rows; empty if they hold what this node does
   * @param answered how many, this node included
   * @param isRead whether they are a read quorum
   */
  public record Learned(Row row, int answered, boolean isRead) {
    /** Nobody but this node has been heard. */
    public static Learned alone(KeyReplicas key) {
      return new Learned(Row.EMPTY, 1, key.policy().read().isOne());
    }
  }

  /**
   * @param wantsValues false if versions are enough
   * @param patienceMillis of one round
   * @param deadlineNanos of all rounds
   */
  public record Plan(
      Purpose purpose, boolean wantsValues, long patienceMillis, long deadlineNanos) {}

  private final Plan plan;
  private final Learned[] learned;

  /** The versions that each key had in the round before. */
  private final Row[] told;

  private long learnedBytes;
  private boolean hasNews;
  private boolean hasMissedWrite;
  private boolean hasMoved;
  private boolean hasSkippedSlowOwners;
  private boolean isLocked;

  public RowReadCheck(RequestShard shard, List<KeyReplicas> keys, Plan plan, Listener listener) {
    super(shard, keys, plan.purpose, listener);
    this.plan = plan;
    this.learned = new Learned[keys.size()];
    this.told = new Row[keys.size()];
  }

  /** Whether a blind write has made do with fallbacks where a read would have waited. */
  public boolean hasSkippedSlowOwners() {
    return hasSkippedSlowOwners;
  }

  public Learned learned(int key) {
    return learned[key];
  }

  @Override
  void onRound() {
    if (hasMissedWrite && shard.freshness().isCurrent(keys.get(0).partition())) {
      // It was wrong about being in sync: from now on the other owners count, not its own rows.
      shard.freshness().onMissed(keys.get(0).partition());
    }
    learnedBytes = 0;
    hasNews = false;
  }

  @Override
  void onSkipped(int key) {
    learned[key] = Learned.alone(keys.get(key));
  }

  @Override
  void onConfirmed() {
    Arrays.setAll(learned, k -> new Learned(Row.EMPTY, keys.get(k).policy().read().size(), true));
  }

  @Override
  void ask(int k, Quorum quorum) {
    KeyReplicas key = keys.get(k);
    boolean isInSync = key.owners().ownPlace() >= 0 && shard.freshness().isCurrent(key.partition());
    StoredRow own = isInSync && !quorum.isOne() ? shard.rows().latestVersions(key.entry()) : null;
    Row row = own == null ? null : own.row().omittingValueOver(ByteBudget.SMALL_BYTES);
    if (row == null
        || !DigestRead.begin(shard, key, row, quorum, same -> onDigests(k, quorum, row, same))) {
      readRows(k, quorum);
    }
  }

  private void onDigests(int k, Quorum quorum, Row own, boolean areSame) {
    if (!areSame) {
      readRows(k, quorum);
      return;
    }
    onLearned(k, new Learned(Row.EMPTY, quorum.size(), true), own, false);
    onAnswered(quorum.equals(keys.get(k).policy().all()));
  }

  private void readRows(int k, Quorum quorum) {
    KeyReplicas key = keys.get(k);
    long timeoutNanos =
        Math.min(
            plan.patienceMillis * CoordinatorSettings.NANOS_PER_MILLI,
            plan.deadlineNanos - shard.time().nanos());
    new RowQuorumRead(
            shard,
            key,
            planOf(quorum, key.policy().read(), timeoutNanos),
            plan.wantsValues,
            (read, end) -> onRows(k, read, end))
        .start();
  }

  private void onRows(int k, RowQuorumRead quorumRead, QuorumRead.End end) {
    hasMoved |= end == QuorumRead.End.MOVED;
    isLocked |= end == QuorumRead.End.LOCKED;
    // A blind write has asked fallbacks in place of slow owners, which is not enough for a reply.
    KeyReplicas key = keys.get(k);
    boolean isRead =
        quorumRead.tracker.hasMet(key.policy().read(), FallbackRule.forRead(shard, key));
    hasSkippedSlowOwners |= end == QuorumRead.End.ENOUGH && !isRead;
    ReadResolver answers = quorumRead.answers();
    Row merged = answers.merged();
    onLearned(
        k,
        new Learned(merged, quorumRead.answered(), isRead),
        merged,
        answers.hasNewsFor(shard.self()));
    hasMissedWrite |=
        hasNews && answers.hasMissed(shard.self(), shard.hybrid().expiry().nowMillis());
    onAnswered(quorumRead.hasHeardAllOwners());
  }

  /**
   * @param versions that the replicas hold together, this node included
   */
  private void onLearned(int k, Learned now, Row versions, boolean isNewHere) {
    if (keys.size() > 1) {
      hasNews |= told[k] == null ? isNewHere : !told[k].sameDots(versions);
      told[k] = versions.versionsOnly();
    }
    learnedBytes += now.row.sizeBytes();
    // Past the limit the requests are refused, and the rows would only take memory.
    learned[k] = isTooLarge() ? Learned.alone(keys.get(k)) : now;
  }

  private boolean isTooLarge() {
    return keys.size() > 1 && learnedBytes > shard.settings().writeLimitBytes();
  }

  @Override
  @Nullable AttemptResult refusal() {
    if (isLocked) {
      return AttemptResult.LOCKED;
    }
    return hasMoved ? AttemptResult.NOT_SERVING : isTooLarge() ? AttemptResult.TOO_LARGE : null;
  }

  @Override
  boolean isStable() {
    return !hasNews || purpose == Purpose.BLIND_WRITE;
  }

  @Override
  @Nullable AttemptResult retryRefusal() {
    return round() == MAX_ROUNDS ? AttemptResult.BUSY : null;
  }
}
