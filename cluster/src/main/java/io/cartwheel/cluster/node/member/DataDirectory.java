package io.cartwheel.cluster.node.member;

import com.codahale.metrics.Gauge;
import io.cartwheel.cluster.membership.stored.StartRefusedException;
import io.cartwheel.cluster.node.NodeContext;
import io.cartwheel.cluster.node.NodePorts;
import io.cartwheel.cluster.node.admin.NodeMetrics;
import io.cartwheel.cluster.replica.rows.disk.FreeSpace;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.salvage.LostRows;
import io.cartwheel.cluster.replica.salvage.SalvageRecovery;
import io.cartwheel.storage.StorageEngine;
import org.jspecify.annotations.Nullable;

/**
 * Opens a member's data directory, and completes what a crash or a salvage has left undone there.
 */
final class DataDirectory {
  final FreeSpace space;
  final NodeStore store;

  /** What salvages have left to be replaced, as of the start; null for nothing. */
  final @Nullable LostRows lostRows;

  DataDirectory(NodeContext context) {
    NodePorts ports = context.ports();
    StorageEngine engine = ports.engine();
    this.space =
        new FreeSpace(
            ports.space().leaving(engine::compactionRoomBytes, engine.logRoomBytes()),
            engine::waitingBytes,
            ports.io(),
            ports.control(),
            context.metrics());
    RollbackRecovery.run(engine, ports.random()::nextLong);
    SalvageRecovery.run(engine);
    FreshStart.run(engine, context.settings());
    this.store = NodeStore.open(engine, context.settings().partitions(), ports.random()::nextLong);
    this.lostRows = LostRows.read(store);
    if (lostRows != null && lostRows.hasNoGoodCopy()) {
      throw new StartRefusedException(
          SalvageCheck.withoutGoodCopy(lostRows, "no other owner has a good copy"));
    }
    long salvages = store.salvages();
    context.metrics().register(NodeMetrics.SALVAGES, (Gauge<Long>) () -> salvages);
  }
}
