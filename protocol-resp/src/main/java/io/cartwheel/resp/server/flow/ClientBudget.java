package io.cartwheel.resp.server.flow;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Room in this node's memory for everything that its clients make it keep: what they have sent, the
 * words of their commands, and replies until the clients have taken them. There is one for all
 * loops. Safe for use by all threads.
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
 * gets it once the others take no more than half.
 */
public final class ClientBudget {
  /** A connection may take this many times what is left. */
  private static final int GREED = 2;

  /**
   * Every connection may take this much, so that small commands are carried out however much the
   * others keep.
   */
  private static final int LITTLE_BYTES = 1024;

  /** One part in this many is left for small things. */
  private static final int SMALL_SHARE = 8;

  /** Someone who asks for room. */
  public interface Taker {
    /** There is room for what was asked for, and it has been taken. From any thread. */
    void onCapacity(long bytes);
  }

  private record Waiting(Taker taker, long bytes, long ownBytes) {}

  private final LongSupplier maxBytes;
  private final AtomicLong takenBytes = new AtomicLong();
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private volatile boolean anyWaits;

  /** How often somebody who was waiting has been given room. */
  private volatile long served;

  /**
   * @param maxBytes how much room there is; may change at any time
   */
  public ClientBudget(LongSupplier maxBytes) {
    this.maxBytes = maxBytes;
  }

  public long maxBytes() {
    return maxBytes.getAsLong();
  }

  public long takenBytes() {
    return takenBytes.get();
  }

  /** Whether a connection that has taken this much may take more, little by little. */
  public boolean mayGrow(long ownBytes) {
    return ownBytes <= LITTLE_BYTES || ownBytes < GREED * (maxBytes() - takenBytes.get());
  }

  /** This much more has been taken, whether or not there was room; given back if it is negative. */
  void count(long changeBytes) {
    takenBytes.addAndGet(changeBytes);
    if (changeBytes < 0 && anyWaits) {
      serve();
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
    Waiting asked = new Waiting(taker, bytes, ownBytes);
    boolean fits = waiting.isEmpty() && fits(asked);
    if (fits) {
      takenBytes.addAndGet(bytes);
    } else {
      waiting.add(asked);
    }
    anyWaits = !waiting.isEmpty();
    return fits;
  }

  /**
   * Takes room for something long that nobody waits for yet. Only half of the room is for such
   * things.
   */
  public boolean takeAhead(long bytes) {
    boolean fits = !anyWaits && takenBytes.get() + bytes <= maxBytes() / 2;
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
        serve();
      }
    }
  }

  private synchronized void serve() {
    while (!waiting.isEmpty() && fits(waiting.peek())) {
      Waiting first = waiting.poll();
      served++;
      takenBytes.addAndGet(first.bytes);
      first.taker.onCapacity(first.bytes);
    }
    anyWaits = !waiting.isEmpty();
  }

  private boolean fits(Waiting asked) {
    long most = maxBytes() - maxBytes() / SMALL_SHARE;
    long taken = takenBytes.get();
    return taken + asked.bytes <= most || taken - asked.ownBytes <= most / 2;
  }

  /** Changes whenever somebody who was waiting has been given room. */
  public long served() {
    return served;
  }

  /**
   * How much room is lacking: what has been taken beyond the limit, and what those who wait want.
   */
  public synchronized long lackingBytes() {
    long wanted = waiting.stream().mapToLong(Waiting::bytes).sum();
    return Math.max(0, takenBytes.get() - maxBytes()) + wanted;
  }
}
