package io.cartwheel.cluster.reap;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.ShardService;

/**
 * Clears dead rows away in one shard: a {@link Sweeper} finds them, a {@link Reaper} removes them.
 */
public final class ReapShard implements ShardService {
  private final Sweeper sweeper;
  private final Reaper reaper;

  public ReapShard(DeadRows deadRows, ReapPorts ports, ReapMetrics metrics) {
    this.reaper = new Reaper(deadRows, ports, metrics);
    this.sweeper = new Sweeper(deadRows, ports, reaper, metrics);
  }

  @Override
  public void start() {
    sweeper.start();
    reaper.start();
  }

  @Override
  public boolean onMessage(NodeName from, Message message) {
    return reaper.onMessage(from, message);
  }

  @Override
  public void onReachability(NodeName peer, boolean reachable) {
    reaper.onDisturbed();
  }

  @Override
  public void onHadUsDown(NodeName peer) {
    reaper.onDisturbed();
  }
}
