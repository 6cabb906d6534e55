package io.cartwheel.cluster.reap;

import io.cartwheel.cluster.collection.PackSummary;
import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.replica.rows.RowWalk;
import io.cartwheel.cluster.replica.rows.Summarizer;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.PrefixMap;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Knows for each partition of a shard from when on a walk would find something to do, and how many
 * dead rows it has. Staged rows bring that time forward, and each walk finds it anew.
 *
 * <p>A dead row is due when it may be purged. A collection is due once after it has changed, since
 * only its index tells whether it needs care, and again when a field expires. Strings that expire
 * are left to the expiry index. On the shard's loop only.
 */
final class SweepSchedule implements RowListener, Summarizer {
  private static final long NOW = 0;

  private static final class OfPartition {
    boolean isCounted;
    long deadRows;

    /** No dead row is due earlier; without meaning while there is none. */
    long purgeMillis = Lifetimes.NEVER;

    /** Nothing else is due earlier. */
    long tendMillis = Lifetimes.NEVER;

    /** {@link #purgeMillis} covers the tombstones that were staged in packs before this time. */
    long packsCoveredNanos = Long.MIN_VALUE;
  }

  /** What decides which tombstones are those of a cache. */
  private record CacheRules(long keyspaces, PrefixMap<Boolean> evictable) {}

  private final Shard shard;
  private final RowWalk walk;
  private final int partitions;
  private final DeadRows rules;
  private final DeadRows rulesInCache;

  /** By place in the share. */
  private final OfPartition[] all;

  /** The partition whose walk has begun and not ended. */
  private @Nullable OfPartition walked;

  private long walkBegunNanos;
  private @Nullable CacheRules cacheRules;
  private long deadRows;
  private boolean wasWritten;

  SweepSchedule(DeadRows rules, Shard shard, RowWalk walk, int partitions) {
    this.shard = shard;
    this.walk = walk;
    this.partitions = partitions;
    this.rules = rules;
    this.rulesInCache = rules.inCache();
    this.all = new OfPartition[shard.share().size(partitions)];
    Arrays.setAll(all, place -> new OfPartition());
  }

  private OfPartition of(int partition) {
    return all[shard.share().placeOf(partition)];
  }

  private static boolean isDead(Row row) {
    return ReapableRows.isBare(row) && !row.isEmpty();
  }

  private static boolean isOfCollection(EntryId id, Row row) {
    return !(id instanceof Key) || !row.elements().isEmpty();
  }

  private long purgeMillis(EntryId id, Row dead) {
    return (shard.ring().isCached(id) ? rulesInCache : rules).dueMillis(dead);
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    wasWritten = true;
    boolean isDead = isDead(after.row());
    int moreDead = Boolean.compare(isDead, isDead(before.row()));
    boolean isOfCollection = isOfCollection(id, after.row()) || isOfCollection(id, before.row());
    if (!isDead && moreDead == 0 && !isOfCollection) {
      return;
    }
    OfPartition of = of(id.partition(partitions));
    count(of, moreDead);
    if (isDead) {
      of.purgeMillis = Math.min(of.purgeMillis, purgeMillis(id, after.row()));
    }
    if (isOfCollection) {
      of.tendMillis = NOW;
    }
  }

  @Override
  public void onPackStaged(Key key, PackSummary summary) {
    wasWritten = true;
    OfPartition of = of(key.partition(partitions));
    count(of, summary.moreDeadRows());
    // The walk that tends the collection also finds out when its tombstones are due.
    of.tendMillis = NOW;
  }

  private void count(OfPartition of, long moreDead) {
    of.deadRows += moreDead;
    deadRows += of.isCounted ? moreDead : 0;
  }

  /** Those of the partitions that have been counted. */
  long deadRows() {
    return deadRows;
  }

  /** Whether a row has been staged since the last call. */
  boolean takeWasWritten() {
    boolean was = wasWritten;
    wasWritten = false;
    return was;
  }

  /** Tombstones that have come to lie in a cache are due sooner than was noted. */
  void followCaches() {
    Keyspaces keyspaces = shard.ring().keyspaces();
    CacheRules now =
        new CacheRules(keyspaces.clusterWideFingerprint(), shard.ring().sites().evictable());
    if (!now.equals(cacheRules)
        && cacheRules != null
        && keyspaces.all().stream().anyMatch(Keyspace::isCache)) {
      Arrays.stream(all).forEach(of -> of.purgeMillis = NOW);
    }
    cacheRules = now;
  }

  /** False until the partition has been surveyed, so that it is not read twice at once. */
  boolean isDue(int partition, long nowMillis) {
    OfPartition of = of(partition);
    return of.isCounted
        && (of == walked
            || of.tendMillis <= nowMillis
            || (of.deadRows > 0 && of.purgeMillis <= nowMillis));
  }

  /** The walk is going to report all that remains due; the tombstones only if some are due now. */
  void onWalkBegun(int partition, long nowMillis) {
    if (walked != null) {
      walked.tendMillis = NOW;
    }
    walked = of(partition);
    walkBegunNanos = shard.nanos();
    walked.tendMillis = Lifetimes.NEVER;
    if (walked.deadRows == 0 || walked.purgeMillis <= nowMillis) {
      walked.purgeMillis = Lifetimes.NEVER;
      walked.packsCoveredNanos = Long.MIN_VALUE;
    }
  }

  /**
   * Whether the walk may skip the tombstones of a collection whose pack has not changed after this
   * time. A row reports its own due time when it is staged, but a pack does not.
   */
  boolean coversTombstones(long packChangedNanos) {
    return walked != null && packChangedNanos < walked.packsCoveredNanos;
  }

  /** The walk has met this row. */
  void onSeen(EntryId id, Row row) {
    if (walked != null && isDead(row)) {
      walked.purgeMillis = Math.min(walked.purgeMillis, purgeMillis(id, row));
    }
  }

  /** The walk has met a collection that needs it again from this time on. */
  void onTended(long dueMillis) {
    if (walked != null) {
      walked.tendMillis = Math.min(walked.tendMillis, dueMillis);
    }
  }

  void onWalkEnded() {
    Objects.requireNonNull(walked).packsCoveredNanos = walkBegunNanos;
    walked = null;
  }

  @Override
  public RowSurvey.Summary begin(int partition) {
    followCaches();
    OfPartition of = of(partition);
    count(of, -of.deadRows);
    of.isCounted = false;
    Found found = new Found();
    return new RowSurvey.Summary() {
      @Override
      public void add(EntryId id, Row row) {
        found.add(id, row);
      }

      @Override
      public void afterLastRow() {
        found.hasCollections = found.hasCollections || walk.hasOrphans(partition, partitions);
      }

      @Override
      public void complete() {
        of.deadRows += found.dead;
        of.isCounted = true;
        deadRows += of.deadRows;
        of.purgeMillis = Math.min(of.purgeMillis, found.earliestPurgeMillis);
        of.tendMillis = found.hasCollections ? NOW : of.tendMillis;
      }
    };
  }

  /** What a snapshot of a partition holds. */
  private final class Found {
    long dead;
    long earliestPurgeMillis = Lifetimes.NEVER;
    boolean hasCollections;

    void add(EntryId id, Row row) {
      hasCollections |= isOfCollection(id, row);
      if (isDead(row)) {
        dead++;
        earliestPurgeMillis = Math.min(earliestPurgeMillis, purgeMillis(id, row));
      }
    }
  }

  @Override
  public String name() {
    return "sweeps";
  }

  @Override
  public boolean knows(int partition) {
    return of(partition).isCounted;
  }

  @Override
  public boolean save(int piece, ByteWriter out) {
    followCaches();
    out.writeLong(rules.graceMillis()).writeLong(rules.floorMillis());
    for (OfPartition of : all) {
      out.writeBoolean(of.isCounted).writeLong(of.deadRows).writeLong(of.purgeMillis);
      out.writeLong(of == walked ? NOW : of.tendMillis);
    }
    return true;
  }

  @Override
  public void restore(int piece, ByteReader in) {
    followCaches();
    long graceMillis = in.readLong();
    long floorMillis = in.readLong();
    boolean isSooner = rules.graceMillis() < graceMillis || rules.floorMillis() < floorMillis;
    for (OfPartition of : all) {
      of.isCounted = in.readBoolean();
      count(of, in.readLong());
      long purgeMillis = in.readLong();
      of.purgeMillis = isSooner ? NOW : purgeMillis;
      of.tendMillis = in.readLong();
    }
  }

  /** Also makes values due that the expiry index should have removed long ago. */
  @Override
  public Check check(int partition) {
    followCaches();
    CacheRules rulesBefore = cacheRules;
    OfPartition of = of(partition);
    long expectedDead = of.deadRows;
    long expectedMillis = of == walked || of.tendMillis == NOW ? NOW : of.purgeMillis;
    long overdueMillis = shard.hybrid().expiry().nowMillis() - rules.floorMillis();
    Found found = new Found();
    return new Check() {
      private boolean hasOverdueValue;

      @Override
      public void add(EntryId id, Row row) {
        found.add(id, row);
        hasOverdueValue |= rules.hasBytesToStrip(row, overdueMillis);
      }

      @Override
      public boolean agrees() {
        followCaches();
        if (hasOverdueValue) {
          of.tendMillis = NOW;
          of.purgeMillis = NOW;
        }
        return found.dead == expectedDead
            && (expectedMillis <= found.earliestPurgeMillis
                || !Objects.equals(rulesBefore, cacheRules));
      }
    };
  }
}
