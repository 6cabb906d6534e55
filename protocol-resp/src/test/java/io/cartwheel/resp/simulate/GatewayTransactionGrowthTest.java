package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.ring.Consistency;
import org.junit.jupiter.api.Tag;

/** The same transactions at a gateway, with transactional keys in place of eventual ones. */
@Tag("long")
@Tag("simulation")
class GatewayTransactionGrowthTest extends TransactionGrowthTest {
  @Override
  Simulation start(int nodes, Consistency level) {
    Simulation cluster = super.start(nodes, level.and(Consistency.TRANSACTIONAL));
    cluster.gateways.addMetered();
    cluster.gateways.startAll();
    return cluster;
  }
}
