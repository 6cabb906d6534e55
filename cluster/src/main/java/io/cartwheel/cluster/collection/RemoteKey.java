package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.collection.tree.Page;
import io.cartwheel.cluster.collection.tree.PageTable;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.collection.tree.Seek;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.BlockSource;
import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.DotAllocator;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's working copy of a key: a pack, or a cache of one replica's snapshot, with the
 * changes of the transaction's commands on top. Commands work on a {@link Draft} of it, whose rows
 * are {@linkplain #apply applied} when the draft is finished. For one thread at a time.
 *
 * <p>An element that the index lacks counts as absent, although that replica may hold a tombstone
 * for it. A new value is then concurrent with that tombstone, and wins as an add does. This saves a
 * round trip for every new element.
 */
public final class RemoteKey implements StoredKey {
  /** About what the objects around a row cost here. */
  public static final int ROW_OVERHEAD_BYTES = 320;

  /** The same for a key. Its lock and snapshot are counted at its coordinator. */
  private static final int KEY_OVERHEAD_BYTES = 1_536;

  /**
   * What drafts of such keys take their dots from. It never begins an actor, and so never changes:
   * the head's mint always continues the actor that was granted.
   */
  public static final DotAllocator DOTS = new DotAllocator(new SplittableRandom(0), 0);

  /** The dot of a copy whose changes are never stored. */
  public static final Dot UNUSED_DOT = new Dot(1, 1);

  private final Key key;
  private final Frontier spent;
  private final long actor;
  private final long grantedItems;
  private final PageTable fetchedPages = new PageTable();
  private final Pages pages = Pages.over(this::fetchedPage, this::onMissed);
  private final ElementIndex index;

  /** All rows as they were read; null if they come from a snapshot. */
  private @Nullable Pack pack;

  private @Nullable SharedSnapshot shared;
  private final Map<EntryId, Row> rows = new LinkedHashMap<>();

  private final ChangedElements changed = new ChangedElements();
  private final IndexBacklog unindexed = new IndexBacklog();
  private final FetchPlanner fetches = new FetchPlanner();
  private StoredRow head;

  /** The head before the transaction's changes; null while there are none. */
  private @Nullable Row originalHead;

  private boolean isChanged;
  private boolean hasMetWritesInTransit;
  private long sizeBytes;
  private long elementsRead;

  /**
   * @param dot the first that the transaction may use; those that follow are its own too
   * @param spent as {@link StoredKey#spent} at the coordinator
   * @param index as {@link ElementIndex#write} has written it
   */
  public RemoteKey(Key key, Row head, Dot dot, Frontier spent, byte[] index) {
    this.key = key;
    this.spent = spent;
    this.actor = dot.actor();
    this.head = new StoredRow(head, new StoredRow.Mint(dot.actor(), dot.counter() - 1, 0));
    this.index = ElementIndex.read(new ByteReader(index), pages);
    this.grantedItems = this.index.tree().size();
    this.sizeBytes = KEY_OVERHEAD_BYTES + 2L * key.bytes().length + head.sizeBytes() + index.length;
  }

  /** A copy of a whole key, which never misses anything. */
  public RemoteKey(Key key, Pack pack, Dot dot) {
    this.key = key;
    this.pack = pack;
    this.spent = Frontier.EMPTY;
    this.actor = dot.actor();
    this.head =
        new StoredRow(pack.head().row(), new StoredRow.Mint(dot.actor(), dot.counter() - 1, 0));
    this.index = ElementIndex.of(pack, 0, pages);
    this.grantedItems = pack.entries().size();

    this.sizeBytes =
        KEY_OVERHEAD_BYTES + 2L * key.bytes().length + head.row().sizeBytes() + packedBytes(pack);
  }

  /** About what the elements of a pack take on the heap. */
  public static long packedBytes(Pack pack) {
    long bytes = 0;
    for (Pack.Entry entry : pack.entries()) {
      bytes += ROW_OVERHEAD_BYTES + entry.name().length + entry.row().row().sizeBytes();
    }
    return bytes;
  }

  /** As {@link ElementIndex#digest}; only before the first command. */
  public long elementsDigest() {
    return index.digest();
  }

  /** The snapshot is on this node: only what is not in memory has to be fetched. */
  public void readThrough(@Nullable SharedSnapshot snapshot) {
    shared = snapshot;
  }

  @Override
  public Key key() {
    return key;
  }

  @Override
  public @Nullable StoredRow find(EntryId id, Use use) {
    if (id instanceof Key) {
      return head;
    }
    Row row = rows.get(id);
    if (row != null) {
      return new StoredRow(row, null);
    }
    if (pack != null) {
      return pack.find(id.element());
    }
    boolean wantsTombstone = use == Use.READ_REMOVED && index.dead() > 0;
    if (!wantsTombstone && index.tree().lacks(id.element(), pages::find)) {
      return StoredRow.ABSENT;
    }
    row = shared == null ? null : shared.row(id);
    if (row == null) {
      fetches.wantRow(id);
      return null;
    }
    put(id, row);
    return new StoredRow(row, null);
  }

  @Override
  public @Nullable Page page(long number) {
    return pages.find(number);
  }

  private @Nullable Page fetchedPage(long number) {
    Page page = fetchedPages.get(number);
    if (page != null) {
      return page;
    }
    page = shared == null ? null : shared.copyOfPage(number);
    if (page == null) {
      fetches.wantPage(number);
    } else {
      add(page);
    }
    return page;
  }

  @Override
  public void onMissed(Seek seek) {
    fetches.onMissed(seek);
  }

  private void add(Page page) {
    // A page that changes is there twice.
    sizeBytes += 2 * fetchedPages.add(page).sizeBytes();
  }

  /** It follows the changes only now: those of a transaction's last command need no pages. */
  @Override
  public ElementIndex index() {
    unindexed.applyTo(index);
    if (index.doubtfulTime() != 0) {
      siftDoubtful();
    }
    return index;
  }

  /** The floor has risen above some elements, and perhaps not above all. */
  private void siftDoubtful() {
    List<Item> doubtful = index.tree().upTo(index.doubtfulTime(), Items.FIRST, Integer.MAX_VALUE);
    List<EntryId> ids =
        doubtful.stream().<EntryId>map(item -> ElementId.of(key, item.key())).toList();
    if (ids.stream().filter(id -> find(id, Use.READ) == null).count() > 0) {
      throw new CacheMiss();
    }
    for (EntryId id : ids) {
      StoredRow before = Objects.requireNonNull(find(id, Use.READ));
      Row rest = ElementSieve.sift(before.row(), index.context());
      rows.put(id, rest);
      unindexed.add(new Draft.Made(id, before, new StoredRow(rest, null)));
    }
    index.onSifted();
    unindexed.applyTo(index);
  }

  @Override
  public int missing() {
    return fetches.missing();
  }

  /** Whether it has elements that may have to be fetched. */
  public boolean isOfSnapshot() {
    return pack == null && grantedItems > 0;
  }

  @Override
  public boolean missesPages() {
    return false;
  }

  @Override
  public Frontier spent() {
    return spent;
  }

  @Override
  public long elementsRead() {
    return elementsRead;
  }

  @Override
  public void onWritesInTransit() {
    hasMetWritesInTransit = true;
  }

  /** Whether a removal would have taken less memory without writes in transit. */
  public boolean hasMetWritesInTransit() {
    return hasMetWritesInTransit;
  }

  /** A command on the key has ended. */
  public void onExecuted() {
    fetches.onCommandEnded();
  }

  /** This draft of the key is finished. */
  public void onFinished(Draft draft) {
    elementsRead = draft.elementsRead();
    needs().onFinished(draft, grantedItems > 0);
  }

  @Override
  public long snapshot(StoredRow ofHead) {
    throw new IllegalStateException("a transaction cannot be read in several steps");
  }

  @Override
  public @Nullable StoredKey snapshot(long name) {
    return null;
  }

  @Override
  public void dropSnapshot(long name) {}

  /**
   * The next part of what is {@link #missing}.
   *
   * @param mayReadAhead whether there is memory for more than that
   */
  public Excerpt.Request wanted(boolean mayReadAhead) {
    if (mayReadAhead && shared == null) {
      readAhead();
    }
    return fetches.next(grantedItems, mayReadAhead);
  }

  private void readAhead() {
    try {
      // A shared draft may have moved the ends of a queue.
      unindexed.applyTo(index);
    } catch (CacheMiss pagesWanted) {
      // This fetch brings them.
    }
    if (fetches.isWholeIndexCheaper(grantedItems)) {
      index.tree().prefetchPages();
    }
    EntryId missed = fetches.onlyWantedRow();
    if (missed != null) {
      for (byte[] element : MemberReadAhead.near(missed.element(), index, rows.size())) {
        EntryId id = ElementId.of(key, element);
        if (!rows.containsKey(id)) {
          fetches.wantRow(id);
        }
      }
    }
  }

  /** Takes in a part of the snapshot. What the transaction has changed stays as it is. */
  public void add(Excerpt excerpt) {
    fetches.onFetched(excerpt);
    for (Excerpt.StoredPage page : excerpt.pages()) {
      if (fetchedPages.get(page.number()) == null) {
        add(Page.of(page.number(), page.bytes()));
      }
    }
    for (Excerpt.ElementRow row : excerpt.rows()) {
      EntryId id = ElementId.of(key, row.element());
      fetches.onRowFetched(id);
      if (!rows.containsKey(id)) {
        put(id, row.row());
      }
    }
  }

  private void put(EntryId id, Row row) {
    Row before = rows.put(id, row);
    sizeBytes +=
        row.sizeBytes()
            + (before == null ? ROW_OVERHEAD_BYTES + id.element().length : -before.sizeBytes());
  }

  /** Takes the rows that a draft of this key has {@linkplain Draft#finish made}. */
  public void apply(List<Draft.Made> made) {
    for (Draft.Made one : made) {
      Row after = one.after().row();
      if (one.id() instanceof Key) {
        if (Objects.requireNonNull(one.after().mint()).actor() != actor) {
          throw new AssertionError("a dot that was not granted");
        }
        // A changed row is there twice, once in the commit record.
        sizeBytes += 2 * (after.sizeBytes() - (isChanged ? head.row().sizeBytes() : 0));
        originalHead = originalHead();
        head = one.after();
        isChanged = true;
        index.onHead(after.elements());
      } else {
        put(one.id(), after);
        if (changed.add(one)) {
          sizeBytes += key.bytes().length + one.id().element().length + after.sizeBytes();
        }
        unindexed.add(one);
      }
    }
    if (changed.isEmpty() && unindexed.isEmpty() && index.live() == 0) {
      forgetRows();
    }
  }

  /** The collection is deleted, so its elements count as absent, like those never fetched. */
  private void forgetRows() {
    rows.forEach(
        (id, row) -> sizeBytes -= ROW_OVERHEAD_BYTES + id.element().length + row.sizeBytes());
    rows.clear();
    if (pack != null) {
      sizeBytes -= packedBytes(pack);
      pack = Pack.EMPTY;
    }
  }

  /** Whether a command has changed it. */
  public boolean isChanged() {
    return isChanged;
  }

  /** Takes the value that its head has omitted; returns false if the row does not have it. */
  public boolean addValue(Row whole) {
    Row original = originalHead();
    if (!whole.sameDots(original) || whole.sibling(0).form() != Sibling.Form.VALUE) {
      return false;
    }
    sizeBytes += whole.sibling(0).contentBytes();
    Row next = new Row(original.context(), whole.siblings()).knowing(original.elements());
    if (isChanged) {
      originalHead = next;
      byte[] bytes = whole.sibling(0).value();
      next =
          head()
              .withEach(
                  one -> one.isPartial() ? one.holding(one.blocks().completedBy(bytes)) : one);
      sizeBytes += 2 * (next.sizeBytes() - head().sizeBytes());
    }
    head = new StoredRow(next, head.mint());
    return true;
  }

  /** From here on, the value that its head has omitted is a partial one. */
  public void readValueFrom(BlockSource source) {
    head = new StoredRow(head().holding(BlockString.partial(source)), head.mint());
  }

  /** The key's own row as it was loaded. */
  public Row originalHead() {
    return originalHead == null ? head() : originalHead;
  }

  /** The key's own row. */
  public Row head() {
    return head.row();
  }

  /**
   * The first expiry of the key or one of its fields after this time, or {@link Lifetimes#NEVER}. A
   * value counts even if its replica has dropped it since.
   *
   * @throws CacheMiss as the index does
   */
  public long nextExpiryAfter(long nowMillis) {
    long next =
        index().count(ElementKind.FIELD) == 0 ? Lifetimes.NEVER : index.nextExpiryAfter(nowMillis);
    for (int i = 0; i < head().count(); i++) {
      long millis = head().sibling(i).expiryMillis();
      next = millis > nowMillis ? Math.min(next, millis) : next;
    }
    return next;
  }

  /** Whether it has no elements and no changes, so that a new copy would be the same. */
  public boolean isUnchangedHead() {
    return grantedItems == 0 && !isChanged && rows.isEmpty() && missing() == 0;
  }

  public DiskNeeds needs() {
    return changed.needs();
  }

  /** What its changed rows store. */
  public DiskNeeds.Content content() {
    return changed.content(originalHead(), head(), rows);
  }

  /** As {@link DiskNeeds#losesData}. */
  public boolean losesData() {
    return needs().losesData(originalHead(), head());
  }

  /** As {@link DiskNeeds#extraBytes}. */
  public long extraBytes() {
    return needs().extraBytes(originalHead(), head());
  }

  /** Shows the changed rows, the head first; none if nothing has changed. */
  public void forEachChange(BiConsumer<EntryId, Row> action) {
    if (isChanged) {
      action.accept(key, head.row());
    }
    forEachElementChange(action);
  }

  /** The same without the head. */
  public void forEachElementChange(BiConsumer<EntryId, Row> action) {
    changed.forEach(head(), rows, action);
  }

  /** About what it takes on the heap, with its share of the commit record. */
  public long sizeBytes() {
    return sizeBytes;
  }
}
