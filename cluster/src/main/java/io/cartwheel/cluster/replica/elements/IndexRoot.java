package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.replica.rows.StoredIndexes;
import io.cartwheel.cluster.replica.rows.cache.RecordCache;
import io.cartwheel.cluster.replica.rows.disk.Orphans;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.storage.WriteBatch;
import org.jspecify.annotations.Nullable;

/**
 * The record that an unpacked key stores as page 0: all of its index that is not in other pages. On
 * the shard's loop only.
 */
final class IndexRoot {

  /** The bits of a root's first byte. */
  private static final int HAS_HEAD = 1;

  private static final int HAS_JOURNAL = 2;

  /**
   * What a root holds.
   *
   * @param journal the records to be replayed before the index is used; null for none
   */
  record Contents(ElementIndex index, PageJournal.@Nullable Range journal) {}

  private final Key key;
  private final PageFile pages;
  private final RecordCache cache;
  private final StoredIndexes stored;

  /** Whether the key's own row is stored: for so long the floor is kept, even without elements. */
  private boolean hasHead;

  /** Whether a head has been staged, which overrides what a root or a pack says. */
  private boolean isHeadKnown;

  /** Whether it is stored as one of the {@link Orphans}. */
  private boolean isMarked;

  IndexRoot(Key key, PageFile pages, RecordCache cache, StoredIndexes stored) {
    this.key = key;
    this.pages = pages;
    this.cache = cache;
    this.stored = stored;
  }

  /** Null if it is not cached; valid until the cache changes. */
  @Nullable ByteReader findCached() {
    return cache.get(key, ByteReader::new);
  }

  void cache(byte[] root) {
    cache.put(key, 0, root, 0, root.length);
  }

  /** Parses a stored root. */
  Contents read(ByteReader in) {
    int flags = in.readVarint(HAS_HEAD | HAS_JOURNAL);
    boolean hadHead = (flags & HAS_HEAD) != 0;
    onStoredHead(hadHead);
    ElementIndex index = ElementIndex.read(in, pages);
    isMarked = isOrphan(hadHead, index);
    return new Contents(index, (flags & HAS_JOURNAL) == 0 ? null : PageJournal.Range.read(in));
  }

  void onStoredHead(boolean isPresent) {
    hasHead = isHeadKnown ? hasHead : isPresent;
  }

  void onStagedHead(boolean isPresent) {
    hasHead = isPresent;
    isHeadKnown = true;
  }

  private static boolean isOrphan(boolean hasHead, ElementIndex index) {
    return !hasHead && index.isVacant() && index.abandonedPages() > 0;
  }

  /** Adds the root to the commit, or deletes it if nothing is left of the key. */
  void write(WriteBatch batch, ElementIndex index, PageJournal.@Nullable Range journal) {
    if (isMarked != isOrphan(hasHead, index)) {
      Orphans.mark(batch, key, !isMarked);
    }
    if (hasHead || !index.isVacant() || index.abandonedPages() > 0 || journal != null) {
      byte[] root = encode(hasHead, index, journal);
      pages.write(batch, 0, root);
      stored.onWritten(key);
      cache(root);
    } else {
      delete(batch);
    }
  }

  static byte[] encode(boolean hasHead, ElementIndex index, PageJournal.@Nullable Range journal) {
    ByteWriter out =
        new ByteWriter(index.tree().rootBytes() + Byte.MAX_VALUE)
            .writeVarint((hasHead ? HAS_HEAD : 0) | (journal == null ? 0 : HAS_JOURNAL));
    index.write(out);
    if (journal != null) {
      journal.write(out);
    }
    return out.toByteArray();
  }

  /** Adds the deletion of the root to the commit. */
  void delete(WriteBatch batch) {
    pages.write(batch, 0, null);
    stored.onDeleted();
    cache.remove(key);
  }

  void onCommitted(ElementIndex index) {
    isMarked = isOrphan(hasHead, index);
  }
}
