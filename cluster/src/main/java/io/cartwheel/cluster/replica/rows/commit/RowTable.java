package io.cartwheel.cluster.replica.rows.commit;

import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.replica.rows.cache.RowCache;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.rows.disk.SplitRecords;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a shard that are at hand: those that this turn has changed, until they are committed,
 * and in a {@link RowCache} those that were used last, absent ones too. A write reads its row on
 * every owner, and most of the cost of that is the engine's search.
 *
 * <p>On the shard's loop only. Nobody else commits, so what is here is never stale.
 */
public final class RowTable {
  /** About what the objects around a row cost. */
  private static final int ENTRY_BYTES = 200;

  /** A map that has grown larger in a turn is not kept for the next. */
  private static final int USUAL_ROWS = 1_024;

  /** A writer that has grown larger is not kept. */
  private static final int USUAL_ROW_BYTES = 64 << 10;

  /**
   * A shorter row is encoded when it is staged, while it is in the processor's cache; a longer one,
   * or a pack, before the commit, because it may change again in the same turn.
   */
  private static final int LONG_BYTES = 4 << 10;

  /** Many more than a turn has rows. */
  private static final int HASH_BITS = 1 << 13;

  private static final byte[] ABSENT = RowCodec.encode(StoredRow.ABSENT);

  /** A row that this turn has changed, and that has not been committed yet. */
  static final class Staged {
    private final EntryId id;
    private StoredRow row;

    /** Where in the batch its bytes are, -1 if it is not there. */
    private int at = -1;

    /** How many bytes it has there, 0 if it is deleted. */
    private int length;

    /** Whether it stays out of the batch, because the form of its key is not known yet. */
    private boolean isDeferred;

    /** The pack of which this is the head, and which is stored in its place; or null. */
    private @Nullable PackRecord pack;

    private Staged(EntryId id, StoredRow row) {
      this.id = id;
      this.row = row;
    }

    EntryId id() {
      return id;
    }

    private long sizeBytes() {
      // BlockWrites counts what is written of a split value.
      return ENTRY_BYTES
          + KeyedRow.sizeOf(id, row.row())
          - (row.isSplit() ? row.row().sibling(0).valueBytes() : 0)
          + (pack == null ? 0 : pack.sizeBytes());
    }
  }

  private final RowCache committed;
  private final List<Staged> staged = new ArrayList<>();

  /** Whether a row is not in the batch yet. */
  private boolean isRowMissing;

  /** Whether a row is in the batch as it was before it changed again. */
  private boolean isRowOld;

  private Map<EntryId, Staged> stagedById = new HashMap<>();

  /** A bit for the hash of each staged row: most rows that are asked about are not staged. */
  private final long[] stagedHashes = new long[HASH_BITS / Long.SIZE];

  private long stagedBytes;
  private long stagedTotal;

  /** The number of the present turn: what it stages is committed together. */
  private long turn = 1;

  private final WriteBatch batch;
  private ByteWriter writer = new ByteWriter();

  /**
   * @param batch gets the staged rows; whoever commits it adds what else belongs there
   * @param committed keeps them from then on
   */
  public RowTable(WriteBatch batch, RowCache committed) {
    this.batch = batch;
    this.committed = committed;
  }

  /** As {@link RowCache#expect}. */
  public void expect(List<? extends EntryId> ids, int from, int to) {
    committed.expect(ids, from, to);
  }

  private @Nullable Staged stagedOf(EntryId id) {
    long hash = id.hash();
    return (stagedHashes[wordOf(hash)] & 1L << hash) == 0 ? null : stagedById.get(id);
  }

  private static int wordOf(long hash) {
    return (int) (hash & (HASH_BITS - 1)) / Long.SIZE;
  }

  /** The row as it is now, null if it is not at hand. */
  public @Nullable StoredRow find(EntryId id) {
    Staged changed = stagedOf(id);
    return changed != null ? changed.row : committed.get(id);
  }

  /** The row as it is now, perhaps without its values; null if nothing is known of it. */
  public @Nullable StoredRow findVersions(EntryId id) {
    Staged changed = stagedOf(id);
    return changed != null ? changed.row : committed.versions(id);
  }

  /** As {@link RowCache#dropped}, of a row that {@link #find} has not found. */
  public @Nullable StoredRow findDropped(EntryId id) {
    return committed.dropped(id);
  }

  /** The pack that this turn has staged for the key; or null. */
  public @Nullable PackRecord findPack(Key key) {
    Staged changed = stagedOf(key);
    return changed == null ? null : changed.pack;
  }

  /** Whether this turn has changed the record that holds the row: its own, or its key's pack. */
  boolean isRecordStaged(EntryId id) {
    return stagedOf(id) != null || (id instanceof ElementId && findPack(Key.of(id)) != null);
  }

  /** The row if this turn has changed it, else null. */
  public @Nullable StoredRow findStaged(EntryId id) {
    Staged changed = stagedOf(id);
    return changed == null ? null : changed.row;
  }

  /**
   * A committed row, from any thread; null if it is not at hand, or not to be shown yet.
   *
   * @param shown the last turn whose rows may be shown
   */
  public @Nullable StoredRow tryLocalRead(EntryId id, long shown) {
    return committed.tryLocalRead(id, shown);
  }

  /**
   * Keeps a committed row that was read because it was not at hand. Not the absence of an element:
   * it could be added to a pack, which would leave that entry stale.
   */
  public void keep(EntryId id, StoredRow row) {
    if (committed.isLarge(row)) {
      committed.putObject(id, turn - 1, row);
    } else if (!(row.isAbsent() && id instanceof ElementId)
        && committed.takes(KeyedRow.sizeOf(id, row.row()))) {
      writer.clear();
      RowCodec.write(writer, row);
      committed.put(id, turn - 1, writer.buffer(), 0, writer.size());
    }
  }

  /** The same for the bytes of a record. */
  public void keep(EntryId id, byte[] record) {
    committed.put(id, turn - 1, record, 0, record.length);
  }

  /** The rows as they were before this turn, except where it has added them to the batch. */
  public RowCache committed() {
    return committed;
  }

  /** A row has been changed; it is at hand at least until the commit. */
  public void stage(EntryId id, StoredRow row) {
    stage(id, row, false);
  }

  /**
   * The same.
   *
   * @param isDeferred whether it stays out of the batch. The caller then stages it again before the
   *     commit, by itself or in a pack
   */
  public void stage(EntryId id, StoredRow row, boolean isDeferred) {
    stage(id, row, isDeferred, null);
  }

  /** Stages all rows of a key as one record. Only the head can be found here. */
  public void stage(Key key, PackRecord pack) {
    stage(key, pack.head(), false, pack);
  }

  private void stage(EntryId id, StoredRow row, boolean isDeferred, @Nullable PackRecord pack) {
    Staged changed = stagedOf(id);
    if (changed == null) {
      changed = new Staged(id, row);
      staged.add(changed);
      stagedById.put(id, changed);
      stagedHashes[wordOf(id.hash())] |= 1L << id.hash();
    } else {
      stagedBytes -= changed.sizeBytes();
      changed.row = row;
    }
    stagedTotal++;
    changed.pack = pack;
    long bytes = changed.sizeBytes();
    stagedBytes += bytes;
    changed.isDeferred = isDeferred;
    if (isDeferred) {
      return;
    }
    if (bytes <= LONG_BYTES && pack == null) {
      encode(changed);
    } else {
      isRowMissing = true;
      isRowOld |= changed.at >= 0;
    }
  }

  /**
   * Brings a row into the batch, and among the committed ones. Nobody sees it there before the
   * commit: staged rows come first.
   */
  private void encode(Staged changed) {
    byte[] place = StorageKey.bytesOf(changed.id);
    if (changed.row.isAbsent()) {
      if (changed.at < 0) {
        batch.delete(NodeStore.ROWS, place);
        changed.at = 0;
      }
      isRowOld |= changed.length > 0;
      if (changed.id instanceof ElementId element) {
        // They go by the million, and would push out all that is there.
        committed.forget(element);
      } else {
        committed.put(changed.id, turn, ABSENT, 0, ABSENT.length);
      }
      return;
    }
    writer.clear();
    writer.writeRaw(place);
    if (changed.pack != null) {
      writer.writeRaw(changed.pack.bytes());
    } else if (changed.row.isSplit()) {
      SplitRecords.writeHeader(writer, changed.row);
    } else {
      RowCodec.write(writer, changed.row);
    }
    int length = writer.size() - place.length;
    if (changed.at < 0) {
      changed.at = batch.put(NodeStore.ROWS, writer.buffer(), place.length, length);
      changed.length = length;
    } else if (changed.length == length) {
      // Counters change many times in a turn.
      batch.replaceAt(changed.at, writer.buffer(), place.length, length);
    } else {
      isRowOld = true;
    }
    if (changed.pack == null && committed.keepsAsObject(changed.id, changed.row)) {
      committed.putObject(changed.id, turn, changed.row);
    } else {
      committed.put(changed.id, turn, writer.buffer(), place.length, length);
    }
    if (writer.size() > USUAL_ROW_BYTES) {
      writer = new ByteWriter();
    }
  }

  /** A staged element has moved into its key's pack, and is no longer found here. */
  public void onPacked(EntryId element) {
    stagedById.remove(element);
  }

  /** Makes sure that the batch has each staged row once, and as it is now. */
  void completeBatch() {
    if (isRowOld) {
      batch.clear();
      for (Staged changed : staged) {
        changed.at = -1;
        changed.length = 0;
      }
    }
    if (isRowOld || isRowMissing) {
      for (Staged changed : staged) {
        if (changed.at < 0 && !changed.isDeferred) {
          encode(changed);
        }
      }
    }
    isRowOld = false;
    isRowMissing = false;
  }

  /** The rows changed since the last commit, in the order of their first changes. */
  List<Staged> staged() {
    return staged;
  }

  /** The number of the turn to which {@link #staged} belongs, from 1. */
  long turn() {
    return turn;
  }

  /** About how many bytes the staged rows take. */
  public long stagedBytes() {
    return stagedBytes;
  }

  /** How often a row has been staged since the start. */
  public long stagedTotal() {
    return stagedTotal;
  }

  /** Everything that was staged has been committed. */
  void onCommitted() {
    batch.clear();
    if (staged.size() > USUAL_ROWS) {
      stagedById = new HashMap<>();
    } else {
      stagedById.clear();
    }
    staged.clear();
    Arrays.fill(stagedHashes, 0);
    stagedBytes = 0;
    turn++;
  }

  /** How many committed rows are at hand. */
  int size() {
    return committed.size();
  }
}
