package io.cartwheel.conformance.upgrade;

import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.kit.KeyspaceAdmin;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.sites.DistantSite;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The {@link GatewayUpgrade} of two distant sites, from the first release that has gateways. */
@NullMarked
@Tag("long")
@Tag("upgrade")
@Timeout(1_800)
class GatewaySitesUpgradeTest {
  private final Path oldJars = PreviousRelease.V1_4_0.jars();

  @Test
  void linkedSitesWithGateways_failNoRequest_andKeepEveryWrite() throws Exception {
    try (DistantSite east = new DistantSite("east", this::released);
        DistantSite west = new DistantSite("west", this::released)) {
      for (DistantSite site : List.of(east, west)) {
        KeyspaceAdmin.set(site.cluster.nodes(), "west:", "CONSISTENCY", "transactional");
      }
      west.join(east);
      try (GatewayUpgrade first = upgradeOf("east", east);
          GatewayUpgrade second = upgradeOf("west", west)) {
        first.runWith(second);
      }
    }
  }

  private GatewayUpgrade upgradeOf(String name, DistantSite site) {
    List<TestNode> members = List.copyOf(site.cluster.nodes());
    List<TestNode> gateways = List.of(site.addGateway(), site.addGateway());
    gateways.forEach(this::released);
    return new GatewayUpgrade(name, members, gateways);
  }

  private void released(TestNode node) {
    node.withJars(oldJars)
        .with(KillTest.PATIENT)
        .with("cluster.partitions=16", "keyspaces.default.consistency=transactional");
  }
}
