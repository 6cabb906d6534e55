package io.cartwheel.cluster.node;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.ShardService;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies of what the nodes store: has the others make theirs, has this one's made when they ask,
 * and finds out who has the oldest. Safe for use by all threads.
 */
public final class Checkpoints {
  private final Shard shard;
  private final int timeoutMillis;
  private volatile @Nullable Maker maker;

  /** Makes the copies of this node; called on a loop, so it must not wait. */
  public interface Maker {
    /** Begins one, unless one is being made. */
    void begin();

    /** When the latest was complete, since 1970. */
    long lastMillis();
  }

  /**
   * @param shard that gets the messages which name none
   * @param timeoutMillis how long to wait for what others tell
   */
  Checkpoints(Shard shard, int timeoutMillis) {
    this.shard = shard;
    this.timeoutMillis = timeoutMillis;
  }

  /** From now on others may ask for copies; before, they get no answer. */
  public void serve(Maker own) {
    maker = own;
  }

  /** Asks all peers that can be reached to begin a copy. */
  public void beginElsewhere() {
    shard
        .loop()
        .execute(
            () -> {
              for (NodeName peer : shard.ring().reachable()) {
                shard.calls().tell(peer, id -> new Message.Checkpoint(id, true));
              }
            });
  }

  /**
   * Finds the oldest of the latest copies of all nodes that can be reached.
   *
   * @param ownMillis when this node's was complete, since 1970
   * @param done told on a loop, at the latest when the others have been silent for too long
   */
  public void oldest(long ownMillis, LongConsumer done) {
    shard.loop().execute(() -> new Asking(ownMillis, done).start());
  }

  /** The part of the shard that answers others. */
  ShardService part() {
    return (from, message) -> {
      if (!(message instanceof Message.Checkpoint asked)) {
        return false;
      }
      Maker own = maker;
      if (own != null) {
        if (asked.begin()) {
          own.begin();
        }
        shard.send(from, new Message.CheckpointTold(asked.id(), own.lastMillis()));
      }
      return true;
    };
  }

  /** One question to all others. */
  private final class Asking implements Calls.Answer {
    private final LongConsumer done;
    private final List<Long> open = new ArrayList<>();
    private long oldestMillis;
    private EventLoop.@Nullable Timer timer;

    Asking(long ownMillis, LongConsumer done) {
      this.oldestMillis = ownMillis;
      this.done = done;
    }

    void start() {
      for (NodeName peer : shard.ring().reachable()) {
        long id = shard.calls().ask(peer, call -> new Message.Checkpoint(call, false), this);
        if (id != 0) {
          open.add(id);
        }
      }
      if (open.isEmpty()) {
        done.accept(oldestMillis);
      } else {
        timer = shard.loop().schedule(timeoutMillis, this::end);
      }
    }

    @Override
    public void onReply(NodeName from, Message.Reply reply) {
      if (reply instanceof Message.CheckpointTold told) {
        oldestMillis = Math.min(oldestMillis, told.lastMillis());
      }
      onEnded(reply.id());
    }

    @Override
    public void onDisconnected(long id, NodeName peer) {
      onEnded(id);
    }

    private void onEnded(long id) {
      shard.calls().close(id);
      if (open.remove(id) && open.isEmpty()) {
        end();
      }
    }

    private void end() {
      if (timer != null) {
        timer.cancel();
      }
      open.forEach(shard.calls()::close);
      done.accept(oldestMillis);
    }
  }
}
