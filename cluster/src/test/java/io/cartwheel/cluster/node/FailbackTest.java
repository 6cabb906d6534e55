package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.version.VersionVector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A first owner returns while clients of all nodes append to one of its keys. */
@Tag("long")
@Tag("simulation")
class FailbackTest {
  private static final int SEEDS = 6;
  private static final String KEY = "k";

  @TempDir Path directory;

  /**
   * @param late the place of the owner that connects to the first one later than the others do
   */
  @ParameterizedTest
  @CsvSource({"3, 1, 0", "3, 1, 250", "3, 2, 250", "5, 1, 0", "5, 1, 250"})
  void restartedFirstOwner_neverCoordinatesBesideItsStandIn(int nodes, int late, int lateMillis) {
    appendDuringReturn(
        nodes,
        (cluster, first) -> first.kill(),
        (cluster, owners) -> {
          cluster.network.cut(owners.get(0).address(), owners.get(late).address());
          owners.get(0).start();
          cluster.await(() -> reachable(owners.get(0)) > 1, "connection");
          new Client(owners.get(0)).begin();
          cluster.time.advanceMillis(lateMillis);
          cluster.network.heal();
        });
  }

  @Test
  void firstOwnerThatHadSaidThatItStops_neverCoordinatesBesideItsStandIn() {
    appendDuringReturn(
        3,
        (cluster, first) -> {
          cluster.<Boolean>call(done -> first.node.stop(() -> done.accept(true)), "stop");
          first.kill();
        },
        (cluster, owners) -> {
          owners.get(0).start();
          cluster.await(() -> reachable(owners.get(0)) > 1, "connection");
          new Client(owners.get(0)).begin();
        });
  }

  /**
   * @param lateMillis for so long the second owner hears nothing of the first
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 250})
  void firstOwnerThatStoodStill_neverCoordinatesBesideItsStandIn(int lateMillis) {
    appendDuringReturn(
        3,
        (cluster, first) -> first.pause(),
        (cluster, owners) -> {
          cluster.network.mute(owners.get(0).address(), owners.get(1).address());
          new Client(owners.get(0)).begin();
          owners.get(0).resume();
          cluster.time.advanceMillis(lateMillis);
          cluster.network.heal();
        });
  }

  @Test
  void firstOwnerThatReturnsWhileTheSecondIsDown_waitsForItOnlyForAWhile() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 3, 1)) {
      List<Machine> owners = start(cluster);
      owners.get(0).kill();
      owners.get(1).kill();
      cluster.time.advanceMillis(2_000);
      owners.get(0).start();
      cluster.await(cluster::allSeeEachOther, "connection");

      assertNull(cluster.append(owners.get(2).index, KEY, "a").failure());
    }
  }

  private final List<Result<byte[]>> results = new ArrayList<>();
  private boolean isOver;

  private void appendDuringReturn(
      int nodes,
      BiConsumer<SimulatedCluster, Machine> leave,
      BiConsumer<SimulatedCluster, List<Machine>> comeBack) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      try (SimulatedCluster cluster = new SimulatedCluster(directory, seed, nodes, 1)) {
        List<Machine> owners = start(cluster);
        leave.accept(cluster, owners.get(0));
        cluster.time.advanceMillis(2_000);
        results.clear();
        isOver = false;
        owners.subList(1, nodes).forEach(machine -> new Client(machine).begin());
        comeBack.accept(cluster, owners);
        cluster.await(cluster::allSeeEachOther, "connections");
        cluster.time.advanceMillis(300);
        isOver = true;
        cluster.time.advanceMillis(2_000);

        String what = "seed " + seed;
        results.forEach(result -> assertNull(result.failure(), what));
        assertEquals(
            List.of(results.size()),
            cluster.values(0, KEY).stream().map(String::length).toList(),
            what);
      }
    }
  }

  private static List<Machine> start(SimulatedCluster cluster) {
    cluster.startAll();
    cluster.time.advanceMillis(3_000);
    return cluster.preferenceList(KEY);
  }

  private static long reachable(Machine from) {
    return from.node.ring().members().stream().filter(RingView.Peer::reachable).count();
  }

  /** Appends a letter, and another as soon as it has the answer. */
  private final class Client {
    private final Machine at;

    Client(Machine at) {
      this.at = at;
    }

    void begin() {
      WriteRequest<byte[]> request =
          new WriteRequest<>(
              List.of(TestUpdates.key(KEY)),
              Kind.READ_MODIFY_WRITE,
              TestUpdates.append("a"),
              VersionVector.EMPTY,
              0);
      at.node.coordinator().write(request, this::onResult);
    }

    private void onResult(Result<byte[]> result) {
      results.add(result);
      if (!isOver && result.failure() == null) {
        begin();
      }
    }
  }
}
