package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job swaps in a rebuilt leaderboard. Its readers wait as long as the RENAME holds the keys. */
@NullMarked
@Tag("slow")
class BoardSwapTest extends GatewayFixture {
  private static final int MEMBERS = 20_000;
  private static final int ADDED_AT_ONCE = 2_000;

  /**
   * The commit takes about 300, the third owner's copy of its record 70, and the index's pages 50.
   * Fetched rows would add 110.
   */
  private static final int MAX_BYTES_PER_MEMBER = 470;

  @Test
  void renameAtAGateway_readsTheScoresFromTheIndex_andFetchesNoRows() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    for (int from = 0; from < MEMBERS; from += ADDED_AT_ONCE) {
      List<Object> pairs = new ArrayList<>();
      for (int i = from; i < from + ADDED_AT_ONCE; i++) {
        pairs.addAll(List.of(i * 7_919 % 1_000 - 0.5, "user:" + i));
      }
      simulation.query("ZADD", "board:new", pairs);
    }
    simulation.query("ZADD", "board", 1, "yesterday");
    simulation.query("ZINCRBY", "board:new", 0.25, "user:7");
    List<String> rebuilt = simulation.query("ZRANGE", "board:new", 0, -1, "WITHSCORES").texts();
    InlineClient job = at(gateway);

    Map<Cost, Double> costs =
        simulation.meter.measure(() -> job.expect("RENAME board:new board", "+OK"));

    assertTrue(costs.get(Cost.BYTES) < MAX_BYTES_PER_MEMBER * MEMBERS, costs::toString);
    assertEquals(rebuilt, simulation.query("ZRANGE", "board", 0, -1, "WITHSCORES").texts());
    job.expect("EXISTS board:new", ":0");
  }
}
