package io.cartwheel.resp.push;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.ring.NodeName;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's wait queues, by line and by ticket. Callers synchronize on the table.
 *
 * @param <M> a client
 */
final class WaitTable<M> {
  /** What a queue takes besides its key and name, with its entries in the table. */
  private static final int QUEUE_BYTES = 448;

  /** What each client adds to a queue. */
  private static final int CLIENT_BYTES = 192;

  private final LongSupplier wallMicros;
  private final StateBudget memory;
  private final Map<BlockingQueues.Line, WaitQueue<M>> joinable = new HashMap<>();
  private final Map<Long, WaitQueue<M>> byTicket = new LinkedHashMap<>();
  private long lastTicket;
  private long sizeBytes;

  /** The part of {@link #sizeBytes} that the clients' memory has been told. */
  private long countedBytes;

  WaitTable(LongSupplier wallMicros, StateBudget memory) {
    this.memory = memory;
    this.wallMicros = wallMicros;
  }

  long nowMicros() {
    return wallMicros.getAsLong();
  }

  /** Counts a client into the line's shared queue, or into a new one. */
  WaitQueue<M> join(NodeName self, BlockingQueues.Line line, boolean isShared) {
    WaitQueue<M> queue = isShared ? joinable.get(line) : null;
    if (queue == null) {
      queue = new WaitQueue<>(line, new BlockingQueues.Place(self, ++lastTicket), isShared);
      byTicket.put(lastTicket, queue);
      offer(queue);
      sizeBytes += sizeOf(line);
    }
    join(queue);
    return queue;
  }

  void join(WaitQueue<M> queue) {
    queue.members++;
    sizeBytes += CLIENT_BYTES;
  }

  /** Returns whether the member was the last one, so that the queue is gone. */
  boolean leave(WaitQueue<M> queue) {
    sizeBytes -= CLIENT_BYTES;
    if (--queue.members > 0) {
      return false;
    }
    withdraw(queue);
    byTicket.remove(queue.place.ticket());
    sizeBytes -= sizeOf(queue.line);
    return true;
  }

  private static long sizeOf(BlockingQueues.Line line) {
    return (long) QUEUE_BYTES + line.key().bytes().length + line.name().length();
  }

  /** Reports the joins and leaves since the last call to the clients' memory, all at once. */
  void countMemory() {
    long changeBytes = sizeBytes - countedBytes;
    countedBytes = sizeBytes;
    if (changeBytes != 0) {
      memory.count(changeBytes);
    }
  }

  @Nullable WaitQueue<M> find(long ticket) {
    return byTicket.get(ticket);
  }

  List<WaitQueue<M>> all() {
    return List.copyOf(byTicket.values());
  }

  /** Lets newcomers join the queue, unless its line has another. */
  void offer(WaitQueue<M> queue) {
    if (queue.isShared) {
      joinable.putIfAbsent(queue.line, queue);
    }
  }

  /** Keeps newcomers out of the queue. */
  void withdraw(WaitQueue<M> queue) {
    joinable.remove(queue.line, queue);
  }
}
