package io.cartwheel.cluster.collection.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Pages in memory, by their numbers. They are chained through themselves: a map's entry and boxed
 * key would double the misses of the processor's cache in a descent. Room is made by the clock
 * algorithm. For one thread.
 */
public final class PageTable {
  private static final @Nullable Page[] NONE = new Page[1];
  private static final int LEAST_CHAINS = 16;

  private @Nullable Page[] chains = NONE;
  private List<Page> changed = List.of();
  private int count;
  private int hand;
  private long sizeBytes;

  public @Nullable Page get(long number) {
    for (Page page = chains[chainOf(number)]; page != null; page = page.next) {
      if (page.number() == number) {
        page.isUsed = true;
        return page;
      }
    }
    return null;
  }

  /** Takes a page that is in no table, and whose number is not in this one; returns it. */
  public Page add(Page page) {
    count++;
    if (count >= chains.length) {
      rechain(Math.max(LEAST_CHAINS, 2 * chains.length));
    }
    link(page);
    page.isUsed = true;
    recount(page);
    return page;
  }

  /** If it is here; it no longer counts as changed either. */
  public void remove(long number) {
    int chain = chainOf(number);
    Page before = null;
    for (Page page = chains[chain]; page != null; page = page.next) {
      if (page.number() == number) {
        if (before == null) {
          chains[chain] = page.next;
        } else {
          before.next = page.next;
        }
        count--;
        sizeBytes -= page.countedBytes;
        page.isChanged = false;
        return;
      }
      before = page;
    }
  }

  /**
   * Keeps a value beside each item of a run, until its leaf changes or is forgotten. Not if the
   * leaf is a copy, nor the first time: most of what is read once is not read again.
   *
   * @param values null for each that is not to be kept
   */
  public void keep(LeafRun run, byte[] @Nullable [] values) {
    if (get(run.leaf.number()) == run.leaf) {
      run.leaf.keep(run.from, values);
      recount(run.leaf);
    }
  }

  /** One of its pages is about to change, and stays until {@link #onStored}. */
  public void onChanged(Page page) {
    page.forgetValues();
    if (!page.isChanged) {
      page.isChanged = true;
      changed = changed.isEmpty() ? new ArrayList<>() : changed;
      changed.add(page);
    }
  }

  /** In the order of their first changes. */
  public void forEachChanged(Consumer<Page> action) {
    for (Page page : changed) {
      if (page.isChanged) {
        action.accept(page);
      }
    }
  }

  /** None counts as changed any more. */
  public void onStored() {
    forEachChanged(
        page -> {
          page.isChanged = false;
          recount(page);
        });
    changed = List.of();
  }

  /** About what its pages take; what changed ones have grown by counts once they are stored. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** Forgets about so many bytes of unchanged pages, first those that were not used lately. */
  public void forget(long bytes) {
    long goal = Math.max(0, sizeBytes - bytes);
    for (long left = 2L * chains.length; left > 0 && sizeBytes > goal; left--) {
      hand = chainOf(hand + 1L);
      for (Page page = chains[hand]; page != null; page = page.next) {
        if (!page.isUsed && !page.isChanged) {
          remove(page.number());
        }
        page.isUsed = false;
      }
    }
    if (chains.length > LEAST_CHAINS * (count + 1L)) {
      rechain(Math.max(LEAST_CHAINS, 2 * Integer.highestOneBit(count)));
    }
  }

  private void recount(Page page) {
    sizeBytes += page.sizeBytes() - page.countedBytes;
    page.countedBytes = page.sizeBytes();
  }

  private void rechain(int length) {
    @Nullable Page[] old = chains;
    chains = new Page[length];
    for (Page page : old) {
      while (page != null) {
        Page next = page.next;
        link(page);
        page = next;
      }
    }
  }

  private void link(Page page) {
    int chain = chainOf(page.number());
    page.next = chains[chain];
    chains[chain] = page;
  }

  /** Numbers are given out one after the other. */
  private int chainOf(long number) {
    return (int) number & (chains.length - 1);
  }
}
