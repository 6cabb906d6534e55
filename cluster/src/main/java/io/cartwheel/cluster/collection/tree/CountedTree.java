package io.cartwheel.cluster.collection.tree;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A B+-tree whose branches know of each child how many items it has, the exclusive or of their
 * hashes, and their oldest time. So the rank of a key, the item at a rank, and the digest of a
 * range take one descent (Cormen and others, "Introduction to Algorithms", 3rd edition, chapter
 * 14). Ranks and digests do not depend on the shape of the tree, which differs from node to node. A
 * page goes when it is empty, and is never merged with its neighbour (Johnson and Shasha, "B-trees
 * with Inserts and Deletes: Why Free-at-Empty Is Better Than Merge-at-Half", 1993).
 *
 * <p>Any method that descends may throw {@link CacheMiss}, and has then changed nothing. For one
 * thread.
 */
public final class CountedTree {
  /** A change may write one page of each level again: so they are small. */
  private static final int PAGE_BYTES = 1 << 10;

  /** However long the keys are, a page with fewer is not split, so that the tree stays low. */
  private static final int LEAST_TO_SPLIT = 4;

  /** Where items are counted to bound the work, one counts once more for each so many bytes. */
  private static final int LONG_KEY_BYTES = 4 << 10;

  /** A range of so few items mostly lies in the leaves at its two ends. */
  private static final int SHORT_RANGE_ITEMS = 64;

  private static final byte[] NO_KEY = {};

  private final Pages pages;
  private Page root;
  private long digest;
  private long nextPage;

  private int rootItems;

  /** An empty one. */
  public CountedTree(Pages pages) {
    this(pages, 0, 1, Page.emptyRoot(true));
  }

  private CountedTree(Pages pages, long digest, long nextPage, Page root) {
    this.pages = pages;
    this.digest = digest;
    this.nextPage = nextPage;
    this.root = root;
  }

  /** The same items, in other pages that hold the same for now. */
  public CountedTree in(Pages others) {
    CountedTree copy = new CountedTree(others, digest, nextPage, root.copy());
    copy.rootItems = rootItems;
    return copy;
  }

  /** Keeps up to so many items in the root however long they are, for a tree that is not stored. */
  public void keepInRoot(int items) {
    rootItems = items;
  }

  /** Writes all that is not in its pages. */
  public void write(ByteWriter out) {
    out.writeLong(digest)
        .writeVarint(nextPage)
        .writeBytes(Arrays.copyOf(root.bytes(), root.usedBytes()));
  }

  /** Reads what {@link #write} wrote. */
  public static CountedTree read(ByteReader in, Pages pages) {
    return new CountedTree(
        pages, in.readLong(), in.readVarint(), Page.of(Page.ROOT, in.readBytes()));
  }

  /** Whether the root is all. */
  public boolean isOnePage() {
    return root.isLeaf();
  }

  public int rootBytes() {
    return root.bytes().length;
  }

  public long size() {
    return root.count(0, root.size());
  }

  /** The exclusive or of the hashes of all items. */
  public long digest() {
    return digest;
  }

  /** The least time of any item; {@link Long#MAX_VALUE} if there is none. */
  public long oldestTime() {
    return root.oldestTime();
  }

  /**
   * Forgets all items at once.
   *
   * @return the caller is to remove all pages with lower numbers; 0 if none was in use
   */
  public long clear() {
    long abandoned = root.isLeaf() ? 0 : nextPage;
    root = Page.emptyRoot(true);
    digest = 0;
    pages.onCleared();
    return abandoned;
  }

  /**
   * Moves all items into the root, which must be able to hold them, and removes the other pages.
   *
   * @return false if pages are being fetched; nothing has changed then
   */
  public boolean tryCollapse() {
    if (isOnePage()) {
      return true;
    }
    List<LeafRun> leaves = new ArrayList<>();
    if (!collect(root, 0, size(), leaves)) {
      return false;
    }
    Page all = Page.emptyRoot(true);
    for (Item item : LeafRun.itemsOf(leaves)) {
      applyToLeaf(all, all.search(item.key()), item);
    }
    discardChildren(root);
    root = all;
    pages.onCleared();
    return true;
  }

  private void discardChildren(Page page) {
    for (int i = 0; i < page.size() && !page.isLeaf(); i++) {
      Page child = childOf(page, i);
      discardChildren(child);
      pages.discard(child);
    }
  }

  /** Whether the key can be looked up or changed at once; if not, a page is being fetched. */
  public boolean isResident(byte[] key) {
    return leafOf(key) != null;
  }

  /** The same for some dozens, whose pages are then in the processor's cache. */
  public boolean areResident(List<byte[]> keys) {
    return keys.size() == 1
        ? isResident(keys.get(0))
        : new Descent(root, pages, keys).reachesLeaves();
  }

  public boolean contains(byte[] key) {
    return required(leafOf(key)).search(key) >= 0;
  }

  /** Whether some of its pages are enough to tell that it does not {@link #contains} the key. */
  public boolean lacks(byte[] key, LongFunction<@Nullable Page> some) {
    Page leaf = leafOf(key, some);
    return leaf != null && leaf.search(key) < 0;
  }

  private @Nullable Page leafOf(byte[] key) {
    return leafOf(key, number -> towards(number, key));
  }

  private @Nullable Page towards(long number, byte[] key) {
    Page page = pages.find(number);
    if (page == null) {
      pages.onMissed(Seek.toKey(number, key));
    }
    return page;
  }

  /** Finds the pages of another tree's descent, which shares them; false if one is not at hand. */
  public boolean tryComplete(Seek seek) {
    byte[] key = seek.key();
    long rank = seek.rank();
    Page page = pages.find(seek.page());
    while (page != null && !page.isLeaf()) {
      int at = key == null ? 0 : page.search(key);
      while (key == null && at < page.size() - 1 && rank >= page.countBelow(at)) {
        rank -= page.countBelow(at++);
      }
      page = pages.find(page.child(at));
    }
    return page != null;
  }

  private @Nullable Page leafOf(byte[] key, LongFunction<@Nullable Page> source) {
    Page page = root;
    while (page != null && !page.isLeaf()) {
      page = source.apply(page.child(page.search(key)));
    }
    return page;
  }

  /** How many items come before a key. */
  public long rank(byte[] key) {
    return before(key, false);
  }

  /** The digest of the items from one key up to another, exclusive. */
  public long digest(byte[] from, byte[] to) {
    return before(from, true) ^ before(to, true);
  }

  private long before(byte[] key, boolean isDigest) {
    long sum = 0;
    Page page = root;
    while (true) {
      int found = page.search(key);
      int at = found < 0 ? -found - 1 : found;
      sum = isDigest ? sum ^ page.digest(0, at) : sum + page.count(0, at);
      if (page.isLeaf()) {
        return sum;
      }
      page = required(towards(page.child(at), key));
    }
  }

  /** The items from one rank up to another, exclusive. Missing pages are fetched together. */
  public List<Item> items(long from, long to) {
    return LeafRun.itemsOf(runs(from, to));
  }

  /** The same, leaf by leaf. */
  public List<LeafRun> runs(long from, long to) {
    List<LeafRun> runs = new ArrayList<>();
    if (from < to && !collect(root, from, to, runs)) {
      throw new CacheMiss();
    }
    return runs;
  }

  /**
   * How many bytes the keys from one rank up to another have; only the pages at both ends are read.
   */
  public long keyBytes(long from, long to) {
    long upToEnd;
    try {
      upToEnd = keyBytesBefore(root, to);
    } catch (CacheMiss miss) {
      // The pages of both ends are fetched together.
      keyBytesBefore(root, from);
      throw miss;
    }
    return upToEnd - keyBytesBefore(root, from);
  }

  /** Requests the missing children of all resident pages. */
  public void prefetchPages() {
    collect(root, 0, size(), new ArrayList<>());
  }

  private long keyBytesBefore(Page page, long rank) {
    int at = 0;
    long left = rank;
    for (; at < page.size() && left >= page.count(at, at + 1); at++) {
      left -= page.count(at, at + 1);
    }
    if (left == 0 || at == page.size()) {
      return page.keyBytes(0, at);
    }
    Page child = pages.find(page.child(at));
    if (child == null) {
      pages.onMissed(Seek.toRank(page.child(at), left));
    }
    return page.keyBytes(0, at) + keyBytesBefore(required(child), left);
  }

  private boolean collect(Page page, long from, long to, List<LeafRun> into) {
    if (page.isLeaf()) {
      into.add(new LeafRun(page, (int) Math.max(0, from), (int) Math.min(to, page.size())));
      return true;
    }
    boolean isWhole = true;
    long begin = 0;
    for (int i = 0; i < page.size() && begin < to; i++) {
      long end = begin + page.countBelow(i);
      if (end > from) {
        Page child = pages.find(page.child(i));
        if (child == null && to - from <= SHORT_RANGE_ITEMS) {
          pages.onMissed(Seek.toRank(page.child(i), Math.max(from, begin) - begin));
          pages.onMissed(Seek.toRank(page.child(i), Math.min(to, end) - 1 - begin));
        }
        isWhole &= child != null && collect(child, from - begin, to - begin, into);
      }
      begin = end;
    }
    return isWhole;
  }

  /**
   * The first items after a key whose times are not later than {@code time}; fewer if keys are
   * long.
   */
  public List<Item> upTo(long time, byte[] after, int most) {
    List<Item> items = new ArrayList<>();
    collectUpTo(root, time, after, most, items);
    return items;
  }

  /** Returns how many more may come. */
  private int collectUpTo(Page page, long time, byte[] after, int most, List<Item> into) {
    int left = most;
    int found = page.search(after);
    for (int i = page.isLeaf() ? Math.abs(found + 1) : found; i < page.size() && left > 0; i++) {
      if (page.time(i) <= time && page.isLeaf()) {
        into.add(page.item(i));
        left -= 1 + (int) (page.keyBytes(i, i + 1) / LONG_KEY_BYTES);
      } else if (page.time(i) <= time) {
        left = collectUpTo(childOf(page, i), time, after, left, into);
      }
    }
    return left;
  }

  /** Adds an item, or replaces the one with its key; returns whether there was none. */
  public boolean put(Item item) {
    return apply(new TreeEdit(item.key(), item));
  }

  /** Returns whether there was an item with this key. */
  public boolean remove(byte[] key) {
    return apply(new TreeEdit(key, null));
  }

  /** The same, but false also if its page is not at hand. */
  public boolean removeIfResident(byte[] key) {
    try {
      return remove(key);
    } catch (CacheMiss page) {
      return false;
    }
  }

  /**
   * Repeats the last change of a key, in a tree that was {@linkplain #read read} as it was written
   * last, while its pages may be older: each from any moment since the first change that is
   * repeated, and since it was last {@linkplain Pages#onReshaped reshaped}. Changes may come in any
   * order. Until {@link #onRedone} nothing else may be done, nor any page be stored.
   *
   * @param item null for a removal
   */
  public void redo(byte[] key, @Nullable Item item) {
    descend(TreeEdit.again(key, item));
  }

  /**
   * All changes have been repeated: the branches above them learn anew what their children hold.
   *
   * @param isEdited whether a page has been edited or added since the tree was read
   * @throws MalformedException if the items are not those that were there when it was written
   */
  public void onRedone(LongPredicate isEdited) {
    describeChildren(root, isEdited);
    if (root.digest(0, root.size()) != digest) {
      throw new MalformedException("its pages and their journal do not give its digest");
    }
  }

  private void describeChildren(Page page, LongPredicate isEdited) {
    for (int i = 0; i < page.size() && !page.isLeaf(); i++) {
      if (isEdited.test(page.child(i))) {
        Page child = childOf(page, i);
        describeChildren(child, isEdited);
        page.describe(i, child);
      }
    }
  }

  private boolean apply(TreeEdit change) {
    descend(change);
    digest ^= change.digest;
    if (!change.isInVain()) {
      pages.onChanged(change.key, change.item);
    }
    return change.count != 0;
  }

  private void descend(TreeEdit change) {
    apply(root, change);
    if (isOverfull(root) && !(root.isLeaf() && root.size() <= rootItems)) {
      Page child = root.copyAs(nextPage++);
      pages.add(child);
      root = Page.emptyRoot(false);
      root.insert(0, NO_KEY);
      split(root, 0, child);
    } else if (root.size() == 0) {
      root = Page.emptyRoot(true);
    } else if (root.size() == 1 && !root.isLeaf()) {
      Page only = pages.find(root.child(0));
      if (only != null) {
        root = pages.edit(only).copyAs(Page.ROOT);
        pages.remove(only.number());
      }
    }
  }

  /** Changes a page, on the way back from the leaf; what it returns may be empty or overfull. */
  private Page apply(Page found, TreeEdit change) {
    int at = found.search(change.key);
    Page child = found.isLeaf() ? null : apply(childOf(found, at), change);
    if (child == null && at >= 0) {
      change.onFound(found.time(at), found.digest(at, at + 1));
    }
    if (change.isInVain()) {
      return found;
    }
    Page page = found == root ? root : pages.edit(found);
    if (child == null) {
      applyToLeaf(page, at, change.item);
    } else if (isOverfull(child)) {
      split(page, at, child);
    } else if (child.size() == 0) {
      pages.remove(child.number());
      page.remove(at, at + 1);
      onReshaped(page);
    } else {
      page.follow(at, child, change);
    }
    return page;
  }

  private static void applyToLeaf(Page leaf, int found, @Nullable Item item) {
    if (item == null) {
      if (found >= 0) {
        leaf.remove(found, found + 1);
      }
    } else if (found >= 0) {
      leaf.set(found, item);
    } else {
      leaf.insert(-found - 1, item.key());
      leaf.set(-found - 1, item);
    }
  }

  private static boolean isOverfull(Page page) {
    return page.usedBytes() > PAGE_BYTES && page.size() >= LEAST_TO_SPLIT;
  }

  /** Moves the second part of a child into a new one. */
  private void split(Page parent, int at, Page child) {
    int middle = child.splitPoint();
    byte[] bound = child.key(middle, 0);
    if (child.isLeaf()) {
      bound = Arrays.copyOf(bound, Arrays.mismatch(child.key(middle - 1, 0), bound) + 1);
    }
    Page right = child.copyAs(nextPage++);
    right.remove(0, middle);
    child.remove(middle, child.size());
    pages.add(right);
    parent.describe(at, child);
    parent.insert(at + 1, bound);
    parent.describe(at + 1, right);
    onReshaped(child);
    onReshaped(parent);
  }

  private void onReshaped(Page page) {
    if (page != root) {
      pages.onReshaped(page);
    }
  }

  private Page childOf(Page page, int entry) {
    return required(pages.find(page.child(entry)));
  }

  private static Page required(@Nullable Page page) {
    if (page == null) {
      throw new CacheMiss();
    }
    return page;
  }
}
