package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.replica.rows.disk.FreeSpace;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.version.VersionVector;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The first owner refuses a write because too few replicas have disk space. It goes on coordinating
 * the key, so no other node may take the write, even one that sees enough space: with two
 * coordinators, two {@code SETNX} could both win.
 */
class RelayedRefusalTest {
  private static final String KEY = "k";
  private static final long LEAST_FREE_BYTES = 100;

  @TempDir private Path directory;

  /**
   * @param client the place in the preference list of the node that is asked: the second owner
   *     forwards to the first, and the fallback gets there through the second
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void writeThatTooFewHaveSpaceFor_getsNoSecondCoordinator(int client) {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 4, 1)) {
      AtomicLong[] freeBytes = new AtomicLong[cluster.size()];
      for (int i = 0; i < cluster.size(); i++) {
        AtomicLong free = new AtomicLong(10 * LEAST_FREE_BYTES);
        freeBytes[i] = free;
        cluster.machine(i).space = () -> new DiskSpace.Reading(free.get(), LEAST_FREE_BYTES);
      }
      cluster.startAll();
      cluster.time.advanceMillis(2_000);
      List<Machine> nodes = cluster.preferenceList(KEY);
      // The second owner can use the fallback in place of the third owner; the first cannot.
      cluster.network.cut(nodes.get(0).address(), nodes.get(3).address());
      freeBytes[nodes.get(2).index].set(0);
      cluster.time.advanceMillis(FreeSpace.PERIOD_MILLIS + 2_000);
      WriteRequest<byte[]> toThree =
          new WriteRequest<>(
              List.of(TestUpdates.key(KEY)),
              Kind.READ_MODIFY_WRITE,
              TestUpdates.append("v"),
              VersionVector.EMPTY,
              3);

      Result<byte[]> result =
          cluster.call(done -> nodes.get(client).node.coordinator().write(toThree, done), "append");

      assertEquals(new Failure.NoSpace(2, 3), result.failure());
      cluster.time.advanceMillis(2_000);
      nodes.forEach(node -> assertFalse(node.storedKeys().contains(KEY), node.name().toString()));
    }
  }
}
