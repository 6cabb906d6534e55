package io.cartwheel.cluster.bus;

import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Takes the notices that come to a node, each batch once, and sees to it that the others know what
 * this node wants. On the loop of the first shard, except for the listener's getter and setter.
 */
final class Inbox {
  /**
   * So many streams of a node are remembered: one for each shard that it may have. Those of its
   * earlier processes go first.
   */
  private static final int MAX_STREAMS = 1 << Message.SHARD_BITS;

  /** How often a listener that has no memory is asked again. */
  private static final int RETRY_MILLIS = 1;

  /** A batch, with the outcomes of those of its notices that have been taken so far. */
  private static final class Taken {
    private final NodeName from;
    private final long number;
    private final List<Integer> receivers = new ArrayList<>();
    private final ArrayDeque<ClusterEvent> left;

    /** The latest call that has brought it. */
    private long callId;

    Taken(NodeName from, EventMessages.Notify batch) {
      this.from = from;
      this.number = batch.number();
      this.left = new ArrayDeque<>(batch.notices());
      this.callId = batch.id();
    }
  }

  private final Shard shard;
  private final Interests interests;
  private final EventStreams streams;
  private final Changes changes;

  /** The latest batch of each stream. */
  private final Map<NodeName, Map<Long, Taken>> taken = new TreeMap<>();

  /** Batches that wait for the listener, at most one of each stream. */
  private final ArrayDeque<Taken> paused = new ArrayDeque<>();

  private boolean retryComes;
  private ClusterEvent.Interest own = new ClusterEvent.Interest(0, List.of());
  private boolean hasWanted;
  private volatile ClusterBus.Listener listener = new ClusterBus.Listener() {};

  Inbox(Shard shard, Interests interests, EventStreams streams) {
    this.shard = shard;
    this.interests = interests;
    this.streams = streams;
    ChangeBursts bursts = new ChangeBursts(shard.loop(), burst -> listener.onChanged(burst));
    this.changes = new Changes(shard, bursts::onWrite);
  }

  void listen(ClusterBus.Listener next) {
    listener = next;
  }

  ClusterBus.Listener listener() {
    return listener;
  }

  /** As {@link ClusterBus#want}. */
  void want(ClusterEvent.Interest interest, Runnable done) {
    own = interest;
    hasWanted |= !interest.isEmpty();
    if (hasWanted) {
      int nodes = shard.ring().reachable().size() + 1;
      streams.tellAll(
          interest,
          known -> {
            if (known < nodes) {
              shard.ring().reachable().forEach(this::beginAnew);
            }
            done.run();
          });
    } else {
      done.run();
    }
  }

  void onNotify(NodeName from, EventMessages.Notify batch) {
    Map<Long, Taken> ofNode = taken.computeIfAbsent(from, node -> new LinkedHashMap<>());
    Taken last = ofNode.get(batch.stream());
    if (last == null || batch.number() > last.number) {
      // The sender has given up an earlier batch that still waits, and reports the gap.
      paused.remove(last);
      Taken next = new Taken(from, batch);
      ofNode.put(batch.stream(), next);
      if (ofNode.size() > MAX_STREAMS) {
        paused.remove(ofNode.remove(ofNode.keySet().iterator().next()));
      }
      paused.add(next);
      resume();
    } else if (batch.number() == last.number && last.left.isEmpty()) {
      shard.send(from, new EventMessages.Notified(batch.id(), last.receivers));
    } else if (batch.number() == last.number && batch.id() != last.callId) {
      // A call takes one reply: as at a lock, the earlier one tells the sender to keep asking.
      shard.send(from, new Message.Locked(last.callId));
      last.callId = batch.id();
    }
  }

  /** Takes what the listener admits, of the oldest batch first, and answers complete batches. */
  private void resume() {
    for (int count = paused.size(); count > 0; count--) {
      Taken batch = paused.remove();
      while (!batch.left.isEmpty() && admits(batch.left.element())) {
        batch.receivers.add(take(batch.from, batch.left.remove()));
      }
      changes.onBatchEnded();
      if (batch.left.isEmpty()) {
        shard.send(batch.from, new EventMessages.Notified(batch.callId, batch.receivers));
      } else {
        paused.add(batch);
      }
    }
    if (!paused.isEmpty() && !retryComes) {
      retryComes = true;
      shard
          .loop()
          .schedule(
              RETRY_MILLIS,
              () -> {
                retryComes = false;
                resume();
              });
    }
  }

  private boolean admits(ClusterEvent notice) {
    boolean isMessage =
        notice instanceof ClusterEvent.Published || notice instanceof ClusterEvent.Happened;
    return !isMessage || listener.admitsMessage();
  }

  /**
   * Returns how many clients a message has reached; 1 for an interest, to tell it from one that was
   * dropped.
   */
  private int take(NodeName from, ClusterEvent notice) {
    if (notice instanceof ClusterEvent.Published published) {
      return listener.onPublished(published.channel(), published.payload(), published.sharded());
    } else if (notice instanceof ClusterEvent.Happened happened) {
      listener.onEvent(happened.entry(), happened.event(), from.equals(shard.self()));
    } else if (notice instanceof ClusterEvent.Changed changed) {
      changes.onTold(changed);
    } else if (notice instanceof ClusterEvent.Called called) {
      listener.onCalled(called.tickets());
    } else if (notice instanceof ClusterEvent.Interest interest) {
      interests.set(from, interest);
      return 1;
    } else {
      beginAnew(from);
    }
    return 0;
  }

  void onReachability(NodeName peer, boolean reachable) {
    if (!reachable && interests.set(peer, null)) {
      streams.to(peer).onGap();
    }
    beginAnew(peer);
  }

  /**
   * A node may have left changes untold, and goes on so until it knows again what this one wants.
   */
  private void beginAnew(NodeName node) {
    if (hasWanted && shard.ring().isReachable(node)) {
      streams
          .to(node)
          .add(
              own,
              known -> {
                listener.onLost();
                if (known == 0) {
                  beginAnew(node);
                }
              });
    } else {
      listener.onLost();
    }
  }
}
