package io.cartwheel.cluster.node;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.membership.lease.Leases;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Batcher;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shards;
import io.cartwheel.cluster.site.Sites;
import io.cartwheel.cluster.transport.Network;
import io.cartwheel.cluster.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends a shard's messages on their way: to this node, to a peer in a batch, or to another site.
 */
public final class MessageRouter {
  private final NodeName self;
  private final Leases lease;
  private final List<EventLoop> loops;
  private final List<Batcher> batchers = new ArrayList<>();

  /** By shard; empty if the directory needs no confirmation. */
  private final List<HeldMessages> held = new ArrayList<>();

  /** Set by {@link #routeTo}, because the shards are made with this outbox. */
  @SuppressWarnings("NullAway.Init")
  private Shards shards;

  private @Nullable Sites sites;

  /** Null before the start. */
  private volatile Network.@Nullable Links links;

  MessageRouter(Ring ring, Leases lease, List<EventLoop> loops) {
    this.lease = lease;
    this.self = ring.self();
    this.loops = loops;
    for (EventLoop loop : loops) {
      batchers.add(new Batcher(batchers.size(), loop, this::transmit, ring.health()::mayBeServing));
    }
  }

  /** Before the first message. */
  void routeTo(Shards shards, @Nullable Sites sites) {
    this.shards = shards;
    this.sites = sites;
  }

  /** Before the start: has the shards' messages to each peer wait for {@link #onConfirmed}. */
  public void holdUntilConfirmed() {
    loops.forEach(loop -> held.add(new HeldMessages()));
  }

  public void onConfirmed(NodeName peer) {
    onEachShard(
        shard -> held.get(shard).onConfirmed(peer).forEach(one -> transmit(shard, peer, one)));
  }

  void onDisconnected(NodeName peer) {
    onEachShard(shard -> held.get(shard).onDisconnected(peer));
    if (lease.forbidsRequestsTo(peer)) {
      // A refused batch must not be retried under the next lease.
      dropBatches(peer);
    }
  }

  void forget(NodeName gateway) {
    onEachShard(shard -> held.get(shard).forget(gateway));
    dropBatches(gateway);
  }

  private void dropBatches(NodeName peer) {
    for (int shard = 0; shard < loops.size(); shard++) {
      Batcher batcher = batchers.get(shard);
      loops.get(shard).execute(() -> batcher.forget(peer));
    }
  }

  private void onEachShard(IntConsumer task) {
    IntStream.range(0, held.size())
        .forEach(shard -> loops.get(shard).execute(() -> task.accept(shard)));
  }

  void open(Network.Links opened) {
    links = opened;
  }

  void close() {
    Network.Links opened = links;
    if (opened != null) {
      opened.close();
    }
  }

  public boolean send(int shard, NodeName to, Message message) {
    if (to.equals(self)) {
      int receiver = Transport.shardOf(message, loops.size());
      loops.get(receiver).execute(() -> shards.onMessage(receiver, to, message));
      return true;
    }
    if (sites != null && sites.isRemote(to)) {
      return sites.send(shard, to, message);
    }
    return shard == Share.CONTROL
        ? transmit(shard, to, message)
        : batchers.get(shard).send(to, message);
  }

  private boolean transmit(int shard, NodeName to, Message message) {
    Network.Links opened = links;
    if (opened == null) {
      return false;
    } else if (shard != Share.CONTROL
        && lease.forbidsRequestsTo(to)
        && !(message instanceof Message.Reply)) {
      return false;
    } else if (shard != Share.CONTROL && !held.isEmpty() && held.get(shard).mustHold(to)) {
      boolean isLinked = opened.silentNanos(to) != Long.MAX_VALUE;
      return isLinked && held.get(shard).hold(to, message);
    }
    return opened.send(shard, to, message);
  }
}
