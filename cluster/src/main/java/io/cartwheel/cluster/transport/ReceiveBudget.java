package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.environment.ByteBudget;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Room for the messages received on all connections of a node, until they are complete and their
 * loop has taken them.
 *
 * <p>Long messages leave room for those of other links: a link never gets more than what stays
 * free, so that a single link has at most half of the room, and each of two links a third. The
 * place of the outsized message ({@link ByteBudget}) goes round: the link that had it last gives
 * way to those that were refused meanwhile.
 *
 * <p>Messages that may not be refused wait for their turn, and while any of them waits, no other
 * long message gets room. Those already in will leave, whatever becomes of those that wait, so each
 * gets its turn.
 *
 * <p>Safe for use by all threads.
 */
final class ReceiveBudget {
  /** How much of the room one link has, for long messages. */
  static final class Share {
    private long bytes;
  }

  private record Waiter(Share share, long bytes, Runnable onCapacity) {}

  private final ByteBudget budget;
  private final Queue<Waiter> waiting = new ArrayDeque<>();
  private volatile boolean isAwaited;

  /**
   * The link that had the outsized message last, and whether another one has been refused since.
   */
  private @Nullable Share lastOutsized;

  private boolean othersWantOutsized;

  ReceiveBudget(ByteBudget budget) {
    this.budget = budget;
  }

  /** Takes room for a short message; false if there is none. */
  boolean takeShort(long bytes) {
    return budget.take(bytes);
  }

  void giveBackShort(long bytes) {
    budget.giveBack(bytes);
    if (isAwaited) {
      serve();
    }
  }

  /** Takes room for a long message of a link; false if there is none for it. */
  synchronized boolean take(Share share, long bytes) {
    if (!waiting.isEmpty()) {
      return false;
    }
    if (budget.isOutsized(bytes)) {
      return takeOutsized(share, bytes);
    }
    boolean isFair = share.bytes + bytes <= budget.maxBytes() - budget.sharedBytes();
    if (!isFair || !budget.take(bytes)) {
      return false;
    }
    share.bytes += bytes;
    return true;
  }

  private boolean takeOutsized(Share share, long bytes) {
    boolean isLast = share == lastOutsized;
    if (isLast && othersWantOutsized) {
      // Only once: those others may not come again.
      othersWantOutsized = false;
      return false;
    }
    if (!budget.take(bytes)) {
      othersWantOutsized |= !isLast;
      return false;
    }
    lastOutsized = share;
    othersWantOutsized = false;
    return true;
  }

  /**
   * Takes room for a long message of a link as soon as there is some.
   *
   * @param onCapacity called once it has been taken, on any thread, perhaps before this returns
   */
  void await(Share share, long bytes, Runnable onCapacity) {
    synchronized (this) {
      waiting.add(new Waiter(share, bytes, onCapacity));
      isAwaited = true;
    }
    serve();
  }

  /** Gives back the room of one long message. */
  void giveBack(Share share, long bytes) {
    synchronized (this) {
      budget.giveBack(bytes);
      share.bytes -= budget.isOutsized(bytes) ? 0 : bytes;
    }
    if (isAwaited) {
      serve();
    }
  }

  private void serve() {
    for (Waiter next = nextServed(); next != null; next = nextServed()) {
      next.onCapacity.run();
    }
  }

  /**
   * Gives room to the first that waits, and returns it; null if none waits or there is no room for
   * it.
   */
  private synchronized @Nullable Waiter nextServed() {
    Waiter first = waiting.peek();
    if (first == null || !budget.take(first.bytes)) {
      return null;
    }
    waiting.remove();
    isAwaited = !waiting.isEmpty();
    first.share.bytes += budget.isOutsized(first.bytes) ? 0 : first.bytes;
    return first;
  }

  /** What is taken now. */
  long bytes() {
    return budget.bytes();
  }
}
