package io.cartwheel.conformance.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.injection.Weather;
import io.cartwheel.conformance.injection.Weather.Spell;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Registers, locks, leases and counters on five processes, under kills, pauses and network cuts.
 */
@Tag("long")
@Tag("faults")
@Timeout(1_800)
class LinearizableHistoryTest {
  private static final int ROUNDS = Integer.getInteger("cartwheel.rounds", Tier.size(1, 1, 10));

  private final SplittableRandom random = new SplittableRandom(Tier.firstSeed(1));

  @Test
  void linearizableKeys_passTheChecker_andEventualOnesDoNot() throws Exception {
    try (FaultyCluster faulty = FaultyCluster.start(5, "cartwheel.cluster.partitions=32")) {
      assertFalse(violations(faulty, "eventual", 1, List.of()).isEmpty());
      assertEquals(
          List.of(),
          violations(
              faulty,
              "linearizable",
              ROUNDS,
              List.of(
                  Spell.KILLED,
                  Spell.FROZEN,
                  Spell.ISOLATED,
                  Spell.SILENT,
                  Spell.SLOW_AND_PAUSED)));
    }
  }

  /** Each round has a partition of two nodes from three, and these spells. */
  private List<String> violations(
      FaultyCluster faulty, String level, int rounds, List<Spell> spells) throws Exception {
    faulty.cluster().atLevel(level);
    RegisterClients clients = new RegisterClients(level);
    Weather weather = new Weather(faulty, clients.log, random.split());
    LeaseClients leases = new LeaseClients("lease:" + level);
    try {
      for (int i = 0; i < 5; i++) {
        leases.startAt(faulty.node(i));
      }
      clients.startAt(faulty.members(), random);
      for (int round = 0; round < rounds; round++) {
        clients.awaitReplies();
        weather.during(
            "SPLIT",
            true,
            () -> {
              faulty.links().split(2);
              clients.awaitReplies();
            });
        spells.forEach(weather::spell);
      }
      clients.awaitReplies();
    } finally {
      clients.stop();
      leases.stop();
    }
    List<String> violations = clients.violations();
    List<String> ofLeases = leases.violations();
    // The checker of registers must find the faults of eventual keys by itself.
    return level.equals("eventual")
        ? violations
        : Stream.concat(violations.stream(), ofLeases.stream()).toList();
  }
}
