package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.message.ExchangeMessages;
import io.cartwheel.cluster.message.StreamMessages;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.Copies;
import io.cartwheel.cluster.request.Coordinator.CopiesRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.StorageKey;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How many owners hold a write is never overstated. */
class CopiesTest {
  private static final Coordinator.Span KEY = Coordinator.Span.of(TestUpdates.key("k"), 3);
  private static final Coordinator.Span ALL =
      new Coordinator.Span(StorageKey.startOf(0), StorageKey.END, 3, null);

  @TempDir Path directory;
  private SimulatedCluster cluster;
  private List<SimulatedCluster.Machine> nodes;

  private void start(int size) {
    cluster = new SimulatedCluster(directory, 3, size, 2);
    cluster.startAll();
    cluster.time.advanceMillis(1_000);
    nodes = cluster.preferenceList("k");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private int count(int place, Coordinator.Span span, int known, boolean onDisk) {
    CopiesRequest request = new CopiesRequest(span, known, 3, onDisk);
    Result<Copies> result =
        cluster.call(done -> nodes.get(place).node.coordinator().copies(request, done), "copies");
    Copies found = result.value();
    return found.rest() == null
        ? found.owners()
        : Math.min(found.owners(), count(place, found.rest(), known, onDisk));
  }

  /** Nothing brings rows to these nodes. */
  private void starve(List<SimulatedCluster.Machine> starved) {
    cluster.network.setWeather((from, to, message, delayNanos) -> {
      boolean isLost =
          (Wire.bringsRows(message)
                  || message instanceof ExchangeMessages.RowsCompared
                  || message instanceof StreamMessages.FetchedPage)
              && starved.stream().anyMatch(node -> node.address().equals(to));
      return new VirtualNetwork.Passage(isLost ? List.of() : List.of(delayNanos), false);
    });
  }

  @Test
  void ownerThatLacksOneKeyOfManyPages_countsOnlyOnceItHasIt() {
    start(3);
    for (int i = 0; i < 2_100; i++) {
      cluster.beginSet(0, "{k}" + i, "old");
    }
    cluster.time.advanceMillis(1_000);
    starve(nodes.subList(2, 3));
    String last = nodes.get(0).storedKeys().get(2_099);

    assertEquals(2, cluster.set(nodes.get(1).index, last, "new").owners());

    assertEquals(2, count(2, ALL, 2, false));
    assertEquals(2, count(2, Coordinator.Span.of(TestUpdates.key(last), 3), 2, true));
    cluster.network.heal();
    cluster.time.advanceMillis(10_000);
    assertEquals(3, count(2, ALL, 2, true));
  }

  @Test
  void ownersThatAgreeBecauseBothMissedTheWrite_doNotCount() {
    start(5);
    starve(nodes.subList(1, 3));
    assertEquals(1, cluster.set(nodes.get(0).index, "k", "v").owners());
    assertEquals(1, count(1, KEY, 1, false));

    nodes.get(0).kill();

    assertEquals(0, count(1, KEY, 1, false));
  }

  @Test
  void writeThatOnlyStandInsHave_countsOnceItIsHandedOn() {
    start(5);
    List<SimulatedCluster.Machine> owners = nodes.subList(0, 3);
    owners.forEach(SimulatedCluster.Machine::kill);
    cluster.time.advanceMillis(100);
    assertEquals(0, cluster.set(nodes.get(3).index, "k", "v").owners());
    starve(owners);
    owners.forEach(SimulatedCluster.Machine::start);
    cluster.await(cluster::allSeeEachOther, "return");

    assertEquals(0, count(3, KEY, 0, false));
    cluster.network.heal();
    cluster.time.advanceMillis(10_000);
    assertEquals(3, count(3, KEY, 0, false));
  }

  @Test
  void ownersCountAsSynced_onlyAfterTheirDisksHave() {
    start(3);
    cluster.time.advanceMillis(200);
    cluster.set(0, "k", "v");
    assertEquals(3, count(0, KEY, 2, false));
    assertTrue(nodes.stream().allMatch(node -> node.disk.isDirty));

    assertEquals(3, count(0, KEY, 2, true));

    assertTrue(nodes.stream().noneMatch(node -> node.disk.isDirty));
  }
}
