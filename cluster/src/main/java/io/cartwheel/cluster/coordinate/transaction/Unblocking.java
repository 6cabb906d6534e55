package io.cartwheel.cluster.coordinate.transaction;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.VoteMessages.Unblock;
import io.cartwheel.cluster.message.VoteMessages.Unblocked;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.shard.Handlers;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.ShardService;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Gives up the locks that only lost witnesses could decide, at every member that can be reached.
 *
 * @param shards all, in order of their indices
 */
@NullMarked
record Unblocking(List<ParticipantShard> shards) implements ShardService {
  private RequestShard home() {
    return shards.getFirst().shard();
  }

  @Override
  public void register(Handlers handlers) {
    handlers.on(
        Unblock.class,
        (from, asked) ->
            unblockFrom(0, 0, locks -> home().send(from, new Unblocked(asked.id(), locks))));
  }

  /** From any thread. Tells how many locks have ended, at all members together. */
  void start(IntConsumer done) {
    unblockFrom(0, 0, own -> new Round(home(), own, done).start());
  }

  private void unblockFrom(int index, int freed, IntConsumer done) {
    if (index == shards.size()) {
      home().loop().execute(() -> done.accept(freed));
    } else {
      ParticipantShard shard = shards.get(index);
      shard
          .shard()
          .loop()
          .execute(() -> unblockFrom(index + 1, freed + shard.locks().unblock(), done));
    }
  }

  private static final class Round extends Operation implements Calls.Answer {
    private final IntConsumer done;
    private int freed;
    private int awaited;

    Round(RequestShard shard, int freed, IntConsumer done) {
      super(shard);
      this.freed = freed;
      this.done = done;
    }

    void start() {
      Ring ring = shard.ring();
      if (ring.table() != null && ring.isActive(Feature.STRICT_QUORUMS)) {
        for (NodeName peer : shard.health().reachable()) {
          awaited += !peer.equals(shard.self()) && call(peer, this, Unblock::new) != 0 ? 1 : 0;
        }
      }
      setTimer(awaited == 0 ? 0 : shard.settings().requestTimeoutNanos());
    }

    @Override
    public void onReply(NodeName from, Message.Reply reply) {
      closeCall(reply.id());
      freed += reply instanceof Unblocked told ? told.locks() : 0;
      if (--awaited == 0) {
        onTimer();
      }
    }

    @Override
    protected void onTimer() {
      end();
      done.accept(freed);
    }
  }
}
