package io.cartwheel.cluster.bus;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Asks all owners of a key that can be reached to tell of its next change. On the shard's loop
 * only.
 */
final class TrackOperation implements Calls.Answer {
  private final Shard shard;
  private final Consumer<Boolean> done;
  private final List<Long> open = new ArrayList<>();
  private EventLoop.Timer timer = () -> {};

  /**
   * @param done told within the timeout whether all of them will, and one at least
   */
  TrackOperation(Shard shard, Consumer<Boolean> done) {
    this.shard = shard;
    this.done = done;
  }

  void start(EntryId entry, long readMillis, int timeoutMillis) {
    timer = shard.loop().schedule(timeoutMillis, () -> end(false));
    if (shard.ring().table() != null) {
      Owners owners = shard.ring().ownersOf(entry);
      long nowMillis = Math.min(readMillis, shard.hybrid().expiry().nowMillis());
      LongFunction<Message> question =
          id -> new EventMessages.Track(id, owners.partition(), owners.epoch(), entry, nowMillis);
      for (NodeName owner : owners.committed()) {
        if (shard.health().isReachable(owner)) {
          open.add(shard.calls().ask(owner, question, this));
        }
      }
    }
    if (open.isEmpty() || open.contains(0L)) {
      end(false);
    }
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    open.remove(Long.valueOf(reply.id()));
    boolean isTracked = reply instanceof EventMessages.Tracked;
    if (!isTracked || open.isEmpty()) {
      end(isTracked);
    }
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    end(false);
  }

  private void end(boolean isTracked) {
    timer.cancel();
    open.forEach(shard.calls()::close);
    done.accept(isTracked);
  }
}
