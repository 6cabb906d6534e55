package io.cartwheel.conformance.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.history.History;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.injection.Weather;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * What clients of three nodes see in bad weather, written down and judged: registers are regular,
 * SETNX is a lock while the cluster is whole, carts and counters lose nothing. Three nodes are the
 * owners of every key, and none is ever replaced by a fallback. Weather and clients are the seed's,
 * the same each time unless many rounds are asked for; what comes of it also depends on the
 * machine.
 */
@Timeout(1_800)
@Tag("faults")
@Tag("slow")
class HistoryTest {
  private static final int ROUNDS = Tier.size(1, 3, 10);

  private final long seed = Tier.firstSeed(1);

  @Test
  @Tag("long")
  @Tag("safety")
  void whatClientsSeeInBadWeather_keepsThePromises() throws IOException {
    Path file = Path.of("target", "history-" + seed + ".txt").toAbsolutePath();
    System.out.println("repeat with deploy/bin/test HistoryTest -Dcartwheel.seed=" + seed);
    HistoryLog log = new HistoryLog(false);
    try (FaultyCluster faulty = FaultyCluster.prepare(3, TestCluster.EVENTUAL)) {
      Weather.logEveryLine(faulty);
      faulty.startAll();
      SplittableRandom random = new SplittableRandom(seed);
      Weather weather = new Weather(faulty, log, random.split());
      try (HistoryClients clients =
          new HistoryClients(faulty.cluster().nodes(), log, random.split(), HistoryClients.BUSY)) {
        for (int round = 0; round < ROUNDS; round++) {
          weather.round();
        }
        clients.stop();
        clients.readAll(faulty.members());
        assertEquals(List.of(), clients.complaints());
      }
    } finally {
      log.write(file);
    }
    HistoryVerdict.expectKept(log.history(), file);
  }

  /** Judges again what a run has written down. */
  @Test
  @EnabledIfSystemProperty(named = "cartwheel.history", matches = ".+")
  void recordedHistory_keepsThePromises() throws IOException {
    Path file = Path.of(System.getProperty("cartwheel.history"));
    HistoryVerdict.expectKept(History.parse(Files.readAllLines(file)), file);
  }
}
