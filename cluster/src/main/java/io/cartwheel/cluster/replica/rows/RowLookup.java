package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.collection.PackBase;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.cache.RowCache;
import io.cartwheel.cluster.replica.rows.commit.GroupCommit;
import io.cartwheel.cluster.replica.rows.commit.RowTable;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.load.ColdRows;
import io.cartwheel.cluster.replica.rows.load.RowLoader;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the current row of an entry at one shard. It tries the staged rows, the cache, the Bloom
 * filter, the key's pack and the engine, in that order. No method waits: null means that the caller
 * has to queue for the row at the {@link RowStore}. On the shard's loop, unless a method says
 * otherwise.
 */
public final class RowLookup {
  /**
   * More waiting operations than live requests can account for. The engine has then been silent for
   * so long that most of these requests have timed out.
   */
  public static final int CROWD = 1 << 15;

  final ColdRows cold;

  private final RowTable table;
  private final GroupCommit commit;
  private final RowLoader loader;
  private final PackedRecords records;
  private Predicate<EntryId> absent = id -> false;
  private @Nullable ElementIndexes indexes;

  RowLookup(EventLoop loop, Disk disk, RowTable table, GroupCommit commit, RowLimits limits) {
    this.table = table;
    this.commit = commit;
    this.loader = new RowLoader(loop, disk, limits.loaded(), this::onLoaded);
    this.cold = new ColdRows(limits.waiting(), this::load, this::warm, disk.metrics());
    this.records = new PackedRecords(table, id -> absent.test(id));
  }

  /** Sets the filter that saves engine reads. It may be true only for ids that have no row. */
  public void skipAbsent(Predicate<EntryId> isAbsent) {
    absent = isAbsent;
  }

  void consult(ElementIndexes collections) {
    indexes = collections;
  }

  /** Lets one I/O task read many rows, if they are known to be short. */
  public void readManyAtOnce(Predicate<EntryId> isShort) {
    loader.readManyAtOnce(isShort);
  }

  /** For the {@link ElementIndexes} only. */
  public PackedRecords records() {
    return records;
  }

  /** The committed rows that are on the heap. */
  public RowCache cache() {
    return table.committed();
  }

  /** Prefetches the cache entries of rows that are about to be read; from any thread. */
  public void expectReads(List<? extends EntryId> ids) {
    table.expect(ids, 0, Math.min(ids.size(), RowStore.EXPECTED));
  }

  /** Whether operations are queued for the row. No other operation may change it then. */
  public boolean isAwaited(EntryId id) {
    return cold.isAwaited(id);
  }

  /** Whether operations are queued for an element of the key. */
  public boolean isAnyElementAwaited(Key key) {
    return cold.isAnyElementAwaited(key);
  }

  /** Whether so many operations wait for cold rows that more would only take memory. */
  public boolean isCrowded() {
    return cold.waiting() >= CROWD;
  }

  /** Whether bulk readers should ask for a few rows at a time (back-pressure). */
  public boolean isBusyReading() {
    return cold.waiting() >= CROWD / 8;
  }

  /**
   * The current row, {@link StoredRow#ABSENT} if there is none, if it is on the heap and
   * {@linkplain RowStore#whenCommitted may be shown} at once; else null.
   */
  public @Nullable StoredRow ifResident(EntryId id) {
    return commit.isShown(id) && !cold.isAwaited(id) ? find(id) : null;
  }

  /**
   * Like {@link #ifResident}, from any thread: so that no loop has to wait for another one's turn
   * to read a row. Null also if the row is just being changed.
   */
  public @Nullable StoredRow tryLocalRead(EntryId id) {
    return table.tryLocalRead(id, commit.shown());
  }

  /** As {@link RowCache#tryLocalReadWhole}; also for a key that seems to be absent. */
  public @Nullable PackBase tryLocalReadWhole(Key key) {
    return absent.test(key) ? PackBase.ABSENT : cache().tryLocalReadWhole(key, commit.shown());
  }

  /** As {@link io.cartwheel.cluster.shard.LocalRows#latestVersions}. */
  public @Nullable StoredRow latestVersions(EntryId id) {
    if (cold.isAwaited(id)) {
      return null;
    }
    StoredRow versions = table.findVersions(id);
    return versions == null && absent.test(id) ? StoredRow.ABSENT : versions;
  }

  /**
   * The current row, for a step that overwrites it: its values may have been left out. Null if it
   * is not known without the engine, or if operations are queued for it.
   */
  public @Nullable StoredRow findToOverwrite(EntryId id) {
    if (!(id instanceof ElementId element)) {
      return latestVersions(id);
    }
    if (cold.isAwaited(id)) {
      return null;
    }
    StoredRow packed = findPacked(element);
    StoredRow row = packed != null ? packed : find(id);
    return row != null || (indexes != null && indexes.keepOldRowOf(element))
        ? row
        : table.findDropped(id);
  }

  /** The current row if it is known without the engine, else null. */
  public @Nullable StoredRow find(EntryId id) {
    StoredRow row = table.find(id);
    return row == null && absent.test(id) ? StoredRow.ABSENT : row;
  }

  /** The current row, or null if it has to be read by an I/O thread. */
  public @Nullable StoredRow warm(EntryId id) {
    StoredRow ifResident = find(id);
    if (ifResident != null) {
      return ifResident;
    }
    if (id instanceof ElementId element && indexes != null) {
      StoredRow packed = indexes.findPacked(element);
      if (packed != null || !indexes.isUnpacked(element)) {
        return packed;
      }
      if (indexes.lack(element)) {
        return StoredRow.ABSENT;
      }
    }
    if (id instanceof Key key && indexes != null && indexes.isReadingRecord(key)) {
      return null;
    }
    // A head or a tombstone has no value that could be missing.
    StoredRow versions = table.findDropped(id);
    RowLoader.Found read =
        versions != null && versions.row().isWhole()
            ? new RowLoader.Found(versions, null)
            : loader.loadIfWarm(id);
    if (read == null) {
      return null;
    }
    keep(id, read);
    return read.row();
  }

  /**
   * Reads a pack of which only the fingerprint is in memory back into the cache. No operation may
   * be queued for its head.
   *
   * @param onRead run later, unless the engine has the pack in memory
   * @return whether it had
   */
  public boolean reloadPack(Key key, Runnable onRead) {
    RowLoader.Found warm = loader.loadIfWarm(key);
    if (warm != null) {
      keep(key, warm);
    } else {
      cold.submit(key, null, head -> onRead.run(), false);
    }
    return warm != null;
  }

  /** Caches what was read. A head alone does not displace its pack, or the pack's fingerprint. */
  private void keep(EntryId id, RowLoader.Found read) {
    if (!(id instanceof Key key) || read.row().row().elements().isEmpty()) {
      table.keep(id, read.row());
      return;
    }
    long known = records.fingerprint(key);
    byte[] pack = read.pack();
    if (!PackRecord.isOfPack(known)) {
      table.keep(id, read.row());
    } else if (pack != null && PackRecord.fingerprintOf(pack, 0, pack.length) == known) {
      // Only the head waits for a read. The fingerprint shows that no element has changed
      // meanwhile.
      table.keep(id, pack);
    }
  }

  private @Nullable StoredRow findPacked(EntryId id) {
    return indexes == null ? null : indexes.findPacked(id);
  }

  /**
   * The engine is asked for an element only if its key is known to be unpacked. A head waits for a
   * read of its record that is under way, since a pack brings it along.
   */
  private void load(EntryId id) {
    if (indexes == null
        || (id instanceof ElementId element
            ? indexes.isUnpacked(element)
            : !indexes.isReadingRecord((Key) id))) {
      loader.load(id);
      return;
    }
    indexes.whenFormKnown(
        id,
        () -> {
          // The rows of a pack that this turn has unpacked are not in the engine yet.
          StoredRow staged = table.findStaged(id);
          StoredRow known = staged != null ? staged : findPacked(id);
          if (known == null) {
            loader.load(id);
          } else {
            cold.onLoaded(id, known);
          }
        });
  }

  private void onLoaded(EntryId id, RowLoader.Found read) {
    keep(id, read);
    cold.onLoaded(id, read.row());
  }
}
