package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.replica.rows.PackedRecords;
import io.cartwheel.cluster.replica.rows.RowLookup;
import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Serves the packs of one shard as whole records, without opening their keys. A key has a
 * fingerprint only while its record holds all its rows: none is staged by itself, or queued for the
 * head. On the shard's loop only.
 */
final class WholePacks {
  // Shared with the copies.
  final ElementPorts ports;
  final ResidentKeys keys;
  final RowLookup lookup;

  private final ElementUpkeep upkeep;
  private final PackedRecords records;

  WholePacks(ElementPorts ports, ResidentKeys keys, ElementUpkeep upkeep) {
    this.ports = ports;
    this.keys = keys;
    this.upkeep = upkeep;
    this.lookup = ports.rows().lookup();
    this.records = lookup.records();
  }

  /** As {@link LocalElements#fingerprint}. */
  long fingerprint(Key key) {
    long fingerprint = records.fingerprint(key);
    return holdsAllRows(key, fingerprint) ? fingerprint : PackRecord.UNKNOWN;
  }

  /**
   * Elements can arrive before their head, so only a pack shows by itself that there are no more.
   */
  private boolean holdsAllRows(Key key, long fingerprint) {
    return fingerprint != PackRecord.UNKNOWN
        && (PackRecord.isOfPack(fingerprint) || !ports.indexes().mayHave(key))
        && !lookup.isAwaited(key)
        && !records.isStagedAsRow(key)
        && !keys.isChanged(key);
  }

  /** The key's current record; null if that is not in memory, or has no fingerprint. */
  @Nullable PackRecord find(Key key) {
    PackRecord record =
        records.read(key, (bytes, from, length) -> keys.decoded.get(key, bytes, from, length));
    return record != null && holdsAllRows(key, record.fingerprint()) ? record : null;
  }

  boolean isCurrent(Key key, PackRecord record) {
    return Objects.equals(records.read(key, record::matches), true)
        && holdsAllRows(key, record.fingerprint());
  }

  /** As {@link ElementIndexes#tryTake}. */
  boolean tryTake(PackSwap swap) {
    Key key = swap.key();
    StorageMetrics metrics = ports.disk().metrics();
    Stored stored = records.read(key, Stored::of);
    long known = stored != null ? stored.fingerprint : records.evictedFingerprint(key);
    long own = holdsAllRows(key, known) ? known : PackRecord.UNKNOWN;
    boolean fits = ports.packing().admit(swap.next().pack());
    if (fits && own == PackRecord.UNKNOWN && keys.closedOrOpen(key) == null) {
      keys.openUncounted(key).repacker.onPackedAtPeer();
    }
    boolean differs = own == PackRecord.UNKNOWN ? keys.isUnpacked(key) : own != swap.base();
    if (differs || !fits) {
      metrics.differingPacks.inc();
      return false;
    }
    // The mint of an evicted record is lost, which only makes this node begin a fresh actor.
    boolean isTaken =
        own != PackRecord.UNKNOWN && trySwap(swap.withMint(stored == null ? null : stored.mint));
    (isTaken ? metrics.swappedPacks : metrics.uncheckedPacks).inc();
    return isTaken;
  }

  /** What a swap needs to know of the record that it replaces. */
  private record Stored(long fingerprint, StoredRow.@Nullable Mint mint) {
    static Stored of(byte[] bytes, int from, int length) {
      return new Stored(
          PackRecord.fingerprintOf(bytes, from, length),
          RowCodec.readMint(RowCodec.headOf(bytes, from, length)));
    }
  }

  /** Stages a swap whose base is the key's current record, unless the key's rows are in use. */
  boolean trySwap(PackSwap swap) {
    if (!keys.tryClose(swap.key()) || !ports.rows().trySwap(swap)) {
      return false;
    }
    upkeep.onSwapped(swap.key(), swap.next().pack());
    return true;
  }
}
