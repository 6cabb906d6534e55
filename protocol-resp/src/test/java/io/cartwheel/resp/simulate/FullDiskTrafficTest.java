package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An owner with a full disk cannot keep a long string, so nobody may send it there. */
@NullMarked
@Tag("slow")
class FullDiskTrafficTest extends GatewayFixture {
  private static final String KEY = "seen";
  private static final int LENGTH = 1 << 19;

  /** Longer than a request's timeout, after which a read repairs a replica that lacks a write. */
  private static final int SETTLE_MILLIS = 1_100;

  private int bits;

  @ParameterizedTest
  @CsvSource({
    "TRANSACTIONAL, 3, 0",
    "TRANSACTIONAL, 3, 2",
    "TRANSACTIONAL, 5, 1",
    "EVENTUAL, 3, 0",
    "EVENTUAL, 5, 1"
  })
  void editsAndPartialReads_sendNoWholeString_atAnyNode(Consistency level, int members, int place) {
    prepare(members);
    simulation.nodes.forEach(SimulatedNode::makeDiskFallible);
    simulation.startSteadyAt(level);
    SimulatedNode gateway = startGateway();
    ask(gateway, "SETRANGE", KEY, LENGTH - 1, "x");
    simulation.awaitConvergence();
    SimulatedNode full = ownersOf(KEY).get(place);
    full.setDiskFull(true);
    pass(2_000);
    // The owner misses its first edit, and a fallback gets the string.
    ask(gateway, "SETBIT", KEY, bits++, 1);
    pass(300);

    List<String> costly = new ArrayList<>();
    for (SimulatedNode node : simulation.allNodes()) {
      int bit = bits++;
      for (Call call :
          List.of(
              new Call("SETBIT", KEY, bit, 1),
              new Call("GETBIT", KEY, bit),
              new Call("STRLEN", KEY),
              new Call("EVAL", "return redis.call('APPEND', KEYS[1], 'y')", 1, KEY))) {
        double bytes = bytesOf(node, call);
        if (bytes > LENGTH / 8.0) {
          costly.add(call.words + " at " + node + " sends " + bytes);
        }
      }
    }
    assertEquals(List.of(), costly, "with a full disk at " + full);

    full.setDiskFull(false);
    simulation.awaitConvergence();
    assertEquals(List.of("" + bits), ask(full, "BITCOUNT", KEY, 0, 100));
  }

  /** Includes what the nodes send after the reply. */
  private double bytesOf(SimulatedNode node, Call call) {
    Runnable load =
        () -> {
          ask(node, call.words);
          pass(SETTLE_MILLIS);
        };
    return simulation.meter.measure(load).getOrDefault(CostMeter.Cost.BYTES, Double.MAX_VALUE);
  }

  private List<String> ask(SimulatedNode node, Object... words) {
    Call call = simulation.query(new Connection(simulation, node), List.of(new Call(words)));
    assertTrue(call.isAcknowledged(), call::toString);
    return call.texts();
  }
}
