package io.cartwheel.cluster.bus;

import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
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

  private record Taken(long number, List<Integer> receivers) {}

  private final Shard shard;
  private final Interests interests;
  private final EventStreams streams;
  private final Changes changes;

  /** The latest batch of each stream. */
  private final Map<NodeName, Map<Long, Taken>> taken = new TreeMap<>();

  private ClusterEvent.Interest own = new ClusterEvent.Interest(0, List.of());
  private boolean hasWanted;
  private volatile ClusterBus.Listener listener = new ClusterBus.Listener() {};

  Inbox(Shard shard, Interests interests, EventStreams streams) {
    this.shard = shard;
    this.interests = interests;
    this.streams = streams;
    this.changes =
        new Changes(shard, change -> listener.onChanged(change.entry(), change.writer()));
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

  void onNotify(NodeName from, Message.Notify batch) {
    Map<Long, Taken> ofNode = taken.computeIfAbsent(from, node -> new LinkedHashMap<>());
    Taken last = ofNode.get(batch.stream());
    if (last == null || batch.number() > last.number) {
      List<Integer> receivers = new ArrayList<>(batch.notices().size());
      batch.notices().forEach(notice -> receivers.add(take(from, notice)));
      last = new Taken(batch.number(), receivers);
      ofNode.put(batch.stream(), last);
      if (ofNode.size() > MAX_STREAMS) {
        ofNode.remove(ofNode.keySet().iterator().next());
      }
    }
    if (batch.number() == last.number) {
      shard.send(from, new Message.Notified(batch.id(), last.receivers));
    }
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
