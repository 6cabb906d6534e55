package io.cartwheel.cluster.replica.elements;

import static io.cartwheel.cluster.message.BulkReadMessages.MAX_CONTENT_BYTES;

import io.cartwheel.cluster.collection.KeyDigest;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.BulkReadMessages.Answer;
import io.cartwheel.cluster.message.BulkReadMessages.Status;
import io.cartwheel.cluster.message.BulkReadMessages.Wanted;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.SmallKeys;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Serves bulk reads from the row cache. The digest of a pack is its fingerprint, and that of a row
 * covers its versions. The cache keeps both after it has evicted the content, so only the owner
 * that sends the content needs its disk.
 */
@NullMarked
record CachedSmallKeys(
    ElementPorts ports,
    KeyStates states,
    ResidentKeys keys,
    WholePacks packs,
    RemovalCounts removals)
    implements SmallKeys {

  private enum Form {
    /** Only the key's own row counts. */
    ROW,
    PACKED,
    UNPACKED,
    /** The key is being read or changed. */
    UNKNOWN
  }

  @Override
  public @Nullable Answer find(Wanted wanted, int index, @Nullable StoredRow loaded) {
    if (!ports.rows().isCommitted(wanted.key())) {
      return null;
    }
    return switch (formOf(wanted)) {
      case ROW -> findRow(wanted, index, loaded);
      case PACKED -> findPack(wanted, index);
      case UNPACKED -> Answer.refusal(index, Status.TOO_LARGE);
      case UNKNOWN -> null;
    };
  }

  private Form formOf(Wanted wanted) {
    if (!wanted.withElements()) {
      return Form.ROW;
    }
    Key key = wanted.key();
    long fingerprint = packs.fingerprint(key);
    if (fingerprint != PackRecord.UNKNOWN) {
      return PackRecord.isOfPack(fingerprint) ? Form.PACKED : Form.ROW;
    }
    Pack pack = keys.findPack(key);
    if (pack == null) {
      return keys.isUnpacked(key) ? Form.UNPACKED : Form.UNKNOWN;
    }
    boolean hasNoElements = pack.head().isAbsent() && pack.entries().isEmpty();
    return hasNoElements && !keys.isChanged(key) ? Form.ROW : Form.UNKNOWN;
  }

  private @Nullable Answer findRow(Wanted wanted, int index, @Nullable StoredRow loaded) {
    Key key = wanted.key();
    StoredRow stored =
        loaded == null && wanted.wantsContent() ? packs.lookup.ifResident(key) : loaded;
    boolean isResident = stored != null;
    stored = isResident ? stored : packs.lookup.latestVersions(key);
    if (stored == null) {
      return null;
    }
    Row row = stored.row();
    if (sizeOf(row) > MAX_CONTENT_BYTES || (wanted.withElements() && !row.elements().isEmpty())) {
      return Answer.refusal(index, Status.TOO_LARGE);
    }
    long digest = KeyDigest.of(row, 0);
    long removed = row.count() == 0 ? removals.of(key) : 0;
    if (!wanted.wantsContent()) {
      return Answer.ofDigest(index, digest, removed);
    }
    return isResident ? Answer.ofRow(index, digest, removed, row) : null;
  }

  /** The versions tell the lengths, so a long value is not read from the disk in vain. */
  private static long sizeOf(Row row) {
    long bytes = 0;
    for (int i = 0; i < row.count(); i++) {
      bytes += row.sibling(i).storedBytes();
    }
    return Math.max(bytes, row.sizeBytes());
  }

  private @Nullable Answer findPack(Wanted wanted, int index) {
    long fingerprint = packs.fingerprint(wanted.key());
    if (!wanted.wantsContent()) {
      return Answer.ofDigest(index, fingerprint, 0);
    }
    Answer cached =
        packs
            .lookup
            .records()
            .read(
                wanted.key(),
                (bytes, from, length) ->
                    length > MAX_CONTENT_BYTES
                        ? Answer.refusal(index, Status.TOO_LARGE)
                        : Answer.ofPack(
                            index, fingerprint, Arrays.copyOfRange(bytes, from, from + length)));
    // A pack is answered from the cache, so it is no use to load one that a tiny cache would drop.
    return cached != null || packs.lookup.cache().takes(ports.packing().bytes())
        ? cached
        : Answer.refusal(index, Status.TOO_LARGE);
  }

  @Override
  public void load(Wanted wanted, Consumer<@Nullable StoredRow> onLoaded, Runnable onRefused) {
    Key key = wanted.key();
    // A row counts as awaited until the callback of its read has returned.
    Runnable later =
        () -> ports.loop().atTurnEnd(EventLoop.Phase.STAMP, () -> onLoaded.accept(null));
    if (!ports.rows().isCommitted(key)) {
      ports.rows().whenCommitted(key, () -> onLoaded.accept(null));
      return;
    }
    if (packs.lookup.isBusyReading()) {
      onRefused.run();
      return;
    }
    switch (formOf(wanted)) {
      case ROW -> {
        if (!ports.rows().tryRead(key, onLoaded)) {
          onRefused.run();
        }
      }
      case PACKED -> {
        if (packs.lookup.reloadPack(key, later)) {
          onLoaded.accept(null);
        }
      }
      case UNPACKED, UNKNOWN -> states.read(key, (head, state) -> later.run(), onRefused);
    }
  }
}
