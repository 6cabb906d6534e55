package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackChange;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.collection.RowChange;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.replica.rows.ElementIndexes;
import io.cartwheel.cluster.replica.rows.cache.RecordCache;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.ElementSieve;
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
 * commit. A pack is only read from here: it brings its own index, and {@code WholePacks} replaces
 * both. On the shard's loop only.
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

  /** What the open keys of a shard share. */
  record Caches(RecordCache roots, DecodedPacks decoded, PageJournal.Budget journals) {}

  /** A row that the index has not followed yet. */
  private record Change(EntryId id, Row indexed, StoredRow now) {}

  final Key key;
  final ElementPorts ports;
  final PageFile pages;
  final FetchedRows fetched;
  final KeyLayout layout;
  private final Owner owner;
  private final IndexRoot root;
  private final DecodedPacks decoded;

  /** Null while the key is packed, and until it has been read. */
  private @Nullable ElementIndex index;

  /** Set while the index is not to be used yet. */
  private @Nullable JournalReplay replay;

  private Map<EntryId, Change> changes = Map.of();

  /** What heads have said that the index has not followed yet. */
  private ElementContext news = ElementContext.NONE;

  private @Nullable Consumer<EntryId> listener;

  private boolean isChanged;

  /** Whether this turn has packed the key, whose stored root must go. */
  private boolean isRepacked;

  private boolean isSifting;

  private boolean isCatchingUp;
  private List<Runnable> waiting = new ArrayList<>();
  private int holds;
  private int users;

  /** Whether one of those who hold it has had to wait. */
  private boolean isRetried;

  OpenKey(ElementPorts ports, Key key, Caches caches, Owner owner) {

    this.ports = ports;
    this.key = key;
    this.decoded = caches.decoded;
    this.owner = owner;
    this.pages = new PageFile(ports, key, caches.journals, this::onFetched, this::onChanged);
    this.layout = new KeyLayout(ports, key);
    this.fetched = new FetchedRows(ports, layout, this::onFetched);
    this.root = new IndexRoot(key, pages, caches.roots, ports.indexes());
  }

  /** Takes over a cached root. Once, before any other use. */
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

  /** As {@link KeyLayout#defer}. */
  boolean defer(EntryId id, StoredRow row, boolean isString) {
    boolean isDeferred = layout.defer(id, row, isString);
    if (isDeferred) {
      onChanged();
    }
    return isDeferred;
  }

  /** A row of the key has been staged. */
  void onStaged(EntryId id, Row before, StoredRow after) {
    fetched.onStaged(id, after);
    if (listener != null) {
      listener.accept(id);
    }
    if (isCatchingUp || layout.isPacked()) {
      return;
    }
    if (!(id instanceof Key)) {
      note(new Change(id, before, after));
      onChanged();
    } else if (!before.elements().equals(after.row().elements())) {
      news = news.join(after.row().elements());
      root.onStagedHead(!after.isAbsent());
      onChanged();
    }
  }

  private void note(Change change) {
    changes = changes.isEmpty() ? new LinkedHashMap<>() : changes;
    changes.merge(
        change.id, change, (first, last) -> new Change(first.id, first.indexed, last.now));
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

  /** Reads the pack, or else the root of the index, or begins to. */
  void load() {
    if (layout.isUnread()) {
      layout.lookUp(decoded, this::onRecordFetched);
    }
    if (layout.hasNoPack()) {
      pages.fetch(0, this::onRootFetched);
    }
  }

  private void onRecordFetched() {
    load();
    onFetched();
  }

  private void onRootFetched(byte @Nullable [] stored) {
    if (stored == null) {
      layout.onNoElements();
    } else {
      onRead(new ByteReader(stored));
      root.cache(stored);
    }
  }

  private void placeDeferred() {
    if (layout.tryPackDeferred(news.floor())) {
      changes = Map.of();
      news = ElementContext.NONE;
    } else {
      unpack();
    }
  }

  /** Turns the pack into rows and an index. */
  void unpack() {
    Pack all = Objects.requireNonNull(layout.pack()).pack();
    root.onStoredHead(!all.head().isAbsent());
    index = ElementIndex.of(all, 0, pages);
    index.keepInOnePage(0);
    decoded.remove(key);
    layout.unpack();
    onChanged();
  }

  /** Has the index follow the rows; returns false if it waits for the disk. */
  boolean catchUp() {
    load();
    PackRecord pack = layout.pack();
    if (pack != null) {
      if (!pack.index().isSwept()) {
        // Earlier releases could store a pack with rows below its floor.
        ports
            .rows()
            .stager()
            .stage(PackChange.between(key, pack.pack(), PackRecord.of(pack.pack().sifted())));
        ports.rows().onIndexChanged();
      }
      return true;
    }
    ElementIndex known = index;
    if (known == null || replay != null) {
      return false;
    }
    if (!news.isEmpty()) {
      known.onHead(news);
      news = ElementContext.NONE;
    }
    followChanges(known);
    return changes.isEmpty();
  }

  private void followChanges(ElementIndex known) {
    if (!changes.isEmpty()) {
      isCatchingUp = true;
      List<Change> all = List.copyOf(changes.values());
      changes = Map.of();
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
          new RowChange(
              change.id.element(), change.indexed, ElementSieve.sift(change.now.row(), context)));
    }
    boolean hasFollowed = known.tryFollow(rows);
    for (Change change : some) {
      if (hasFollowed) {
        sift(change.id, change.now, context);
      } else {
        note(change);
      }
    }
  }

  /** Removes from an element's current row what is below a floor. */
  @SuppressWarnings("ReferenceEquality") // siftedBy returns the row itself if all stays.
  void sift(EntryId id, StoredRow stored, ElementContext by) {
    Row rest = ElementSieve.sift(stored.row(), by);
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
    if (!catchUp()) {
      throw new CacheMiss();
    }
    PackRecord pack = layout.pack();
    return pack != null ? pack.index() : Objects.requireNonNull(index);
  }

  /** As {@link ElementIndexes#lack}: where all rows live, the index has them all. */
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
      whenResident(() -> {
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
    if (layout.isPacked() && layout.hasDeferred()) {
      placeDeferred();
    }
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

  /** The key stays open, and the rows that are fetched stay in memory, until {@link #release}. */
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
    PackRecord pack = layout.pack();
    return OVERHEAD_BYTES
        + 2L * key.bytes().length
        + (pack == null ? 0 : pack.heapBytes())
        + pages.sizeBytes()
        + (index == null ? 0 : index.rootBytes());
  }

  private void onRead(ByteReader in) {
    layout.unpack();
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

  /** As {@link KeyLayout#repack}; the index must be a single page. */
  void repack(Pack all) {
    layout.repack(PackRecord.of(all));
    pages.onCleared();
    index = null;
    isRepacked = true;
    onChanged();
  }

  /** Only after {@link #catchUp}. */
  void addChangesTo(WriteBatch batch) {
    PageJournal.Range journal = pages.addChangesTo(batch);
    if (index != null) {
      root.write(batch, index, journal);
    } else if (isRepacked) {
      root.delete(batch);
    }
  }

  void onCommitted() {
    pages.onCommitted();
    if (index != null) {
      root.onCommitted(index);
    }
    isRepacked = false;
    isChanged = false;
    onMaybeIdle();
  }
}
