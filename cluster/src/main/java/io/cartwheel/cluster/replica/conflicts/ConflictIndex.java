package io.cartwheel.cluster.replica.conflicts;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.replica.rows.Summarizer;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.KeyIterator;
import io.cartwheel.cluster.ring.ConflictPage;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * The keys of one shard for which a read of this replica would return siblings.
 *
 * <p>The index has a budget. A partition is <em>incomplete</em> until it has been surveyed, and
 * again once one of its keys did not fit. Such a partition is listed by walking its rows, and is
 * surveyed anew when half of the budget is free.
 *
 * <p>Safe for use by all threads. Only a row with several siblings takes the lock when it changes.
 */
public final class ConflictIndex implements RowListener, Summarizer {
  /** The most keys or rows that are looked at for one page. */
  private static final int MAX_VISITS = 4_096;

  private static final long NO_CONFLICT = Long.MIN_VALUE;
  private static final int NONE = -1;

  private final Shard shard;
  private final int partitions;
  private final RowSurvey survey;
  private final Disk disk;
  private final long maxBytes;
  private final ConflictSet conflicts;
  private final BitSet incomplete = new BitSet();

  /** The partitions that have been surveyed or restored, whether or not their keys fit. */
  private final BitSet known = new BitSet();

  /** Surveys that are under way or asked for. A repeated one begins only when there is none. */
  private int surveysLeft;

  private int surveyed = NONE;
  private boolean hasSurveyOverflowed;

  /** Keys of the surveyed partition whose rows in the snapshot are out of date. */
  private Set<Key> changedSinceSnapshot = new HashSet<>();

  /**
   * What to list.
   *
   * @param database or {@link Database#ALL}
   * @param limit about how many keys
   */
  public record Query(BitSet partitions, int database, long cursor, int limit) {}

  public ConflictIndex(Shard shard, int partitions, RowSurvey survey, Disk disk, long maxBytes) {
    this.shard = shard;
    this.partitions = partitions;
    this.survey = survey;
    this.disk = disk;
    this.maxBytes = maxBytes;
    this.conflicts = new ConflictSet(partitions);
    this.surveysLeft = shard.share().size(partitions);
    for (int place = 0; place < surveysLeft; place++) {
      incomplete.set(shard.share().partitionAt(place));
    }
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if ((before.row().count() > 1 || after.row().count() > 1) && id instanceof Key key) {
      onChanged(key, conflictEnd(key, after.row()));
    }
  }

  private synchronized void onChanged(Key key, long endMillis) {
    if (key.partition(partitions) == surveyed) {
      changedSinceSnapshot.add(key);
    }
    conflicts.remove(key);
    removeExpired();
    add(key, endMillis);
  }

  private void add(Key key, long endMillis) {
    if (endMillis == NO_CONFLICT) {
      return;
    }
    if (conflicts.bytes() < maxBytes) {
      conflicts.put(key, endMillis);
    } else {
      incomplete.set(key.partition(partitions));
      hasSurveyOverflowed |= key.partition(partitions) == surveyed;
    }
  }

  /** Until when a row shows siblings: until all of them but one have expired. */
  private long conflictEnd(Key key, Row row) {
    if (row.count() < 2 || key.database() == Database.SYSTEM) {
      return NO_CONFLICT;
    }
    boolean newest = shard.ring().keyspaces().of(key).showsNewest(row.hasTokenWrite());
    long[] ends =
        Reading.of(row, newest, nowMillis()).live().stream()
            .mapToLong(Sibling::expiryMillis)
            .map(millis -> millis == Sibling.NO_EXPIRY ? ConflictSet.NEVER : millis)
            .sorted()
            .toArray();
    return ends.length < 2 ? NO_CONFLICT : ends[ends.length - 2];
  }

  @Override
  public synchronized RowSurvey.Summary begin(int partition) {
    surveyed = partition;
    hasSurveyOverflowed = false;
    return new RowSurvey.Summary() {
      @Override
      public void add(EntryId id, Row row) {
        if (row.count() > 1 && id instanceof Key key) {
          onSurveyed(key, conflictEnd(key, row));
        }
      }

      @Override
      public void complete() {
        onSurveyComplete();
      }
    };
  }

  private synchronized void onSurveyed(Key key, long endMillis) {
    if (!changedSinceSnapshot.contains(key)) {
      conflicts.remove(key);
      add(key, endMillis);
    }
  }

  private synchronized void onSurveyComplete() {
    incomplete.set(surveyed, hasSurveyOverflowed);
    known.set(surveyed);
    surveyed = NONE;
    changedSinceSnapshot = new HashSet<>();
    surveysLeft--;
    removeExpired();
  }

  /** Which siblings readers see has changed, so no partition's entries can be trusted. */
  public synchronized void surveyAgain() {
    for (int place = 0; place < shard.share().size(partitions); place++) {
      incomplete.set(shard.share().partitionAt(place));
    }
    hasSurveyOverflowed = true;
    removeExpired();
  }

  /** Also fills the memory that has become free. */
  private void removeExpired() {
    conflicts.removeExpired(nowMillis());
    if (surveysLeft == 0 && !incomplete.isEmpty() && conflicts.bytes() < maxBytes / 2) {
      surveysLeft++;
      int partition = incomplete.nextSetBit(0);
      shard.loop().execute(() -> survey.show(partition, List.of(this), () -> {}));
    }
  }

  /** How many keys of these partitions are indexed; fewer than there are if one is incomplete. */
  public synchronized long count(IntPredicate wanted) {
    removeExpired();
    long count = 0;
    for (int partition = 0; partition < partitions; partition++) {
      int own = conflicts.countIn(partition);
      count += own > 0 && wanted.test(partition) ? own : 0;
    }
    return count;
  }

  /**
   * Lists keys of this shard.
   *
   * @param done called at once, or on the given loop after a walk
   */
  public void list(Query query, EventLoop loop, Consumer<ConflictPage> done) {
    int first = Position.partition(ConflictPage.positionOf(query.cursor), partitions);
    ConflictPage indexed = listIndexed(query, first);
    if (indexed.next() > query.cursor) {
      done.accept(indexed);
    } else {
      disk.onIo(() -> walk(query, first), loop, done);
    }
  }

  /** The page ends where the first wanted partition begins that is incomplete. */
  private synchronized ConflictPage listIndexed(Query query, int first) {
    removeExpired();
    BitSet missing = (BitSet) incomplete.clone();
    missing.and(query.partitions);
    int gap = missing.nextSetBit(first);
    long end = startOf(gap < 0 ? partitions : gap);
    ConflictPage.Builder page = new ConflictPage.Builder(query.limit, MAX_VISITS);
    for (ConflictSet.Conflict conflict : conflicts.from(ConflictPage.positionOf(query.cursor))) {
      Key key = conflict.key();
      if (ConflictPage.cursorOf(key.position()) >= end || !page.visit(key, isWanted(key, query))) {
        break;
      }
    }
    return page.build(end);
  }

  private ConflictPage walk(Query query, int partition) {
    ConflictPage.Builder page = new ConflictPage.Builder(query.limit, MAX_VISITS);
    StorageKey from = StorageKey.startOf(ConflictPage.positionOf(query.cursor));
    try (KeyIterator keys = new KeyIterator(disk, from, StorageKey.endOf(partition, partitions))) {
      while (keys.next()) {
        Key key = keys.key();
        boolean isListed =
            isWanted(key, query) && conflictEnd(key, keys.row().row()) != NO_CONFLICT;
        if (!page.visit(key, isListed)) {
          break;
        }
      }
    }
    return page.build(startOf(partition + 1));
  }

  private boolean isWanted(Key key, Query query) {
    return query.partitions.get(key.partition(partitions))
        && Database.contains(query.database, key);
  }

  private long startOf(int partition) {
    return partition == partitions
        ? ConflictPage.END
        : ConflictPage.cursorOf(Position.firstOf(partition, partitions));
  }

  /** A conflict that a wrong clock took for expired at the start would never be listed. */
  private long nowMillis() {
    return shard.hybrid().expiry().knownMillis();
  }

  @Override
  public String name() {
    return "conflicts";
  }

  @Override
  public int pieces() {
    return shard.share().size(partitions);
  }

  @Override
  public synchronized boolean knows(int partition) {
    return known.get(partition);
  }

  @Override
  public synchronized boolean save(int place, ByteWriter out) {
    int partition = shard.share().partitionAt(place);
    List<ConflictSet.Conflict> own =
        conflicts.from(Position.firstOf(partition, partitions)).stream()
            .limit(conflicts.countIn(partition))
            .toList();
    out.writeBoolean(incomplete.get(partition)).writeVarint(own.size());
    for (ConflictSet.Conflict one : own) {
      out.writeInt(one.key().database()).writeBytes(one.key().bytes()).writeLong(one.endMillis());
    }
    return known.get(partition);
  }

  @Override
  public synchronized void restore(int place, ByteReader in) {
    int partition = shard.share().partitionAt(place);
    incomplete.set(partition, in.readBoolean());
    for (int left = in.readCount(1); left > 0; left--) {
      add(new Key(in.readInt(), in.readBytes()), in.readLong());
    }
    known.set(partition);
    surveysLeft--;
  }
}
