package io.cartwheel.resp.server.flow;

import io.cartwheel.cluster.memory.MemoryUse;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.resp.push.ClientsMemory;
import io.cartwheel.resp.push.StateBudget;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Room in this node's memory for everything that its clients make it keep: what they have sent, the
 * words of their commands, and replies until the clients have taken them. There is one for all
 * loops. What connections keep between their commands has a {@link StateBudget}, and the rules
 * below divide the rest. Safe for use by all threads.
 *
 * <p>Small things are counted once they are there, by each loop on its own, and reported here in
 * steps. A connection may go on as long as it has taken less than twice what is left ({@link
 * #mayGrow}). So the largest are stopped first, the others when less is left, and something is
 * always left (the dynamic threshold of Choudhury and Hahne, 1998, by which switches share their
 * buffers).
 *
 * <p>For long things, a word or a reply, room is asked for first ({@link #take}). Those who find
 * none get it in the order in which they asked, so that each can be completed once it has begun;
 * meanwhile an eighth is left for small things. What is larger than there will ever be room for
 * gets it once the others take no more than half. Beyond a quarter of the room, long things also
 * wait for the node's total.
 *
 * <p>A connection in a long MULTI releases nothing before it gets more, so several could wait for
 * each other. They ask with {@link #takeMore}: one at a time gets the <em>overdraft</em>, with
 * which it completes its request whether or not there is room.
 *
 * <p>A connection that waits for a long thing also keeps its small ones: its input, and its later
 * commands. So does a blocked client. Those bytes are <em>pinned</em>, and many connections can pin
 * all the memory. So once the queue has stood still for a second, pinned bytes no longer count
 * against it.
 */
public final class ClientBudget implements ClientsMemory {
  /** A connection may take this many times what is left. */
  private static final int GREED = 2;

  /**
   * Every connection may take this much, so that small commands are carried out however much the
   * others keep.
   */
  private static final int LITTLE_BYTES = 1024;

  /** One part in this many is left for small things. */
  private static final int SMALL_SHARE = 8;

  /** One part in this many is the clients' whatever the node's other budgets hold. */
  private static final int GUARANTEED_SHARE = 4;

  /**
   * A long value is copied about so often on its way to peers and disk; the total must allow it.
   */
  private static final int COPIES = 4;

  /** A request that holds more than one part in this many grows only within the guarantee. */
  private static final int LARGE_SHARE = 32;

  /** Someone who asks for room. */
  public interface Taker {
    /** There is room for what was asked for, and it has been taken. From any thread. */
    void onCapacity(long bytes);
  }

  private record Waiting(Taker taker, long bytes, long ownBytes, long arrival) {}

  private record Growing(Object holder, Waiting asked) {}

  private final LongSupplier maxBytes;
  private final NodeMemory total;
  private final StateBudget state;

  /** Of requests and replies. */
  private final AtomicLong takenBytes = new AtomicLong();

  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private final ArrayDeque<Growing> growing = new ArrayDeque<>();
  private volatile boolean anyWaits;

  /** The holder that has the overdraft. */
  private volatile @Nullable Object debtor;

  /** How often somebody who was waiting has been given room. */
  private volatile long served;

  private long servedAtSecond;
  private long arrivals;
  private long repaid;
  private long forfeited;

  /** Zero unless the queue has stood still during the last second. */
  private long pinnedBytes;

  /**
   * @param maxBytes how much room there is; may change at any time
   */
  public ClientBudget(LongSupplier maxBytes, NodeMemory total) {
    this.maxBytes = maxBytes;
    this.total = total;
    this.state = new StateBudget(maxBytes);
    total.register(MemoryUse.CLIENTS, this::takenBytes);
  }

  @Override
  public long maxBytes() {
    return maxBytes.getAsLong();
  }

  @Override
  public long takenBytes() {
    return takenBytes.get() + state.takenBytes();
  }

  @Override
  public StateBudget state() {
    return state;
  }

  /** The memory for requests and replies. */
  public long workBytes() {
    return state.restBytes();
  }

  /** The part of that which long things may fill. */
  private long longBytes() {
    long workBytes = workBytes();
    return workBytes - workBytes / SMALL_SHARE;
  }

  /** Whether a connection that has taken this much may take more, little by little. */
  public boolean mayGrow(long ownBytes) {
    return ownBytes <= LITTLE_BYTES || ownBytes < GREED * (workBytes() - takenBytes.get());
  }

  /**
   * Whether more is taken than the limit and the overdraft for the longest MULTI together.
   *
   * @param freedBytes taken, but about to be given back
   */
  boolean isOverrun(long freedBytes) {
    return takenBytes.get() - freedBytes - workBytes() > maxBytes() / 2;
  }

  /** This much more has been taken, whether or not there was room; given back if it is negative. */
  @Override
  public void count(long changeBytes) {
    takenBytes.addAndGet(changeBytes);
    if (changeBytes < 0) {
      retry();
    } else if (!anyWaits) {
      total.caches().reclaim();
    }
  }

  /**
   * Whether somebody waits for room: then everything that is given back must be reported at once.
   */
  boolean anyWaits() {
    return anyWaits;
  }

  /**
   * Takes room for something long. If there is none, the taker is told once there is.
   *
   * @param ownBytes what the connection has already taken
   */
  synchronized boolean take(long bytes, long ownBytes, Taker taker) {
    // Set before looking at what is taken: whoever gives back later sees it, and looks here.
    anyWaits = true;
    Waiting asked = new Waiting(taker, bytes, ownBytes, ++arrivals);
    boolean fits = waiting.isEmpty() && fits(asked, 0);
    if (fits) {
      takenBytes.addAndGet(bytes);
    } else {
      waiting.add(asked);
    }
    updateAnyWaits();
    return fits;
  }

  /**
   * As {@link #take}, for a holder that cannot release what it has before it gets this.
   *
   * @param holder has the overdraft afterwards if {@link #isDebtor} says so, and must {@link
   *     #repay}
   */
  synchronized boolean takeMore(Object holder, long bytes, long heldBytes, Taker taker) {
    anyWaits = true;
    Growing request = new Growing(holder, new Waiting(taker, bytes, heldBytes, ++arrivals));
    boolean isAdmitted = admit(request);
    if (isAdmitted) {
      takenBytes.addAndGet(bytes);
    } else {
      growing.add(request);
    }
    updateAnyWaits();
    return isAdmitted;
  }

  /** Whether a request may grow; gives it the overdraft if it needs that, and can have it. */
  private boolean admit(Growing request) {
    Waiting asked = request.asked;
    boolean isLarge = asked.ownBytes > workBytes() / LARGE_SHARE;
    // Large requests could keep the guarantee full for good, and starve those that hold nothing
    // yet.
    if (isLarge ? (waiting.isEmpty() && fitsGuarantee(asked.bytes)) : fits(asked, 0)) {
      return true;
    }
    // Debtors that fall silent pass the overdraft on, and must not pile up.
    long othersBytes = takenBytes.get() - Math.max(asked.ownBytes, pinnedBytes);
    if (debtor == null && othersBytes - workBytes() / SMALL_SHARE <= workBytes()) {
      debtor = request.holder;
    }
    return isDebtor(request.holder);
  }

  boolean isDebtor(Object holder) {
    return debtor == holder;
  }

  /** Passes the overdraft on, if this holder has it. */
  synchronized void repay(Object holder) {
    if (isDebtor(holder)) {
      repaid++;
      debtor = null;
      serve();
    }
  }

  /** The same for a holder whose client has fallen silent. */
  synchronized void forfeit(Object holder) {
    if (isDebtor(holder)) {
      forfeited++;
      debtor = null;
      serve();
    }
  }

  public synchronized CrowdEviction.Overdraft overdraft() {
    return new CrowdEviction.Overdraft(!growing.isEmpty(), debtor != null, repaid, forfeited);
  }

  /**
   * Serves the latest arrivals first (adaptive LIFO). Clients that have announced long words, or
   * asked for long replies, can only be found silent one memoryful at a time, and thousands more of
   * them may be in the queue.
   */
  public synchronized void preferNewest() {
    List<Waiting> newestFirst =
        waiting.stream().sorted(Comparator.comparingLong(Waiting::arrival).reversed()).toList();
    waiting.clear();
    waiting.addAll(newestFirst);
  }

  /** Whether so many more bytes stay within the part that needs no asking. */
  boolean fitsGuarantee(long bytes) {
    return takenBytes.get() + bytes <= workBytes() / GUARANTEED_SHARE;
  }

  private boolean fitsTotal(long bytes) {
    return COPIES * bytes <= total.spareBytes(MemoryUse.CLIENTS);
  }

  /** Serves those who wait, if it can. Other budgets do not report what they release. */
  void retry() {
    if (anyWaits) {
      serve();
    }
  }

  /**
   * Takes room for something long that nobody waits for yet. Only half of the room is for such
   * things.
   */
  public boolean takeAhead(long bytes) {
    boolean fits =
        !anyWaits
            && takenBytes.get() + bytes <= workBytes() / 2
            && (fitsGuarantee(bytes) || fitsTotal(bytes));
    if (fits) {
      takenBytes.addAndGet(bytes);
    }
    return fits;
  }

  /** The taker no longer wants what it has asked for. */
  void forget(Taker taker) {
    if (anyWaits) {
      synchronized (this) {
        waiting.removeIf(one -> one.taker == taker);
        growing.removeIf(one -> one.asked.taker == taker);
        serve();
      }
    }
  }

  private synchronized void serve() {
    for (int left = growing.size(); left > 0; left--) {
      Growing request = growing.remove();
      if (admit(request)) {
        grant(request.asked);
      } else {
        growing.add(request);
      }
    }
    while (!waiting.isEmpty() && fits(waiting.peek(), pinnedBytes)) {
      grant(waiting.remove());
    }
    updateAnyWaits();
  }

  private synchronized void grant(Waiting asked) {
    // Silent clients pass the overdraft around for ever, which must not put off every eviction.
    if (asked.bytes > 0 || asked.ownBytes > SessionBudget.HOLDING_BYTES) {
      served++;
    }
    takenBytes.addAndGet(asked.bytes);
    asked.taker.onCapacity(asked.bytes);
  }

  private void updateAnyWaits() {
    anyWaits = !waiting.isEmpty() || !growing.isEmpty();
  }

  private boolean fits(Waiting asked, long ignoredBytes) {
    long most = longBytes();
    long taken = takenBytes.get();
    long othersBytes = taken - Math.max(asked.ownBytes, ignoredBytes);
    return (taken + asked.bytes <= most || othersBytes <= most / 2)
        && (fitsTotal(asked.bytes) || fitsGuarantee(-asked.ownBytes));
  }

  /**
   * A second has passed.
   *
   * @param pinnedBytes the small things of the connections that wait. Long things must be left out,
   *     or each grant would make way for the next.
   */
  public synchronized void onSecond(long pinnedBytes) {
    this.pinnedBytes = anyWaits && served == servedAtSecond ? pinnedBytes : 0;
    servedAtSecond = served;
    retry();
  }

  /** Changes whenever somebody who was waiting has been given room. */
  public long served() {
    return served;
  }

  /** Whether somebody waits for room, or no long thing would get any. */
  public boolean isShort() {
    return anyWaits || takenBytes.get() > longBytes();
  }

  /**
   * How much room is lacking: what has been taken beyond the limit, and what those who wait want.
   */
  public synchronized long lackingBytes() {
    long wanted = waiting.stream().mapToLong(Waiting::bytes).sum();
    for (Growing request : growing) {
      wanted += fits(request.asked, 0) ? 0 : request.asked.bytes;
    }
    return Math.max(0, takenBytes.get() - (wanted > 0 ? longBytes() : workBytes())) + wanted;
  }
}
