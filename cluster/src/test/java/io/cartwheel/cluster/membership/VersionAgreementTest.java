package io.cartwheel.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.StoredVersion;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.membership.stored.VersionStore;
import java.util.List;
import org.junit.jupiter.api.Test;

class VersionAgreementTest {
  private static final int OLDEST = DataFormat.SUPPORTED.oldest();
  private static final int NEWEST = DataFormat.SUPPORTED.newest();

  @Test
  void nodeWithoutARing_activatesNothing_andSoStillMeetsItsSeeds() {
    SimulatedTime time = new SimulatedTime(1);
    VirtualNetwork network = new VirtualNetwork(time, message -> message);
    List<String> seeds = List.of("10.0.0.1:16379", "10.0.0.2:16379");
    SimulatedMember early = new SimulatedMember(time, network, "a", seeds.get(0), seeds);
    SimulatedMember late = new SimulatedMember(time, network, "b", seeds.get(1), seeds);
    // As if it had died after it stored the first phase, and before it stored the ring.
    StoredVersion firstPhase = new StoredVersion(OLDEST, NEWEST);
    assertTrue(new VersionStore(early.memory, Build.UNMARKED).tryWrite(firstPhase));

    early.start();
    time.advanceMillis(10_000);

    assertNull(early.table());
    assertEquals(firstPhase, VersionStore.read(early.memory));

    late.start();
    time.advanceMillis(10_000);

    assertEquals(StoredVersion.at(NEWEST), VersionStore.read(early.memory));
    assertEquals(StoredVersion.at(NEWEST), VersionStore.read(late.memory));
  }
}
