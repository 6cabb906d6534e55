package io.cartwheel.cluster.collection.tree;

import io.cartwheel.cluster.collection.tree.Page.State;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Pages in memory, by their numbers. They are chained through themselves: a map's entry and boxed
 * key would double the misses of the processor's cache in a descent. Room is made by the clock
 * algorithm. For one thread, except for {@link #getShared}.
 */
public final class PageTable {
  private static final @Nullable Page[] NONE = new Page[1];
  private static final int LEAST_CHAINS = 16;

  private @Nullable Page[] chains = NONE;
  private List<Page> due = List.of();
  private int count;
  private int hand;
  private long sizeBytes;
  private long waitingBytes;

  public @Nullable Page get(long number) {
    Page page = peek(number);
    if (page != null) {
      page.isUsed = true;
    }
    return page;
  }

  /** As {@link #get}, from any thread. The caller must keep the page from being edited. */
  public synchronized @Nullable Page getShared(long number) {
    return get(number);
  }

  private @Nullable Page peek(long number) {
    Page page = chains[chainOf(number)];
    while (page != null && page.number() != number) {
      page = page.next;
    }
    return page;
  }

  /** Takes a page that is in no table, and whose number is not in this one; returns it. */
  public synchronized Page add(Page page) {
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
  public synchronized void remove(long number) {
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
        enter(page, State.STORED);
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

  /**
   * One of its pages is about to change, and stays until it has been {@linkplain #onDue due}.
   *
   * @return whether it was as it is stored until now
   */
  public boolean onChanged(Page page) {
    page.forgetValues();
    if (page.state != State.STORED) {
      return false;
    }
    enter(page, State.WAITING);
    return true;
  }

  /** Whether a page is here, and not as it is stored. */
  public boolean hasChanged(long number) {
    Page page = peek(number);
    return page != null && page.state != State.STORED;
  }

  /** A page is to be stored next time, if it has changed. */
  public void onDue(long number) {
    Page page = peek(number);
    if (page != null && page.state == State.WAITING) {
      enter(page, State.DUE);
      due = due.isEmpty() ? new ArrayList<>() : due;
      due.add(page);
    }
  }

  /** In the order in which they became so. */
  public void forEachDue(Consumer<Page> action) {
    for (Page page : due) {
      if (page.state == State.DUE) {
        action.accept(page);
      }
    }
  }

  /** Those that were due are stored as they are. */
  public void onStored() {
    forEachDue(page -> {
      enter(page, State.STORED);
      recount(page);
    });
    due = List.of();
  }

  private void enter(Page page, State state) {
    waitingBytes -= page.state == State.WAITING ? page.countedBytes : 0;
    waitingBytes += state == State.WAITING ? page.countedBytes : 0;
    page.state = state;
  }

  /** How much of {@link #sizeBytes} has changed, and is not due. */
  public long waitingBytes() {
    return waitingBytes;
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
        if (!page.isUsed && page.state == State.STORED) {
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
    long growth = page.sizeBytes() - page.countedBytes;
    sizeBytes += growth;
    waitingBytes += page.state == State.WAITING ? growth : 0;
    page.countedBytes += growth;
  }

  private synchronized void rechain(int length) {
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
