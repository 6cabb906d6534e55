package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.function.Consumer;

/**
 * The shards of a node with their parts. Passes messages from the peers, and news about them, to
 * every part concerned.
 *
 * @param shards in order of their indices
 * @param parts of each shard, in the order in which they are offered its messages
 */
public record Shards(List<Shard> shards, List<List<ShardService>> parts) {

  /** Starts all parts; from any thread, once. */
  public void start() {
    onEach(ShardService::start);
  }

  /** A message has come for a shard; on its loop. */
  public void onMessage(int shard, NodeName from, Message message) {
    if (message instanceof Message.Batch batch) {
      parts.get(shard).forEach(part -> part.onBatch(batch.messages()));
      batch.messages().forEach(one -> onMessage(shard, from, one));
      return;
    }
    if (message instanceof Message.Reply reply) {
      shards.get(shard).calls().onReply(from, reply);
      return;
    }
    for (ShardService part : parts.get(shard)) {
      if (part.onMessage(from, message)) {
        return;
      }
    }
  }

  /** A peer has become reachable or unreachable; from any thread. */
  public void onReachability(NodeName peer, boolean reachable) {
    onEach(part -> part.onReachability(peer, reachable));
    if (!reachable) {
      failCalls(peer);
    }
  }

  /** As {@link ShardService#onGateway}; from any thread. */
  public void onGateway(NodeName gateway, boolean reachable) {
    onEach(part -> part.onGateway(gateway, reachable));
    if (!reachable) {
      failCalls(gateway);
    }
  }

  private void failCalls(NodeName peer) {
    shards.forEach(shard -> shard.loop().execute(() -> shard.calls().onDisconnected(peer)));
  }

  /** As {@link ShardService#onHadUsDown}; from any thread. */
  public void onHadUsDown(NodeName peer) {
    onEach(part -> part.onHadUsDown(peer));
  }

  /** As {@link ShardService#onRing}; from any thread. */
  public void onRing() {
    onEach(ShardService::onRing);
  }

  private void onEach(Consumer<ShardService> action) {
    for (Shard shard : shards) {
      shard.loop().execute(() -> parts.get(shard.index()).forEach(action));
    }
  }
}
