package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackChange;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.collection.PackSummary;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.replica.rows.ElementIndexes;
import io.cartwheel.cluster.replica.rows.PackedRecords;
import io.cartwheel.cluster.replica.rows.RowLookup;
import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads and replaces the packs of one shard as whole records. A key has a fingerprint only while
 * its record holds all its rows: none is staged by itself, or queued for the head. On the shard's
 * loop only.
 */
final class WholePacks {
  // Shared with the copies.
  final ElementPorts ports;
  final ResidentKeys keys;
  final RowLookup lookup;

  private final PackedRecords records;

  WholePacks(ElementPorts ports, ResidentKeys keys) {
    this.ports = ports;
    this.keys = keys;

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
    PackRecord record = keys.decoded.find(key);
    return record != null && holdsAllRows(key, record.fingerprint()) ? record : null;
  }

  boolean isCurrent(Key key, PackRecord record) {
    return Objects.equals(records.read(key, record::matches), true)
        && holdsAllRows(key, record.fingerprint());
  }

  /** As {@link ElementIndexes#tryStagePacked}. */
  boolean tryStage(List<Draft.Made> rows) {
    Key key = Key.of(rows.get(0).id());
    Pack found = keys.findPack(key);
    if (found == null) {
      return false;
    }
    Pack base = found.head().isAbsent() ? withPlainHead(rows) : found;
    PackChange change = PackChange.tryApply(key, base, rows, ports.packing());
    if (change == null) {
      OpenKey open = keys.openUncounted(key).open;
      open.layout.hold(PackRecord.of(found));
      open.unpack();
      return false;
    }
    PinnedKey held = keys.ifOpen(key);
    for (Draft.Made row : rows) {
      StoredRow before = row.id() instanceof Key ? base.head() : base.find(row.id().element());
      if (held != null && !before.equals(row.after())) {
        held.onStaged(row.id(), before, row.after());
      }
      if (row.after().isAbsent() && Element.isIn(before.row())) {
        keys.onDeparture(key);
      }
    }
    if (change.changesHead() || !change.requireElements().isEmpty()) {
      ports.rows().stager().stage(change);
      ports.rows().onIndexChanged();
    }
    return true;
  }

  /** The base of a key's first pack, which replaces whatever the key's own row holds. */
  private static Pack withPlainHead(List<Draft.Made> rows) {
    for (Draft.Made row : rows) {
      if (row.id() instanceof Key) {
        return new Pack(row.before(), List.of());
      }
    }
    return Pack.EMPTY;
  }

  /** As {@link ElementIndexes#accept}. */
  @Nullable PackChange accept(PackSwap swap) {
    Key key = swap.key();
    StorageMetrics metrics = ports.disk().metrics();
    Stored stored = records.read(key, Stored::of);
    long known = stored != null ? stored.fingerprint : records.evictedFingerprint(key);
    long own = holdsAllRows(key, known) ? known : PackRecord.UNKNOWN;
    PackSummary summary = swap.change().summary();
    boolean fits = ports.packing().admit(summary.rows(), summary.contentBytes());
    if (fits && own == PackRecord.UNKNOWN && keys.findPack(key) == null) {
      keys.openUncounted(key).repacker.onPackedAtPeer();
    }
    boolean differs = own == PackRecord.UNKNOWN ? keys.isUnpacked(key) : own != swap.base();
    if (differs || !fits) {
      metrics.differingPacks.inc();
      return null;
    }
    PackChange change = own == PackRecord.UNKNOWN ? null : forListeners(swap.change());
    if (change == null || !tryPrepare(change)) {
      metrics.uncheckedPacks.inc();
      return null;
    }
    // The mint of an evicted record is lost, which only makes this node begin a fresh actor.
    return change.withMints(stored == null ? null : stored.mint, null);
  }

  /** Decodes both records if a listener needs the elements; null if the old one is evicted then. */
  private @Nullable PackChange forListeners(PackChange change) {
    if (change.elements() != null || !ports.rows().stager().needsElements(change.key())) {
      return change;
    }
    PackRecord base = keys.decoded.find(change.key());
    return base == null ? null : change.withElements(base.pack());
  }

  /** As {@link ElementIndexes#tryPrepareFirst}. Elements that came before it have an index. */
  boolean tryPrepareFirst(PackChange change) {
    Key key = change.key();
    return ports.packing().admit(change.summary().rows(), change.summary().contentBytes())
        && !ports.indexes().mayHave(key)
        && !records.isStagedAsRow(key)
        && !keys.isChanged(key)
        && tryPrepare(change);
  }

  /** What a swap needs to know of the record that it replaces. */
  private record Stored(long fingerprint, StoredRow.@Nullable Mint mint) {
    static Stored of(byte[] bytes, int from, int length) {
      return new Stored(
          PackRecord.fingerprintOf(bytes, from, length),
          RowCodec.readMint(RowCodec.headOf(bytes, from, length)));
    }
  }

  /**
   * Closes the key for a change that was made outside the row store; false if its rows are in use.
   */
  boolean tryPrepare(PackChange change) {
    return !lookup.isAnyElementAwaited(change.key())
        && ports.rows().stager().isWithinVectorLimit(change)
        && keys.tryClose(change.key());
  }
}
