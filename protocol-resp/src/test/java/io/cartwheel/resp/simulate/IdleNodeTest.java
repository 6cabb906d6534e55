package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Collections of every type come to rest, after which nodes read nothing from their engines. */
@Tag("long")
@Tag("simulation")
class IdleNodeTest {
  /** The sweeper begins a pass every 15 s. */
  private static final long PASS_MILLIS = 15_000;

  /** Expired rows fall due after {@code reap.floor}, and their purge takes another. */
  private static final long SETTLE_MILLIS = 240_000;

  @TempDir Path directory;

  @Test
  void idleNodes_readNothing_afterWrites_andAfterAFlush() {
    Simulation simulation = Simulation.startSteady(3, 1, Consistency.EVENTUAL, directory);
    try {
      simulation.query(collectionsOf(4));
      simulation.query(collectionsOf(300));
      assertIdle(simulation);

      simulation.query("FLUSHALL");
      assertIdle(simulation);
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
  }

  /** One of each type, from which some elements have been removed. */
  private static List<Call> collectionsOf(int size) {
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      calls.add(new Call("HSET", "hash" + size, "f" + i, i));
      calls.add(new Call("SADD", "set" + size, i));
      calls.add(new Call("ZADD", "zset" + size, i, i));
      calls.add(new Call("RPUSH", "list" + size, i));
      calls.add(new Call("XADD", "stream" + size, "*", "f", i));
      calls.add(new Call("RPUSH", "emptied" + size, i));
      calls.add(new Call("SADD", "replaced" + size, i));
      calls.add(new Call("SADD", "expired" + size, i));
    }
    calls.add(new Call("HDEL", "hash" + size, "f0"));
    calls.add(new Call("HEXPIRE", "hash" + size, 1, "FIELDS", 1, "f1"));
    calls.add(new Call("HEXPIRE", "hash" + size, 3_600, "FIELDS", 1, "f2"));
    calls.add(new Call("SPOP", "set" + size, 2));
    calls.add(new Call("EXPIRE", "set" + size, 3_600));
    calls.add(new Call("ZPOPMIN", "zset" + size, 2));
    calls.add(new Call("LPOP", "list" + size, 2));
    calls.add(new Call("XGROUP", "CREATE", "stream" + size, "g", 0));
    calls.add(new Call("XREADGROUP", "GROUP", "g", "c", "STREAMS", "stream" + size, ">"));
    calls.add(new Call("XTRIM", "stream" + size, "MAXLEN", 2));
    calls.add(new Call("LPOP", "emptied" + size, size));
    calls.add(new Call("SET", "replaced" + size, "v"));
    calls.add(new Call("EXPIRE", "expired" + size, 1));
    calls.add(new Call("JSON.SET", "json" + size, "$", "{\"a\":[1,2]}"));
    return calls;
  }

  private static void assertIdle(Simulation simulation) {
    simulation.time.advanceMillis(SETTLE_MILLIS);
    Runnable idle = () -> simulation.time.advanceMillis(2 * PASS_MILLIS);
    assertEquals(0, simulation.meter.measure(idle).get(Cost.READS));
  }
}
