package io.cartwheel.cluster.node.gateway;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.coordinate.transaction.execute.context.OwnReplica;
import io.cartwheel.cluster.inspect.InspectedReplica;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.node.RequestServices;
import io.cartwheel.cluster.node.ShardLayer;
import io.cartwheel.cluster.replica.rows.disk.SystemStore;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.shard.LocalRows;
import java.util.List;

/** What a gateway's services find in place of a replica. */
final class NoReplica implements RequestServices.Replica {
  private final NoRows rows = new NoRows();
  private final List<PauseWatch> pauses;
  private final Pack.Limits packing;

  NoReplica(ShardLayer layer) {
    NodeSettings settings = layer.control.settings;
    this.pauses =
        layer.shards.stream()
            .map(shard -> new PauseWatch(shard, settings.timeouts().missedAfter()))
            .toList();
    this.packing = settings.limits().packing();
  }

  @Override
  public LocalRows rows(int shard) {
    return rows;
  }

  @Override
  public LocalElements elements(int shard) {
    return rows;
  }

  @Override
  public PauseWatch syncState(int shard) {
    return pauses.get(shard);
  }

  @Override
  public OwnReplica forExecutors() {
    return new OwnReplica(List.of(), packing);
  }

  @Override
  public InspectedReplica forInspector() {
    return InspectedReplica.NONE;
  }

  @Override
  public SystemStore systemStore() {
    return SystemStore.NONE;
  }

  @Override
  public boolean startedEmpty() {
    return true;
  }
}
