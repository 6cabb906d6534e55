package io.cartwheel.cluster.bus;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.request.RequestEvents;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Position;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The events of one shard's keys. Those of a write are told when it has ended, so that who hears of
 * it can read it; and in the order in which the writes of a slot were stamped, though they may end
 * in another. On the shard's loop only.
 */
final class KeyEvents implements RequestEvents {
  private static final class Held {
    private final List<ClusterEvent.Happened> events = new ArrayList<>(2);
    private boolean hasEnded;
  }

  private final Interests interests;
  private final EventStreams streams;
  private final RelaySender relay;
  private final BlockingQueues lines;
  private final Consumer<EntryId> invalidate;
  private final Map<Integer, ArrayDeque<Held>> bySlot = new TreeMap<>();

  /**
   * @param invalidate has this node's clients drop what they have read of a key
   */
  KeyEvents(
      Interests interests,
      EventStreams streams,
      RelaySender relay,
      BlockingQueues lines,
      Consumer<EntryId> invalidate) {
    this.relay = relay;
    this.lines = lines;
    this.invalidate = invalidate;
    this.interests = interests;
    this.streams = streams;
  }

  @Override
  public boolean areWanted() {
    return interests.isAnyEventWanted();
  }

  @Override
  public Runnable onStamped(List<? extends EntryId> entries, List<Update.Event> events) {
    Held held = new Held();
    for (Update.Event event : events) {
      ClusterEvent.Happened happened =
          new ClusterEvent.Happened(entries.get(event.key()), event.number());
      if (interests.isWanted(event.number()) && streams.reserve(happened)) {
        held.events.add(happened);
      }
    }
    if (held.events.isEmpty()) {
      return () -> {};
    }
    int slot = Position.slot(entries.get(0).position());
    ArrayDeque<Held> queue = bySlot.computeIfAbsent(slot, any -> new ArrayDeque<>(2));
    queue.add(held);
    return () -> {
      held.hasEnded = true;
      release(slot, queue);
    };
  }

  @Override
  public void onReadWithoutOwners(EntryId entry) {
    invalidate.accept(entry);
  }

  @Override
  public BlockingQueues lines() {
    return lines;
  }

  private void release(int slot, ArrayDeque<Held> queue) {
    while (!queue.isEmpty() && queue.element().hasEnded) {
      for (ClusterEvent.Happened happened : queue.remove().events) {
        streams.releaseBudget(happened);
        tellNow(happened);
      }
    }
    if (queue.isEmpty()) {
      bySlot.remove(slot);
    }
  }

  /** Tells of an event after those of the writes that have been stamped. */
  void tell(EntryId entry, int event) {
    onStamped(List.of(entry), List.of(new Update.Event(0, event))).run();
  }

  /** Tells of an event before those of the writes that have not ended. */
  void tellNow(ClusterEvent.Happened happened) {
    interests.inEvent(happened.event(), node -> streams.tell(node, happened));
    if (relay.isNeeded() && interests.isWanted(happened.event()) && streams.reserve(happened)) {
      relay.send(happened, receivers -> streams.releaseBudget(happened));
    }
  }
}
