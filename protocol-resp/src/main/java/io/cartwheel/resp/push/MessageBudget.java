package io.cartwheel.resp.push;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The part of the clients' memory that published messages take, from their arrival at this node
 * until their subscribers have read them. While it is full, publishers wait. Safe for use by all
 * threads.
 */
public final class MessageBudget {
  /** Messages may take one part in this many of the clients' memory. */
  private static final int SHARE = 2;

  /** A smaller part while other clients have filled that memory. */
  private static final int CROWDED_SHARE = 16;

  /**
   * More on the way to a busy event loop would reach its subscribers faster than any could read.
   */
  private static final int MAX_TRANSIT_BYTES = 4 << 20;

  private final ClientsMemory clients;
  private final MessageBacklog backlog;
  private final AtomicLong transitBytes = new AtomicLong();
  private final AtomicLong unreadBytes = new AtomicLong();
  private final AtomicLong refusals = new AtomicLong();

  public MessageBudget(ClientsMemory clients) {
    this.clients = clients;
    this.backlog = new MessageBacklog(clients);
  }

  ClientsMemory clients() {
    return clients;
  }

  /** The messages that have yet to leave this node. */
  public MessageBacklog backlog() {
    return backlog;
  }

  /** Whether another message may be delivered now. */
  boolean admits() {
    long maxBytes = clients.maxBytes();
    if (unreadBytes.get() > maxBytes / (clients.takenBytes() < maxBytes ? SHARE : CROWDED_SHARE)) {
      refusals.incrementAndGet();
      return false;
    }
    return transitBytes.get() <= Math.min(MAX_TRANSIT_BYTES, maxBytes / CROWDED_SHARE);
  }

  /** Grows while publishers wait for subscribers to read. */
  public long refusals() {
    return refusals.get();
  }

  /** A change of a subscriber's own output, which its session counts in the parent. */
  public void countOutput(long changeBytes) {
    unreadBytes.addAndGet(changeBytes);
  }

  void countPayload(long changeBytes) {
    unreadBytes.addAndGet(changeBytes);
    clients.count(changeBytes);
  }

  void countTransit(long changeBytes) {
    transitBytes.addAndGet(changeBytes);
  }
}
