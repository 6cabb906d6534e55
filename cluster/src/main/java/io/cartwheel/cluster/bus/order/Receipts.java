package io.cartwheel.cluster.bus.order;

import io.cartwheel.cluster.bus.route.Router;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.OrderMessages.AwaitDelivery;
import io.cartwheel.cluster.message.OrderMessages.Delivery;
import io.cartwheel.cluster.message.OrderMessages.Status;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.Receipt;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.RequestId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells clients' nodes what has become of the messages that this shard publishes for them. On the
 * shard's loop only.
 */
@NullMarked
final class Receipts {
  /** A node that has not asked for so long has failed, or has never got the receipt. */
  private static final int UNCLAIMED_MILLIS = 60_000;

  /** The latest answers are kept within so many bytes, in case they get lost. */
  private static final int CLOSED_BYTES = 256 << 10;

  private static final int ENTRY_BYTES = 160;

  private static final class Entry {
    private Status status = Status.PENDING;
    private List<Integer> receivers = List.of();
    private @Nullable NodeName asker;
    private long callId;
    private EventLoop.@Nullable Timer expiry;

    long sizeBytes() {
      return ENTRY_BYTES + (long) Long.BYTES * receivers.size();
    }
  }

  private final Shard shard;
  private final Router router;

  /** One for each command that waits. */
  private final Map<RequestId, Entry> open = new LinkedHashMap<>();

  private final Map<RequestId, Entry> closed = new LinkedHashMap<>();
  private long closedBytes;
  private long tickets;

  Receipts(Router router) {
    this.shard = router.shard();
    this.router = router;
  }

  /** A unique id by which messages find this shard. */
  RequestId newTicket() {
    return new RequestId(shard.incarnation(), ++tickets << Message.SHARD_BITS | shard.index());
  }

  void open(Receipt receipt) {
    open.put(receipt.ticket(), new Entry());
  }

  boolean isAnyOpen() {
    return !open.isEmpty();
  }

  void onPublished(Receipt receipt, List<Integer> receivers) {
    Entry entry = Objects.requireNonNull(open.get(receipt.ticket()));
    boolean isConfirmed = !receivers.contains(ClusterBus.UNCONFIRMED);
    entry.status = isConfirmed ? Status.PUBLISHED : Status.UNKNOWN;
    entry.receivers = isConfirmed ? receivers : List.of();
    if (entry.asker != null) {
      close(receipt.ticket(), entry);
    } else {
      entry.expiry = shard.loop().schedule(UNCLAIMED_MILLIS, () -> close(receipt.ticket(), entry));
    }
  }

  void onWithheld(Receipt receipt) {
    Entry entry = Objects.requireNonNull(open.get(receipt.ticket()));
    entry.status = Status.WITHHELD;
    close(receipt.ticket(), entry);
  }

  void onAsked(NodeName from, AwaitDelivery asked) {
    Entry entry = open.getOrDefault(asked.ticket(), closed.get(asked.ticket()));
    if (entry == null) {
      router.send(from, new Delivery(asked.id(), Status.UNKNOWN, List.of()));
      return;
    }
    boolean isRepeated = entry.asker != null;
    entry.asker = from;
    entry.callId = asked.id();
    if (entry.status != Status.PENDING) {
      close(asked.ticket(), entry);
    } else if (isRepeated) {
      answer(entry);
    }
  }

  private void answer(Entry entry) {
    if (entry.asker != null) {
      router.send(entry.asker, new Delivery(entry.callId, entry.status, entry.receivers));
    }
  }

  private void close(RequestId ticket, Entry entry) {
    answer(entry);
    if (open.remove(ticket) == null) {
      return;
    }
    if (entry.expiry != null) {
      entry.expiry.cancel();
    }
    for (Iterator<Entry> oldest = closed.values().iterator();
        closedBytes > CLOSED_BYTES;
        oldest.remove()) {
      closedBytes -= oldest.next().sizeBytes();
    }
    closed.put(ticket, entry);
    closedBytes += entry.sizeBytes();
  }
}
