package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.RowChange;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.cache.RecordCache;
import io.cartwheel.cluster.replica.rows.disk.Orphans;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.WriteBatch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A key whose index is in memory, as far as it is needed. Changes of its rows are noted as they are
 * staged, and the index {@linkplain #catchUp catches up} before anybody reads it, and before the
 * commit. On the shard's loop only.
 */
final class OpenKey {
  /** About what the objects for an open key cost. */
  private static final int OVERHEAD_BYTES = 1_200;

  private static final byte[] NO_ROOT = {};

  /** The bits of a root's first byte. */
  private static final int HAS_HEAD = 1;

  private static final int HAS_JOURNAL = 2;

  /** Who is told what becomes of it. */
  interface Owner {
    /** The next commit must write it, or can go on now. */
    void onChanged();

    /** Nobody holds it now. */
    void onIdle();
  }

  /** A row that the index has not followed yet. */
  private record Change(EntryId id, Row indexed, StoredRow now) {}

  final Key key;
  final ElementPorts ports;
  final PageFile pages;
  final FetchedRows fetched;
  private final Owner owner;
  private final RecordCache roots;

  /** Null until it has been read. */
  private @Nullable ElementIndex index;

  /** Set while the index is not to be used yet. */
  private @Nullable JournalReplay replay;

  /** Whether the key's own row is stored: for so long the floor is kept, even without elements. */
  private boolean hasHead;

  /** Whether it is stored as one of the {@link Orphans}. */
  private boolean isMarked;

  private Map<EntryId, Change> changes = new LinkedHashMap<>();

  /** What heads have said that the index has not followed yet. */
  private ElementContext news = ElementContext.NONE;

  private @Nullable Consumer<EntryId> listener;
  private boolean isHeadKnown;
  private boolean isChanged;
  private boolean isSifting;
  private boolean isCatchingUp;
  private List<Runnable> waiting = new ArrayList<>();
  private int holds;
  private int users;

  /** Whether one of those who hold it has had to wait. */
  private boolean isRetried;

  OpenKey(
      ElementPorts ports, Key key, RecordCache roots, PageJournal.Budget journals, Owner owner) {
    this.roots = roots;
    this.ports = ports;
    this.key = key;
    this.owner = owner;
    this.pages = new PageFile(ports, key, journals, this::onFetched, this::onChanged);
    this.fetched = new FetchedRows(ports, this::onFetched);
    ByteReader cached = roots.get(key, ByteReader::new);
    if (cached != null) {
      onRead(cached);
    }
  }

  /** Tells one listener of each row that is staged; null for none. */
  void listen(@Nullable Consumer<EntryId> next) {
    listener = next;
  }

  /** A row of the key has been staged. */
  void onStaged(EntryId id, Row before, StoredRow after) {
    fetched.onStaged(id, after);
    if (listener != null) {
      listener.accept(id);
    }
    if (isCatchingUp) {
      return;
    }
    if (!(id instanceof Key)) {
      changes.merge(
          id,
          new Change(id, before, after),
          (first, last) -> new Change(id, first.indexed, last.now));
      onChanged();
    } else if (!before.elements().equals(after.row().elements())) {
      news = news.join(after.row().elements());
      hasHead = !after.isAbsent();
      isHeadKnown = true;
      onChanged();
    }
  }

  /** The next commit must write it. */
  void onChanged() {
    if (!isChanged) {
      isChanged = true;
      owner.onChanged();
    }
  }

  /** Has the index follow the rows; returns false if it waits for the disk. */
  boolean catchUp() {
    if (index == null) {
      pages.fetch(
          0,
          stored -> {
            byte[] root = stored == null ? NO_ROOT : stored;
            onRead(new ByteReader(root));
            roots.put(key, 0, root, 0, root.length);
          });
    }
    ElementIndex known = index;
    if (known == null || replay != null) {
      return false;
    }
    if (!news.isEmpty()) {
      known.onHead(news);
      news = ElementContext.NONE;
    }
    if (!changes.isEmpty()) {
      isCatchingUp = true;
      List<Change> all = List.copyOf(changes.values());
      changes = new LinkedHashMap<>();
      for (int from = 0; from < all.size(); from += RowChange.TOGETHER) {
        follow(known, all.subList(from, Math.min(all.size(), from + RowChange.TOGETHER)));
      }
      isCatchingUp = false;
    }
    return changes.isEmpty();
  }

  private void follow(ElementIndex known, List<Change> some) {
    ElementContext context = known.context();
    List<RowChange> rows = new ArrayList<>(some.size());
    for (Change change : some) {
      rows.add(
          new RowChange(change.id.element(), change.indexed, change.now.row().siftedBy(context)));
    }
    boolean hasFollowed = known.tryFollow(rows);
    for (Change change : some) {
      if (hasFollowed) {
        sift(change.id, change.now, context);
      } else {
        changes.put(change.id, change);
      }
    }
  }

  /** Removes from an element's present row what is below a floor. */
  // Identity is meant: siftedBy returns the row itself if all stays.
  @SuppressWarnings("ReferenceEquality")
  void sift(EntryId id, StoredRow stored, ElementContext by) {
    Row rest = stored.row().siftedBy(by);
    if (rest != stored.row()) {
      isSifting = true;
      ports.rows().stage(id, stored, rest.isEmpty() ? StoredRow.ABSENT : new StoredRow(rest, null));
      isSifting = false;
    }
  }

  /** Whether what is being staged is only the work of {@link #sift}. */
  boolean isSifting() {
    return isSifting;
  }

  /**
   * The index, which has caught up; it may have doubtful items.
   *
   * @throws CacheMiss if it waits for the disk
   */
  ElementIndex index() {
    if (!catchUp() || index == null) {
      throw new CacheMiss();
    }
    return index;
  }

  /** As {@link RowStore.ElementIndexes#lack}: where all rows live, the index has them all. */
  boolean lacks(byte[] element) {
    return index != null
        && replay == null
        && !isCatchingUp
        && index.dead() == 0
        && index.tree().lacks(element, pages::peek);
  }

  /** Reads the index, as often as it takes, and hands on what was found; at once if that can be. */
  <T> void read(Function<ElementIndex, T> reader, Consumer<T> then) {
    hold();
    T found;
    try {
      found = reader.apply(index());
    } catch (CacheMiss missing) {
      whenResident(
          () -> {
            read(reader, then);
            release();
          });
      return;
    }
    then.accept(found);
    release();
  }

  /** As {@link LocalElements.Held#whenResident}; the caller holds the key. */
  void whenResident(Runnable task) {
    isRetried = true;
    if (isFetching()) {
      waiting.add(task);
    } else {
      ports.loop().execute(task);
    }
  }

  private boolean isFetching() {
    return replay != null || pages.isFetching() || fetched.isFetching();
  }

  private void onFetched() {
    if (replay != null) {
      if (!pages.isFetching()) {
        replay.goOn();
      }
      return;
    }
    if (isChanged && !pages.isFetching()) {
      owner.onChanged();
    }
    if (!isFetching()) {
      List<Runnable> due = waiting;
      waiting = new ArrayList<>();
      due.forEach(Runnable::run);
      onMaybeIdle();
    }
  }

  /** The key stays open, and the rows that are fetched stay at hand, until {@link #release}. */
  void hold() {
    holds++;
  }

  void release() {
    holds--;
    onMaybeIdle();
  }

  /** The key stays open until {@link #leave}. */
  void use() {
    users++;
  }

  void leave() {
    users--;
    onMaybeIdle();
  }

  /** A busy key is always held; but its pages are needed only by who makes another attempt. */
  boolean mayForgetPages() {
    return !isRetried && !isCatchingUp && changes.isEmpty() && !isFetching();
  }

  boolean mayClose() {
    return holds == 0 && users == 0 && !isChanged && !pages.hasJournal() && mayForgetPages();
  }

  private void onMaybeIdle() {
    if (holds == 0) {
      fetched.forget();
      isRetried = false;
      owner.onIdle();
    }
  }

  long sizeBytes() {
    return OVERHEAD_BYTES
        + 2L * key.bytes().length
        + pages.sizeBytes()
        + (index == null ? 0 : index.tree().rootBytes());
  }

  private void onRead(ByteReader in) {
    if (in.remaining() == 0) {
      index = new ElementIndex(new CountedTree(pages));
      return;
    }
    int flags = in.readVarint(HAS_HEAD | HAS_JOURNAL);
    boolean hadHead = (flags & HAS_HEAD) != 0;
    hasHead = isHeadKnown ? hasHead : hadHead;
    index = ElementIndex.read(in, pages);
    isMarked = isOrphan(hadHead, index);
    if ((flags & HAS_JOURNAL) != 0) {
      pages.beginJournal();
      replay =
          new JournalReplay(
              ports, pages, index.tree(), PageJournal.Range.read(in), this::onReplayed);
      replay.start();
    }
  }

  private void onReplayed() {
    replay = null;
    onFetched();
  }

  private static boolean isOrphan(boolean hasHead, ElementIndex index) {
    return !hasHead && index.isVacant() && index.abandonedPages() > 0;
  }

  /** Only after it has caught up. */
  void addChangesTo(WriteBatch batch) {
    ElementIndex known = index();
    PageJournal.Range journal = pages.addChangesTo(batch);
    if (isMarked != isOrphan(hasHead, known)) {
      Orphans.mark(batch, key, !isMarked);
    }

    byte[] root = NO_ROOT;
    if (hasHead || !known.isVacant() || known.abandonedPages() > 0 || journal != null) {
      ByteWriter out =
          new ByteWriter(known.tree().rootBytes() + Byte.MAX_VALUE)
              .writeVarint((hasHead ? HAS_HEAD : 0) | (journal == null ? 0 : HAS_JOURNAL));
      known.write(out);
      if (journal != null) {
        journal.write(out);
      }
      root = out.toByteArray();
    }
    pages.write(batch, 0, root.length == 0 ? null : root);
    roots.put(key, 0, root, 0, root.length);
  }

  void onCommitted() {
    pages.onCommitted();

    isMarked = index != null && isOrphan(hasHead, index);
    isChanged = false;
    onMaybeIdle();
  }
}
