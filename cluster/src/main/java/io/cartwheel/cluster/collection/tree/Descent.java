package io.cartwheel.cluster.collection.tree;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Several keys on their way from the root to their leaves, level by level: so the processor waits
 * for all their pages of a level at once (Chen, Ailamaki, Gibbons and Mowry, "Improving Hash Join
 * Performance through Prefetching", 2004, section 4).
 */
final class Descent {
  private final Pages pages;
  private final List<byte[]> keys;

  /** Where each key is; null if its page is not at hand. */
  private final @Nullable Page[] level;

  private final Page root;

  /** The sum of what has been looked at. */
  private int seen;

  Descent(Page root, Pages pages, List<byte[]> keys) {
    this.root = root;
    this.pages = pages;
    this.keys = keys;
    this.level = new Page[keys.size()];
    Arrays.fill(level, root);
  }

  /** If not, the missing pages are being fetched. */
  boolean reachesLeaves() {
    long[] children = new long[level.length];
    boolean reaches = true;
    for (Page any = root; any != null && !any.isLeaf(); any = look()) {
      for (int i = 0; i < level.length; i++) {
        Page page = level[i];
        children[i] = page == null ? Page.ROOT : page.child(page.search(keys.get(i)));
      }
      for (int i = 0; i < level.length; i++) {
        level[i] = children[i] == Page.ROOT ? null : pages.find(children[i]);
        reaches &= level[i] != null;
        if (level[i] == null && children[i] != Page.ROOT) {
          pages.onMissed(Seek.toKey(children[i], keys.get(i)));
        }
      }
    }
    root.seen = seen;
    return reaches;
  }

  /** Has the processor fetch the pages; returns one of them, or null if there is none. */
  private @Nullable Page look() {
    for (Page page : level) {
      seen += page == null ? 0 : page.lookAtBeginning();
    }
    Page last = null;
    for (Page page : level) {
      if (page != null && page != last) {
        seen += page.lookAtRest();
        last = page;
      }
    }
    return last;
  }
}
