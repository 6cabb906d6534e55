package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member that executes a move from its own key stores the record, and then merges its rows. */
@NullMarked
@Tag("slow")
class LocalMergeTest extends RemovalFixture {
  private static final int WINDOW_BYTES = 1_000;

  /** The destination fills the delivery's window, so the third key's share starts late. */
  @Test
  void shareThatStartsDuringTheLocalMerge_isStoredToo() {
    prepareFallible(7, 4 << 20);
    SimulatedNode executor = member(0);
    executor.clusterThresholds =
        ClusterThreshold.STANDARD.with(ClusterThreshold.DELIVERY_BYTES, WINDOW_BYTES);
    simulation.startSteadyAt(Consistency.TRANSACTIONAL);
    List<String> keys = IntStream.range(0, 100).mapToObj(i -> "k" + i).toList();
    List<String> own = keys.stream().filter(key -> ownersOf(key).contains(executor)).toList();
    String source = own.get(0);
    String destination = keys.stream().filter(key -> !own.contains(key)).findFirst().orElseThrow();
    String late =
        own.stream()
            .filter(key -> !ownersOf(key).equals(ownersOf(source)))
            .findFirst()
            .orElseThrow();
    InlineClient client = at(executor).expect("RPUSH " + source + " old", ":1");
    pass(1_000);
    String script =
        "EVAL \"redis.call('DEL', KEYS[1]) redis.call('SET', KEYS[2], string.rep('v', 2000))"
            + " return redis.call('SET', KEYS[3], 'marker')\" 3 %s %s %s";

    long before = executor.disk().writtenBytes;
    client.send(script.formatted(source, destination, late));
    assertTrue(
        simulation.time.runUntil(() -> executor.disk().writtenBytes > before + 2_000, 1_000));
    executor.setDiskStalled(true);
    pass(10);
    executor.setDiskStalled(false);

    assertEquals("+OK", client.reply());
    pass(20);
    Node node = executor.process().node();
    Key key = new Key(late.getBytes(UTF_8));
    int shard = NodeProbe.ownersOf(node, key).partition() % simulation.setup.loops();
    assertEquals(
        1,
        NodeProbe.rows(node, shard).lookup().ifResident(key).row().count(),
        "versions at the executor");
  }
}
