package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rows travel together from one shard to one shard, also where nodes have unequally many. */
class UnlikeShardsTest {
  private static final int KEYS = 200;

  @TempDir private Path directory;

  @Test
  void firstRowsAreSentAgainOneByOne_laterOnesAreNot() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 3, 1)) {
      cluster.machine(1).loopCount = 2;
      cluster.machine(2).loopCount = 3;
      cluster.startAll();
      cluster.time.advanceMillis(5_000);
      List<Message> sent = new ArrayList<>();
      cluster.onMessage = sent::add;

      writeAll(cluster, "first");
      assertTrue(sent.stream().anyMatch(Message.Merge.class::isInstance));
      sent.clear();
      writeAll(cluster, "second");

      assertEquals(0, sent.stream().filter(Message.Merge.class::isInstance).count());
      for (int i = 0; i < KEYS; i++) {
        assertEquals(List.of("second"), cluster.values(i % 3, "key" + i));
      }
    }
  }

  private static void writeAll(SimulatedCluster cluster, String value) {
    List<Result<byte[]>> results = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      WriteRequest set =
          WriteRequest.plain(List.of(TestUpdates.key("key" + i)), TestUpdates.set(value), 3);
      cluster.machine(0).node.coordinator().write(set, results::add);
    }
    assertTrue(cluster.time.runUntil(() -> results.size() == KEYS, 100));
    assertTrue(results.stream().allMatch(result -> result.failure() == null));
  }
}
