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
  private final LongSupplier wallMicros;
  private final Map<BlockingQueues.Line, WaitQueue<M>> joinable = new HashMap<>();
  private final Map<Long, WaitQueue<M>> byTicket = new LinkedHashMap<>();
  private long lastTicket;

  WaitTable(LongSupplier wallMicros) {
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
    }
    queue.members++;
    return queue;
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

  void remove(WaitQueue<M> queue) {
    withdraw(queue);
    byTicket.remove(queue.place.ticket());
  }
}
