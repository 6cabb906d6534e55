package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.FieldRenewals;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.HeldExpiry;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What one replica knows of the elements that it stores for one key: the live ones in their orders
 * (see {@link Items}), and what is left to clear away. It follows from the rows alone.
 *
 * <p>A row is in it just as it is stored, or else all its siblings are below the floor. When the
 * floor rises above all that is in it, as with DEL, it is empty at once. When it rises above a
 * part, the items that are old enough to be concerned are <em>doubtful</em> until somebody has
 * sifted their rows.
 *
 * <p>The index of a pack builds its tree on first use. Counts, the digest and the order by name
 * need none. For one thread.
 */
public final class ElementIndex {
  /** Earlier releases refuse an index with more counts, so further ones are stored only if used. */
  private static final int ALWAYS_STORED_COUNTS = 8;

  /** Empty while {@link #pack} is set; {@link #tree()} fills it. */
  private final CountedTree tree;

  /** The rows, none below the floor, until the tree has been built from them; then null. */
  private @Nullable Pack pack;

  /** The digest of {@link #pack}, which a read-check needs several times; 0 until it has. */
  private long packDigest;

  /** The live entries of {@link #pack}. */
  private List<Pack.Entry> packedByName = List.of();

  private long[] counts = new long[ElementKind.ALL.size()];
  private Frontier floor = Frontier.EMPTY;

  /** Has all siblings of the rows in the tree, and the writes that these renew or replace. */
  private Frontier indexed = Frontier.EMPTY;

  /** How many rows are stored, dead ones too. */
  private long rows;

  private long doubtfulTime;
  private long abandonedPages;
  private boolean isSwept = true;

  /**
   * @param tree without items
   */
  public ElementIndex(CountedTree tree) {
    this.tree = tree;
  }

  /**
   * The index of a packed collection, in one page.
   *
   * @param maxElements up to which it stays in one page as it grows
   */
  public static ElementIndex of(Pack pack, int maxElements, Pages pages) {
    ElementIndex index = new ElementIndex(new CountedTree(pages));
    index.keepInOnePage(Math.max(maxElements, pack.entries().size()));
    index.summarize(pack);
    ElementContext known = pack.head().row().elements();
    if (pack.isSifted()) {
      // No item is doubtful, and there is nothing to sweep.
      index.floor = known.floor();
    }
    index.onHead(known);
    return index;
  }

  private void summarize(Pack all) {
    List<Pack.Entry> entries = all.entries();
    for (int i = 0; i < entries.size(); i++) {
      Pack.Entry entry = entries.get(i);
      rows += entry.row().row().isEmpty() ? 0 : 1;
      if (entry.isLive()) {
        add(entry.name(), 1);
        addWrites(entry.row().row());
      }
    }
    pack = all;
    packedByName =
        live() == entries.size() ? entries : entries.stream().filter(Pack.Entry::isLive).toList();
  }

  private void buildTree() {
    if (pack != null) {
      for (Pack.Entry entry : packedByName) {
        Items.of(entry.name(), entry.row().row()).forEach(tree::put);
      }
      pack = null;
      packedByName = List.of();
    }
  }

  /** False for the index of a pack until something changes it or needs its tree. */
  public boolean hasTree() {
    return pack == null;
  }

  /** The live entries in the order by name, at their ranks; only unless it {@link #hasTree}. */
  List<Pack.Entry> packedByName() {
    return packedByName;
  }

  /** Whether it has no tree, and so many more rows would still fit a pack. */
  boolean canStayPacked(int moreRows) {
    return pack != null && pack.entries().size() + moreRows <= Pack.Limits.DEFAULTS.elements();
  }

  /** A copy with these rows and without a tree, if it {@link #canStayPacked}. */
  ElementIndex packedWith(List<Pack.Entry> written, Pages pages) {
    Pack before = Objects.requireNonNull(pack);
    return of(before.after(before.head(), written), 0, pages);
  }

  /** Whether {@link #contains} can answer at once; if not, a page is being fetched. */
  boolean isResident(byte[] stored) {
    return pack != null || tree.isResident(stored);
  }

  /** Whether an element lives. */
  boolean contains(byte[] stored) {
    return pack != null ? Element.isIn(pack.find(stored).row()) : tree.contains(stored);
  }

  /** As {@link CountedTree#digest()}. */
  public long digest() {
    if (pack == null) {
      return tree.digest();
    }
    if (packDigest == 0) {
      packDigest = pack.digest();
    }
    return packDigest;
  }

  boolean isOnePage() {
    return tree.isOnePage();
  }

  /** What the root of the tree takes on the heap. */
  public int rootBytes() {
    return tree.rootBytes();
  }

  /** Does not split a root that has up to so many elements; each has one or two items. */
  public void keepInOnePage(int elements) {
    tree().keepInRoot(2 * elements);
  }

  /** A copy to be read, or changed on trial, in other pages that hold the same for now. */
  public ElementIndex in(Pages pages) {
    ElementIndex copy = new ElementIndex(tree().in(pages));
    copy.counts = counts.clone();
    copy.floor = floor;
    copy.indexed = indexed;
    copy.rows = rows;
    return copy;
  }

  /** Not to be changed. */
  public CountedTree tree() {
    buildTree();
    return tree;
  }

  /** The floor, and the writes that are in the index; their head may not have come yet. */
  public ElementContext context() {
    return new ElementContext(indexed, floor);
  }

  /** How many elements of a kind live. */
  public long count(ElementKind kind) {
    return counts[kind.code()];
  }

  /** How many elements live. */
  public long live() {
    return rankOf(Items.BY_VALUE);
  }

  /** The greatest type of which an element lives; 0 if none does. */
  byte type() {
    return typeOf(counts);
  }

  static byte typeOf(long[] counts) {
    for (int code = counts.length - 1; code >= 0; code--) {
      if (counts[code] > 0) {
        return ElementKind.ALL.get(code).type();
      }
    }
    return 0;
  }

  /** How many rows are stored in which nothing lives. */
  public long dead() {
    return rows - live();
  }

  /** Whether no row at all is stored. */
  public boolean isVacant() {
    return rows == 0;
  }

  /** How many items by name and by value begin with a lesser byte. */
  long rankOf(int first) {
    long rank = 0;
    for (int code = 0; code < counts.length; code++) {
      rank += code < first ? counts[code] : 0;
      rank +=
          Items.BY_VALUE + code < first && ElementKind.ALL.get(code).isRanked() ? counts[code] : 0;
    }
    return rank;
  }

  /**
   * When the first element expires; {@link Long#MAX_VALUE} if none does.
   *
   * @throws CacheMiss as the tree does
   */
  public long nextExpiryMillis() {
    if (pack != null) {
      return pack.nextExpiryMillis();
    }
    long first = rankOf(Integer.MAX_VALUE);
    return first == tree.size()
        ? Long.MAX_VALUE
        : Items.expiryMillisOf(tree.items(first, first + 1).get(0));
  }

  /** As {@link #nextExpiryMillis}, among the elements that are live at this time. */
  long nextExpiryAfter(long nowMillis) {
    long expired = expired(nowMillis);
    if (expired == 0) {
      return nextExpiryMillis();
    }
    long rank = rankOf(Integer.MAX_VALUE) + expired;
    return rank == tree.size()
        ? Long.MAX_VALUE
        : Items.expiryMillisOf(tree.items(rank, rank + 1).get(0));
  }

  /** How many elements have expired. */
  public long expired(long nowMillis) {
    if (pack != null && pack.nextExpiryMillis() > nowMillis) {
      return 0;
    }
    buildTree();
    long first = rankOf(Integer.MAX_VALUE);
    return first == tree.size()
        ? 0
        : tree.rank(Items.byExpiry(nowMillis + 1, Element.NO_VALUE)) - first;
  }

  /** The first items by expiry whose expiry is held, which are the last of that order. */
  List<Item> held(int most) {
    buildTree();
    if (rankOf(Integer.MAX_VALUE) == tree.size()) {
      return List.of();
    }
    long first = tree.rank(Items.byExpiry(HeldExpiry.BASE, Element.NO_VALUE));
    return tree.items(first, Math.min(first + most, tree.size()));
  }

  /** So many of the first items by expiry. */
  List<Item> firstToExpire(long count) {
    long first = rankOf(Integer.MAX_VALUE);
    return tree().items(first, first + count);
  }

  /** Whether it can follow some changes at once; if not, pages are being fetched. */
  boolean canFollow(List<RowChange> changes) {
    if (tree.isOnePage()) {
      return true;
    }
    List<byte[]> keys = new ArrayList<>(changes.size());
    for (RowChange change : changes) {
      change.fresh.forEach(item -> keys.add(item.key()));
      change.gone.forEach(item -> keys.add(item.key()));
    }
    return tree.areResident(keys);
  }

  /**
   * Rows have changed, each of another element.
   *
   * @return false if pages are being fetched; nothing has changed here then
   */
  public boolean tryFollow(List<RowChange> changes) {
    buildTree();
    if (!canFollow(changes)) {
      return false;
    }
    for (RowChange change : changes) {
      Row after = change.after;
      for (Item item : change.fresh) {
        add(item.key(), tree.put(item) ? 1 : 0);
      }
      if (!change.fresh.isEmpty()) {
        addWrites(after);
      }
      rows += (after.isEmpty() ? 0 : 1) - (change.before.isEmpty() ? 0 : 1);
    }
    // Once a page has gone, its keys belong to a neighbour that may not be in memory. So removals
    // come last: one that is led there has nothing to remove.
    for (RowChange change : changes) {
      for (Item item : change.gone) {
        add(item.key(), tree.removeIfResident(item.key()) ? -1 : 0);
      }
    }
    return true;
  }

  private void addWrites(Row row) {
    for (int i = 0; i < row.count(); i++) {
      Sibling write = row.sibling(i);
      if (!write.isCoveredBy(indexed)) {
        indexed = indexed.join(Frontier.of(write.actor(), write.time()));
      }
      indexed = indexed.join(FieldRenewals.sourceOf(write));
    }
  }

  private void add(byte[] key, int more) {
    if (Items.isByName(key)) {
      counts[key[0]] += more;
    }
  }

  /** The head knows this now. */
  public void onHead(ElementContext known) {
    indexed = indexed.join(known.written().ofAllActors());
    long latestTime = known.floor().latestBeyond(floor);
    if (latestTime == 0) {
      return;
    }
    floor = floor.join(known.floor());
    isSwept = false;
    if (floor.covers(indexed)) {
      packedByName = List.of();
      abandonedPages = Math.max(abandonedPages, tree.clear());
      Arrays.fill(counts, 0);
    }
    buildTree();
    doubtfulTime = Math.max(doubtfulTime, latestTime);
  }

  /** Items up to this time are doubtful; 0 if none is. Nothing is to be shown while any is. */
  public long doubtfulTime() {
    if (doubtfulTime != 0 && tree.oldestTime() > doubtfulTime) {
      doubtfulTime = 0;
    }
    return doubtfulTime;
  }

  /** The rows of all doubtful items have been sifted by the present floor. */
  public void onSifted() {
    doubtfulTime = 0;
  }

  /** Pages with lower numbers are no longer in the tree, and some are still stored; or 0. */
  public long abandonedPages() {
    return abandonedPages;
  }

  /** Whether all rows have been sifted by the present floor. */
  public boolean isSwept() {
    return isSwept;
  }

  /** Whether rows below the floor, or abandoned pages, may be stored. */
  public boolean needsSweep() {
    return abandonedPages > 0 || (!isSwept && dead() > 0);
  }

  /** All rows below a floor, and all pages below a number, have been removed. */
  public void onSwept(Frontier below, long pages) {
    isSwept = below.covers(floor);
    abandonedPages = pages >= abandonedPages ? 0 : abandonedPages;
  }

  /** Writes all that is not in its pages. */
  public void write(ByteWriter out) {
    tree().write(out);
    context().write(out);
    out.writeVarint(rows)
        .writeVarint(doubtfulTime())
        .writeVarint(abandonedPages)
        .writeBoolean(isSwept);
    int kinds = counts.length;
    while (kinds > ALWAYS_STORED_COUNTS && counts[kinds - 1] == 0) {
      kinds--;
    }
    out.writeVarint(kinds);
    for (int code = 0; code < kinds; code++) {
      out.writeVarint(counts[code]);
    }
  }

  /** Reads what {@link #write} wrote. */
  public static ElementIndex read(ByteReader in, Pages pages) {
    ElementIndex index = new ElementIndex(CountedTree.read(in, pages));
    ElementContext context = ElementContext.read(in);
    index.indexed = context.written();
    index.floor = context.floor();
    index.rows = in.readVarint();
    index.doubtfulTime = in.readVarint();
    index.abandonedPages = in.readVarint();
    index.isSwept = in.readBoolean();
    int kinds = in.readVarint(index.counts.length);
    for (int code = 0; code < kinds; code++) {
      index.counts[code] = in.readVarint();
    }
    return index;
  }
}
