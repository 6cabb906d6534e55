package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.RowChange;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.cache.RecordCache;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.WriteBatch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  final KeyLayout layout;
  private final Owner owner;
  private final IndexRoot root;

  /** Null until it has been read. */
  private @Nullable ElementIndex index;

  /** Set while the index is not to be used yet. */
  private @Nullable JournalReplay replay;

  private Map<EntryId, Change> changes = new LinkedHashMap<>();

  /** What heads have said that the index has not followed yet. */
  private ElementContext news = ElementContext.NONE;

  private @Nullable Consumer<EntryId> listener;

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

    this.ports = ports;
    this.key = key;
    this.owner = owner;
    this.pages = new PageFile(ports, key, journals, this::onFetched, this::onChanged);
    this.layout = new KeyLayout(ports, key);
    this.fetched = new FetchedRows(ports, layout, this::onFetched);
    this.root = new IndexRoot(key, pages, roots);
  }

  /** Takes the root of the index from the cache, if it is there. Once, before any other use. */
  void start() {
    ByteReader cached = root.findCached();
    if (cached != null) {
      onRead(cached);
    }
  }

  /** Tells one listener of each row that is staged; null for none. */
  void listen(@Nullable Consumer<EntryId> next) {
    listener = next;
  }

  /** As {@link KeyLayout#take}. */
  boolean take(EntryId id, StoredRow row, boolean isString) {
    boolean isTaken = layout.take(id, row, isString);
    if (isTaken) {
      onChanged();
    }
    return isTaken;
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
      root.onStagedHead(!after.isAbsent());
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

  boolean isChanged() {
    return isChanged;
  }

  /** Reads the pack, or else the root of the index, or begins to; it stages nothing. */
  void load() {
    if (index != null) {
      return;
    }
    layout.lookUp(this::onPack, this::onRecordFetched);
    if (layout.hasNoPack()) {
      pages.fetch(0, this::onRootFetched);
    }
  }

  private void onRecordFetched() {
    load();
    onFetched();
  }

  private void onPack(Pack pack) {
    root.onStoredHead(true);
    index = ElementIndex.of(pack, ports.packing().elements(), pages);
  }

  private void onRootFetched(byte @Nullable [] stored) {
    byte[] bytes = stored == null ? IndexRoot.NONE : stored;
    onRead(new ByteReader(bytes));
    // Scripts open strings again and again. A new key is about to be packed, and needs no entry.
    StoredRow own = stored == null ? ports.rows().latestVersions(key) : null;
    if (stored != null || (own != null && !own.isAbsent() && own.row().elements().isEmpty())) {
      root.cache(bytes);
    }
  }

  /** Has the index follow the rows; returns false if it waits for the disk. */
  boolean catchUp() {
    load();
    ElementIndex known = index;
    if (known == null || replay != null) {
      return false;
    }
    if (!news.isEmpty()) {
      known.onHead(news);
      news = ElementContext.NONE;
    }
    followChanges(known);
    if (!known.isSwept() && changes.isEmpty() && layout.mayStayPacked()) {
      sweepPack(known);
      followChanges(known);
    }
    return changes.isEmpty();
  }

  /** All rows of a pack are in memory, so those below the floor go in the commit that raises it. */
  private void sweepPack(ElementIndex known) {
    ElementContext context = known.context();
    boolean hasSiftedAll = true;
    for (Pack.Entry entry : layout.current().entries()) {
      ElementId id = ElementId.of(key, entry.name());
      if (ports.rows().isAwaited(id)) {
        hasSiftedAll &= entry.row().row().siftedBy(context).equals(entry.row().row());
      } else {
        sift(id, entry.row(), context);
      }
    }
    if (hasSiftedAll) {
      known.onSifted();
      known.onSwept(context.floor(), 0);
    }
  }

  private void followChanges(ElementIndex known) {
    if (!changes.isEmpty()) {
      isCatchingUp = true;
      List<Change> all = List.copyOf(changes.values());
      changes = new LinkedHashMap<>();
      for (int from = 0; from < all.size(); from += RowChange.TOGETHER) {
        follow(known, all.subList(from, Math.min(all.size(), from + RowChange.TOGETHER)));
      }
      isCatchingUp = false;
    }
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
    return replay != null || layout.isFetching() || pages.isFetching() || fetched.isFetching();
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
        + layout.sizeBytes()
        + pages.sizeBytes()
        + (index == null ? 0 : index.tree().rootBytes());
  }

  private void onRead(ByteReader in) {
    layout.onRoot(in.remaining() > 0);
    if (in.remaining() == 0) {
      index = ElementIndex.of(Pack.EMPTY, ports.packing().elements(), pages);
      return;
    }
    IndexRoot.Contents stored = root.read(in);
    index = stored.index();
    PageJournal.Range journal = stored.journal();
    if (journal != null) {
      pages.beginJournal();
      replay = new JournalReplay(ports, pages, index.tree(), journal, this::onReplayed);
      replay.start();
    }
  }

  private void onReplayed() {
    replay = null;
    onFetched();
  }

  /** Whether the index has no page but its root, no journal, and no abandoned pages. */
  boolean isRootAlone(ElementIndex known) {
    return known.tree().isOnePage() && !pages.hasJournal() && known.abandonedPages() == 0;
  }

  /** As {@link KeyLayout#repack}. */
  void repack(Pack all) {
    index().keepInOnePage(ports.packing().elements());
    layout.repack(all);
    onChanged();
  }

  /** Only after it has caught up. */
  void addChangesTo(WriteBatch batch) {
    ElementIndex known = index();
    PageJournal.Range journal = pages.addChangesTo(batch);
    if (layout.write(isRootAlone(known), known.context().floor())) {
      root.drop(batch, layout.isRepacking());
    } else {
      known.keepInOnePage(0);
      root.write(batch, known, journal);
    }
  }

  void onCommitted() {
    pages.onCommitted();
    layout.onCommitted();
    root.onCommitted(Objects.requireNonNull(index));
    isChanged = false;
    onMaybeIdle();
  }
}
