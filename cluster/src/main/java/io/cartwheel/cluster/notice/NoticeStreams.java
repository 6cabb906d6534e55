package io.cartwheel.cluster.notice;

import java.util.TreeSet;
import java.util.function.LongConsumer;
import io.cartwheel.cluster.message.Notice;
import com.codahale.metrics.Counter;
import java.util.function.IntConsumer;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.environment.ByteBudget;
import java.util.TreeMap;
import java.util.SortedMap;
import io.cartwheel.cluster.shard.Shard;
import java.util.SortedSet;
/** The streams from one shard to all nodes, and the room for what waits in them. On the shard's loop only. */
final class NoticeStreams {
  private final Shard shard;
  private final ByteBudget room;
  private final Counter dropped;
  private final SortedMap<NodeName, NoticeStream> streams = new TreeMap<>();

  NoticeStreams(Shard shard, ByteBudget room, Counter dropped) {
    this.shard = shard;
    this.room = room;
    this.dropped = dropped;
  }

  NoticeStream to(NodeName node) {
    return streams.computeIfAbsent(node, name -> new NoticeStream(shard, name, shard.incarnation()));
  }

  /** Sends a notice for which nobody waits, if there is room for it. */
  void tell(NodeName node, Notice notice) {
    if (takeRoom(notice)) {
      to(node).add(notice, receivers -> giveRoomBack(notice));
    } else {
      to(node).onGap();
    }
  }

  /**
   * Sends a notice to this node and all that can be reached.
   *
   * @param done told how many clients it has reached
   */
  void tellAll(Notice notice, LongConsumer done) {
    SortedSet<NodeName> nodes = new TreeSet<>(shard.ring().reachable());
    nodes.add(shard.self());
    IntConsumer sum = new IntConsumer() {
      private int missing = nodes.size();
      private long reached;

      @Override public void accept(int receivers) {
        reached += receivers;
        missing--;
        if (missing == 0) {
          done.accept(reached);
        }
      }
    };
    nodes.forEach(node -> to(node).add(notice, sum));
  }

  /** Returns false, and counts the notice as dropped, if there is none. */
  boolean takeRoom(Notice notice) {
    boolean found = room.take(notice.sizeBytes());
    if (!found) {
      dropped.inc();
    }
    return found;
  }

  void giveRoomBack(Notice notice) {
    room.giveBack(notice.sizeBytes());
  }

  void onReachability(NodeName peer, boolean reachable) {
    NoticeStream stream = streams.get(peer);
    if (stream != null && reachable) {
      stream.resume();
    } else if (stream != null) {
      stream.drop();
    }
  }
}
