package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.RowChange;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.replica.rows.ElementIndexes;
import io.cartwheel.cluster.replica.rows.cache.RecordCache;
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
 * commit. A pack whose tree nobody has needed is committed without its index. On the shard's loop
 * only.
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

  /** Null until it is needed and has been read. */
  private @Nullable ElementIndex index;

  /** Set while the index is not to be used yet. */
  private @Nullable JournalReplay replay;

  private Map<EntryId, Change> changes = Map.of();

  /** What heads have said that the index has not followed yet. */
  private ElementContext news = ElementContext.NONE;

  private @Nullable Consumer<EntryId> listener;

  private boolean isChanged;

  /** Whether the pending commit writes a pack that the index has not followed. */
  private boolean skipsIndex;

  private boolean isCatchingUp;
  private List<Runnable> waiting = new ArrayList<>();
  private int holds;
  private int users;

  /** Whether one of those who hold it has had to wait. */
  private boolean isRetried;

  OpenKey(
      ElementPorts ports,
      KeyLayout layout,
      RecordCache roots,
      PageJournal.Budget journals,
      Owner owner) {

    this.ports = ports;
    this.key = layout.key();
    this.owner = owner;
    this.pages = new PageFile(ports, key, journals, this::onFetched, this::onChanged);
    this.layout = layout;
    this.fetched = new FetchedRows(ports, layout, this::onFetched);
    this.root = new IndexRoot(key, pages, roots, ports.indexes());
  }

  /**
   * Takes over the rows that were staged while the key was closed, or else a cached root. Once,
   * before any other use.
   */
  void start() {
    if (layout.hasStagedRows()) {
      layout.replayStaged((id, before, after) -> onStaged(id, before.row(), after));
      onChanged();
      return;
    }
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

  /** Reads the pack, or else the root of the index, or begins to; it stages nothing. */
  void load() {
    if (index != null) {
      return;
    }
    layout.lookUp();
    if (layout.isCold()) {
      layout.fetch(this::onRecordFetched);
    } else if (layout.hasNoPack()) {
      pages.fetch(0, this::onRootFetched);
    }
  }

  private void onRecordFetched() {
    load();
    onFetched();
  }

  private void onRootFetched(byte @Nullable [] stored) {
    if (stored == null) {
      layout.onRoot(false);
    } else {
      onRead(new ByteReader(stored));
      root.cache(stored);
    }
  }

  /** Has the index follow the rows; returns false if it waits for the disk. */
  boolean catchUp() {
    load();
    if (index == null && layout.isPacked()) {
      root.onStoredHead(!layout.committed().head().isAbsent());
      index = ElementIndex.of(layout.committed(), ports.packing().elements(), pages);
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
    if (!known.isSwept() && changes.isEmpty() && layout.mayStayPacked()) {
      ElementContext context = known.context();
      if (layout.siftPack(context)) {
        known.onSifted();
        known.onSwept(context.floor(), 0);
      }
      followChanges(known);
    }
    return changes.isEmpty();
  }

  /** Returns false if the commit has to wait for the disk. */
  boolean prepareCommit() {
    load();
    skipsIndex =
        (index == null || !index.hasTree())
            && layout.canWriteWithoutIndex()
            && layout.current().implies(news.floor());
    return skipsIndex || catchUp();
  }

  boolean hasIndex() {
    return index != null;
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
          new RowChange(change.id.element(), change.indexed, change.now.row().siftedBy(context)));
    }
    boolean hasFollowed = known.tryFollow(rows);
    for (Change change : some) {
      if (hasFollowed) {
        layout.sift(change.id, change.now, context);
      } else {
        note(change);
      }
    }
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
    return OVERHEAD_BYTES
        + 2L * key.bytes().length
        + layout.sizeBytes()
        + pages.sizeBytes()
        + (index == null ? 0 : index.rootBytes());
  }

  private void onRead(ByteReader in) {
    layout.onRoot(true);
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

  /** As {@link KeyLayout#repack}. */
  void repack(Pack all) {
    index().keepInOnePage(ports.packing().elements());
    layout.repack(all);
    onChanged();
  }

  /** Only after {@link #prepareCommit}. */
  void addChangesTo(WriteBatch batch) {
    if (skipsIndex) {
      layout.writePack();
      return;
    }
    ElementIndex known = index();
    PageJournal.Range journal = pages.addChangesTo(batch);
    boolean isRootAlone =
        known.tree().isOnePage() && journal == null && known.abandonedPages() == 0;
    if (!layout.write(isRootAlone, known.context().floor())) {
      known.keepInOnePage(0);
      root.write(batch, known, journal);
    } else if (layout.isRepacking()) {
      root.delete(batch);
    }
  }

  void onCommitted() {
    layout.onCommitted();
    if (skipsIndex) {
      index = null;
      changes = Map.of();
      news = ElementContext.NONE;
    } else {
      pages.onCommitted();
      root.onCommitted(Objects.requireNonNull(index));
    }
    isChanged = false;
    onMaybeIdle();
  }
}
