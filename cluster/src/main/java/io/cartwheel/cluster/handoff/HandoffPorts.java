package io.cartwheel.cluster.handoff;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.hints.HintBudget;
import io.cartwheel.cluster.replica.hints.HintTable;
import io.cartwheel.cluster.replica.hints.Hints;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.Walker;
import io.cartwheel.cluster.shard.PeerHealth;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;

/**
 * What a shard's handoff works with.
 *
 * @param rows of the shard
 * @param walker paces the passes over these rows
 * @param hints of the shard
 * @param budget of the node
 */
public record HandoffPorts(
    Shard shard, RowStore rows, Walker walker, Hints hints, HintBudget budget) {
  EventLoop loop() {
    return shard.loop();
  }

  HintTable hintTable() {
    return hints.table();
  }

  Ring ring() {
    return shard.ring();
  }

  PeerHealth health() {
    return shard.health();
  }
}
