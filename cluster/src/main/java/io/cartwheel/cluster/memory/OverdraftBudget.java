package io.cartwheel.cluster.memory;

import io.cartwheel.cluster.environment.ByteBudget;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A budget for holders that take memory bit by bit, and release none before they have all. Several
 * of them could fill a plain budget and wait for each other. Here the first that finds no room gets
 * the <em>overdraft</em>, and can finish; the others wait for it. Safe for use by all threads.
 *
 * @param <H> identifies a holder, which may have an account at each shard
 */
public final class OverdraftBudget<H> {
  private final NodeMemory memory;
  private final MemoryUse use;
  private final long maxBytes;
  private final AtomicLong sharedBytes = new AtomicLong();
  private final AtomicLong overdrawnBytes = new AtomicLong();

  private final @Nullable BiPredicate<H, H> precedes;

  /** The holders that wait for the overdraft, with the number of their requests. */
  private final Map<H, Integer> waiting = new LinkedHashMap<>();

  private @Nullable H debtor;
  private int debtorAccounts;

  /**
   * @param maxBytes of all holders without the overdraft; large ones leave half to small ones
   * @param precedes whether a waiting holder is to get the overdraft before another holder; null
   *     for first come, first served
   */
  public OverdraftBudget(
      NodeMemory memory, MemoryUse use, long maxBytes, @Nullable BiPredicate<H, H> precedes) {
    this.precedes = precedes;
    this.memory = memory;
    this.use = use;
    this.maxBytes = maxBytes;
    memory.register(use, this::bytes);
  }

  public long bytes() {
    return sharedBytes.get() + overdrawnBytes.get();
  }

  /** The holder that has the overdraft, or null. */
  public synchronized @Nullable H debtor() {
    return debtor;
  }

  public Account open(H holder) {
    return new Account(holder);
  }

  /** Until {@link #stopWaiting}, the overdraft goes to no holder that this one precedes. */
  public synchronized void startWaiting(H holder) {
    waiting.merge(holder, 1, Integer::sum);
  }

  public synchronized void stopWaiting(H holder) {
    waiting.computeIfPresent(holder, (same, requests) -> requests == 1 ? null : requests - 1);
  }

  private synchronized boolean tryOverdraw(H holder) {
    if (debtor == null ? isPreceded(holder) : !debtor.equals(holder)) {
      return false;
    }
    debtor = holder;
    debtorAccounts++;
    return true;
  }

  private boolean isPreceded(H holder) {
    BiPredicate<H, H> order = precedes;
    return order == null
        ? !waiting.isEmpty() && !waiting.keySet().iterator().next().equals(holder)
        : waiting.keySet().stream().anyMatch(other -> order.test(other, holder));
  }

  private synchronized void onRepaid() {
    if (--debtorAccounts == 0) {
      debtor = null;
    }
  }

  /** What a holder has at one shard. For one thread. */
  public final class Account {
    private final H holder;
    private long bytes;
    private boolean isOverdrawn;

    private Account(H holder) {
      this.holder = holder;
    }

    /** Returns false, and takes nothing, if the holder must wait. */
    public boolean take(long more) {
      add(more);
      if (isOverdrawn ? fitsOverdraft() : fitsShared() || overdraw()) {
        return true;
      }
      add(-more);
      return false;
    }

    private boolean fitsShared() {
      return bytes <= ByteBudget.SMALL_BYTES
          ? sharedBytes.get() <= maxBytes
          : memory.spareBytes(use) >= 0 && sharedBytes.get() <= maxBytes / 2;
    }

    /** A holder's own node limits its size; this guards against a peer with a far larger heap. */
    private boolean fitsOverdraft() {
      memory.caches().reclaim();
      return overdrawnBytes.get() / 2 <= maxBytes;
    }

    private boolean overdraw() {
      isOverdrawn = tryOverdraw(holder);
      if (isOverdrawn) {
        overdrawnBytes.addAndGet(bytes);
        sharedBytes.addAndGet(-bytes);
      }
      return isOverdrawn;
    }

    /** Counts bytes that are held already, or releases some if the change is negative. */
    public void add(long changeBytes) {
      bytes += changeBytes;
      (isOverdrawn ? overdrawnBytes : sharedBytes).addAndGet(changeBytes);
      if (isOverdrawn && bytes == 0) {
        isOverdrawn = false;
        onRepaid();
      }
    }

    public void releaseAll() {
      add(-bytes);
    }
  }
}
