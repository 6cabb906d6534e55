package io.cartwheel.resp.simulate;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.simulate.GatewayCliff.Effect;
import io.cartwheel.resp.simulate.GrowthTrial.Mode;
import io.cartwheel.resp.simulate.GrowthTrial.Route;
import io.cartwheel.resp.simulate.SpreadRig.Count;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sixteen clients use the same transactional keys, first at one gateway and then at four. At one
 * they share batches, and so wait little longer than a single client does. Gateways share none, and
 * take turns at a lock, so work and the waits of writers may grow with their number, but no faster.
 * Readers need not take turns.
 */
@Tag("slow")
class GatewaySpreadTest {
  /** Selects loads by a regular expression, such as {@code hash/HGET .*}, and prints counts. */
  private static final String LOADS = System.getProperty("cartwheel.cases", "");

  private static final int CLIENTS = 16;
  private static final int GATEWAYS = 4;

  /** Handing a lock over makes a turn longer. */
  private static final double TOLERANCE = 2;

  /** A client can also just miss the turn of its gateway. */
  private static final double LONGEST_WAIT_TOLERANCE = 3;

  /** Clients that took turns would wait sixteen times as long as one. */
  private static final double MAX_WAIT_IN_COMPANY = 4;

  /** More elements than a pack holds, and than the clients remove. */
  private static final int SIZE = 600;

  @TempDir Path directory;

  /**
   * @param scripts what the clients repeat; they are dealt out in turn
   */
  private record Load(String name, boolean writes, List<List<CommandTemplate>> scripts) {
    static Load of(boolean writes, String... scripts) {
      return new Load(
          String.join(" | ", scripts),
          writes,
          Stream.of(scripts).map(CommandTemplate::parseAll).toList());
    }
  }

  @Test
  void commonLoads_fallOffNoCliff() {
    check(
        CommandTemplate.parseAll(
            "MSET ( key%i 1 ); HSET hash ( f%i 1 ); SADD set ( m%i ); SADD few m1 m2;"
                + " ZADD ranks ( %i m%i ); RPUSH log ( %i )"),
        List.of(
            Load.of(false, "MGET key1 key2 key3"),
            Load.of(false, "SINTER set few"),
            Load.of(false, "MULTI; HGET hash f1; HGET hash f2; EXEC"),
            Load.of(false, "MULTI; ZCARD ranks; LLEN log; EXEC"),
            Load.of(true, "INCR key1"),
            Load.of(true, "INCR key2", "GET key2"),
            Load.of(true, "MSET key3 1 key4 1", "MGET key3 key4"),
            Load.of(true, "MSET key5 1 key6 1", "MSET key6 1 key7 1", "MSET key7 1 key5 1"),
            Load.of(true, "MSET key11 1 key12 1 key13 1 key14 1 key15 1 key16 1"),
            Load.of(true, "MULTI; INCR key8; EXPIRE key8 100000; EXEC"),
            Load.of(true, "ZINCRBY ranks 1 m%h", "ZREVRANGE ranks 0 9"),
            Load.of(true, "HINCRBY hash f%h 1", "HGET hash f%h"),
            Load.of(true, "MULTI; LPUSH log new; LTRIM log 0 %n; EXEC", "LRANGE log 0 9")));
  }

  @Tag("long")
  @Tag("simulation")
  @TestFactory
  Stream<DynamicTest> everyCheapCommand_fallsOffNoCliff() throws IOException {
    return GrowthCase.readAll().stream()
        .filter(one -> !one.destroys() && !Cliff.mayBeLinear(one, Route.atGateway(Mode.ALONE)))
        .filter(one -> !one.section().hasLargeValue())
        .collect(groupingBy(GrowthCase::section, LinkedHashMap::new, toList()))
        .entrySet()
        .stream()
        .map(section ->
            DynamicTest.dynamicTest(
                section.getKey().name(),
                () ->
                    check(
                        section.getKey().build(),
                        section.getValue().stream().map(GatewaySpreadTest::loadOf).toList())));
  }

  private static Load loadOf(GrowthCase subject) {
    List<CommandTemplate> script = new ArrayList<>(subject.preparation());
    script.add(subject.command());
    boolean writes = script.size() > 1 || !subject.spec().has("readonly");
    return new Load(subject.toString(), writes, List.of(script));
  }

  private void check(List<CommandTemplate> build, List<Load> loads) {
    List<String> cliffs = new ArrayList<>();
    try (SpreadRig rig = new SpreadRig(GATEWAYS, SIZE, directory)) {
      boolean isBuilt = false;
      for (Load load : loads) {
        if (LOADS.isEmpty() || load.name.matches(LOADS)) {
          if (!isBuilt) {
            rig.build(build);
          }
          isBuilt = !load.writes;
          cliffs.addAll(
              cliffsOf(
                  load,
                  rig.measure(load.scripts, load.scripts.size(), 1),
                  rig.measure(load.scripts, CLIENTS, 1),
                  rig.measure(load.scripts, CLIENTS, GATEWAYS)));
        }
      }
    }
    assertEquals("", String.join("\n", cliffs));
  }

  private static List<String> cliffsOf(
      Load load, Map<Count, Double> alone, Map<Count, Double> atOne, Map<Count, Double> spread) {
    if (!LOADS.isEmpty()) {
      System.out.println(load.name + "\n  " + atOne + "\n  " + spread + "\n  " + alone);
    }
    List<String> cliffs = new ArrayList<>();
    if (atOne.get(Count.MEAN_WAIT) > MAX_WAIT_IN_COMPANY * alone.get(Count.MEAN_WAIT)
        && !GatewayCliff.admits(Effect.OWN_ROUND_TRIPS, load.name)) {
      cliffs.add(describe(load, "in company", Count.MEAN_WAIT, alone, atOne));
    }
    boolean takesTurns = load.writes || GatewayCliff.admits(Effect.TURNS, load.name);
    for (Count count : Count.values()) {
      int factor = count.isWait() && !takesTurns ? 1 : GATEWAYS;
      double most =
          (count == Count.LONGEST_WAIT ? LONGEST_WAIT_TOLERANCE : TOLERANCE)
              * factor
              * atOne.get(count);
      // Spreading may end all sharing, so the work of a single client is no cliff.
      if (spread.get(count) > Math.max(most, count.isWait() ? 0 : alone.get(count))) {
        cliffs.add(describe(load, "spread", count, atOne, spread));
      }
    }
    return cliffs;
  }

  private static String describe(
      Load load, String how, Count count, Map<Count, Double> before, Map<Count, Double> after) {
    return "%s, %s: %s %.1f -> %.1f"
        .formatted(load.name, how, count, before.get(count), after.get(count));
  }
}
