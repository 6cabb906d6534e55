package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackChange;
import io.cartwheel.cluster.message.KeyedPack;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.replica.rows.disk.UnpackingIterator;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The first rows of a range as one walk has found them, without their values, and which of them
 * have changed since. So a page of rows can be merged or dropped without a read for each: only
 * collections and changed rows are read again.
 *
 * <p>It listens to the shard's writes until it is {@linkplain #close closed}. On the shard's loop
 * only.
 */
public final class WatchedRange {
  /** After so many changes, every row is read again. */
  private static final int MAX_CHANGED = 1 << 15;

  /**
   * A row that the walk has found.
   *
   * @param fingerprint as {@link FetchPage#held}
   */
  public record Listed(EntryId id, StoredRow versions, long fingerprint) {}

  /** What the I/O thread hands to the loop. */
  record Listing(List<Listed> rows, StorageKey until) {}

  private final RowStore rows;
  private final StorageKey from;
  private final RowListener listener = (id, before, after) -> onChanged(id);
  private final Map<EntryId, StoredRow> found = new HashMap<>();

  /** The keys of which the walk does not tell enough. */
  private final Set<Key> doubtful = new HashSet<>();

  private Listing listing;
  private boolean doubtsAll;

  WatchedRange(RowStore rows, StorageKey from, StorageKey to) {
    this.rows = rows;
    this.from = from;
    this.listing = new Listing(List.of(), to);
  }

  /** To be called right before the snapshot is taken. */
  void watch() {
    rows.listen(listener);
  }

  /** On an I/O thread. */
  static Listing list(
      UnpackingIterator range, StorageKey to, int maxBytes, Predicate<EntryId> counts) {
    List<Listed> listed = new ArrayList<>();
    ByteWriter scratch = new ByteWriter();
    long heldBytes = 0;
    long walkableBytes = (long) StreamPage.WALKED_PER_PAGE * maxBytes;
    while (range.next()) {
      byte[] key = range.key();
      if (heldBytes >= maxBytes || walkableBytes <= 0) {
        return new Listing(listed, new StorageKey(key));
      }
      walkableBytes -= key.length + range.value().length;
      EntryId id = RecordDecoder.entryAt(key);
      if (counts.test(id)) {
        StoredRow versions = range.row().versionsOnly();
        long fingerprint =
            range.isAtPack()
                ? StreamPage.packFingerprint(id, range)
                : StreamPage.fingerprint(id, versions.row(), scratch);
        listed.add(new Listed(id, versions, fingerprint));
        heldBytes += Math.max(StreamPage.LEAST_ROW_BYTES, key.length);
      }
    }
    return new Listing(listed, to);
  }

  void onListed(Listing walked) {
    listing = walked;
    for (Listed row : walked.rows) {
      Row versions = row.versions.row();
      // Listeners need the values of siblings, and a head's record may be a pack.
      if (row.id instanceof Key && versions.count() == 1 && versions.elements().isEmpty()) {
        found.put(row.id, row.versions);
      } else {
        doubtful.add(Key.of(row.id));
      }
    }
  }

  private void onChanged(EntryId id) {
    if (!doubtsAll && includes(id)) {
      doubtful.add(Key.of(id));
      doubtsAll = doubtful.size() > MAX_CHANGED;
    }
  }

  /** The rows that count, in storage order. */
  public List<Listed> rows() {
    return listing.rows;
  }

  /** Where the walk has ended, exclusive. */
  public StorageKey until() {
    return listing.until;
  }

  /** Whether the walk has passed the entry's place. */
  public boolean includes(EntryId id) {
    return !from.isAfter(id) && listing.until.isAfter(id);
  }

  /** The present row, without its value, of an entry that counts; null if it has to be read. */
  private @Nullable StoredRow ifKnown(EntryId id) {
    boolean isKnown =
        !doubtsAll
            && id instanceof Key key
            && !doubtful.contains(key)
            && !rows.lookup().isAwaited(id);
    return isKnown ? found.getOrDefault(id, StoredRow.ABSENT) : null;
  }

  /**
   * Merges a peer's rows into ours.
   *
   * @param theirs whole rows of entries that count and are {@linkplain #includes included}
   * @param packs of such keys, none of which has a row in {@code theirs}
   * @param stored called once all are as durable as asked
   */
  public void merge(
      List<KeyedRow> theirs, List<KeyedPack> packs, Durability durability, Runnable stored) {
    List<KeyedRow> rest = new ArrayList<>();
    for (KeyedRow row : theirs) {
      StoredRow ours = row.row().elements().isEmpty() ? ifKnown(row.entry()) : null;
      if (ours != null && ours.isAbsent()) {
        rows.stage(row.entry(), ours, ours.merge(row.row()));
      } else {
        rest.add(row);
      }
    }
    for (KeyedPack pack : packs) {
      if (!tryStageWhole(pack)) {
        rest.addAll(pack.rows());
      }
    }
    update(
        rest.stream().map(KeyedRow::entry).toList(),
        (i, ours) -> ours.merge(rest.get(i).row()),
        durability,
        stored);
  }

  /** Stages the peer's record as it is, if a merge into no rows at all would give the same. */
  private boolean tryStageWhole(KeyedPack theirs) {
    StoredRow ours = ifKnown(theirs.key());
    Pack pack = theirs.record().pack();
    return ours != null
        && ours.isAbsent()
        && pack.isSifted()
        && pack.entries().stream().allMatch(entry -> entry.row().mint() == null)
        && rows.stager()
            .tryStageFirst(PackChange.between(theirs.key(), Pack.EMPTY, theirs.record()));
  }

  /**
   * Removes rows from this node, without leaving tombstones.
   *
   * @param mayGo asked in the step that would remove the row
   */
  public void drop(List<Listed> some, Predicate<EntryId> mayGo, Runnable stored) {
    List<EntryId> rest = new ArrayList<>();
    for (Listed row : some) {
      StoredRow ours = ifKnown(row.id);
      if (ours == null) {
        rest.add(row.id);
      } else if (mayGo.test(row.id)) {
        rows.stage(row.id, ours, StoredRow.ABSENT);
      }
    }
    update(
        rest,
        (i, ours) -> mayGo.test(rest.get(i)) ? StoredRow.ABSENT : ours,
        Durability.BUFFERED,
        stored);
  }

  private void update(
      List<EntryId> ids,
      BiFunction<Integer, StoredRow, StoredRow> step,
      Durability durability,
      Runnable stored) {
    rows.then(durability, ids.isEmpty() ? stored : () -> {});
    if (!ids.isEmpty()) {
      rows.update(
          ids,
          ours ->
              IntStream.range(0, ours.size()).mapToObj(i -> step.apply(i, ours.get(i))).toList(),
          durability,
          stored);
    }
  }

  /** Stops listening; not from within a listener. */
  public void close() {
    doubtsAll = true;
    rows.stopListening(listener);
  }
}
