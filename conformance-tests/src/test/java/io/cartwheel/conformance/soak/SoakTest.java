package io.cartwheel.conformance.soak;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.consistency.HistoryClients;
import io.cartwheel.conformance.consistency.HistoryLog;
import io.cartwheel.conformance.consistency.HistoryVerdict;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.injection.RollingRestart;
import io.cartwheel.conformance.injection.Weather;
import io.cartwheel.conformance.injection.Weather.Spell;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.TestCertificates;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.server.tls.LocalAuthority;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Five nodes with TLS serve applications for up to half an hour ({@code -Dsoak.minutes}), under one
 * fault after the other. The history checker judges what clients see, and the nodes' resources must
 * level off.
 *
 * <p>The first third has the join, the leave and the backup, and lets caches fill. After it the
 * nodes' shares of the data stay the same, and two of them are measured. Those two are paused and
 * cut off like the others, but are not restarted until the rolling restart at the end.
 */
@Tag("long")
@Tag("soak")
@EnabledOnOs(OS.LINUX)
class SoakTest {
  private static final Duration DURATION =
      Duration.ofMinutes(Long.getLong("soak.minutes", Tier.size(10, 30)));
  private static final int NODES = 5;
  private static final int WATCHED = 2;
  private static final Duration PACE = Duration.ofMillis(100);

  /** Two minutes in half an hour. */
  private static final long GRACE_SECONDS = Math.min(120, DURATION.toSeconds() / 15);

  private static final long JOBS_PER_GRACE = Duration.ofSeconds(GRACE_SECONDS).dividedBy(PACE);

  /** After each fault. Tombstones are purged only after two undisturbed {@code reap.floor}s. */
  private static final Duration CALM = Duration.ofSeconds(Math.min(20, DURATION.toSeconds() / 30));

  private static final List<Spell> FAULTS =
      List.of(
          Spell.KILLED,
          Spell.CUT,
          Spell.FROZEN,
          Spell.KILLED,
          Spell.ISOLATED,
          Spell.PAUSED,
          Spell.SILENT);

  private static final String[] SETTINGS = ResourceWatch.settings(GRACE_SECONDS);

  private final long seed = Long.getLong("cartwheel.seed", System.nanoTime() % 1_000_000);
  private final Path reports = Path.of("target", "soak-" + seed).toAbsolutePath();
  private final HistoryLog log = new HistoryLog(true);
  private final FaultyCluster faulty = FaultyCluster.prepareWithSpare(NODES, SETTINGS);
  private int faults;

  @Test
  void clusterUnderFaults_keepsItsPromises_andItsResourcesLevelOff() throws Exception {
    System.out.println("repeat with -Dcartwheel.seed=" + seed + "; history and logs: " + reports);
    Files.createDirectories(reports);
    Path history = reports.resolve("history.txt");
    List<TestNode> watched = faulty.members().subList(0, WATCHED);
    List<ResourceWatch> watches =
        watched.stream().map(node -> new ResourceWatch(node, reports, JOBS_PER_GRACE)).toList();
    SplittableRandom random = new SplittableRandom(seed);
    try (faulty) {
      start();
      // After half an hour, one failure must not hide the other verdicts.
      assertAll(
          () -> serve(new Weather(faulty, log, random.split(), watched), watches, random),
          () -> log.write(history),
          () -> NodeLogs.save(faulty.cluster(), reports),
          () -> HistoryVerdict.expectKept(log.history(), history),
          () ->
              assertEquals(List.of(), watches.stream().flatMap(w -> w.leaks(0).stream()).toList()),
          () ->
              assertEquals(
                  List.of(),
                  NodeLogs.withStackTraces(faulty.cluster()),
                  "stack traces in " + reports));
    }
  }

  private void start() throws Exception {
    LocalAuthority authority =
        TestCertificates.write(faulty.cluster().directory().resolve("tls"), faulty.links().hosts());
    for (TestNode node : faulty.cluster().nodes()) {
      node.withTls(authority);
    }
    Weather.logEveryLine(faulty);
    faulty.startAll();
    faulty.awaitSettled();
    SteadyApplications.addLevels(faulty.members());
    SteadyApplications.addKeyspaces(faulty.members());
    assertTrue(faulty.node(0).ask("INFO", "ring").contains(" transport_peers_tls:" + (NODES - 1)));
  }

  private void serve(Weather weather, List<ResourceWatch> watches, SplittableRandom random)
      throws IOException {
    long startNanos = System.nanoTime();
    try (PacedClients paced = new PacedClients(faulty::members, PACE, random.split());
        HistoryClients clients =
            new HistoryClients(
                faulty.cluster().nodes(), log, random.split(), HistoryClients.STEADY)) {
      SteadyApplications applications = new SteadyApplications(faulty::members, paced);
      applications.startCommon();
      applications.startForFaults();
      faultAndCalm(weather);
      weather.during("JOIN", false, () -> faulty.join(faulty.node(NODES)));
      weather.during("BACKUP", false, this::backUp);
      weather.during("LEAVE", false, () -> faulty.leave(faulty.node(NODES - 1)));
      while (System.nanoTime() - startNanos < DURATION.toNanos() / 3) {
        faultAndCalm(weather);
      }
      for (int i = 0;
          i < Trend.LEAST_SAMPLES || System.nanoTime() - startNanos < DURATION.toNanos();
          i++) {
        faultAndCalm(weather);
        weather.during("COLLECTED", true, () -> watches.forEach(ResourceWatch::sample));
      }
      weather.during("RESTARTED", true, this::restartAll);
      paced.stop();
      clients.stop();
      faulty.awaitSettled();
      clients.readAll(faulty.members());
      assertEquals(List.of(), clients.complaints());
      for (TestNode node : faulty.members()) {
        applications.checkBanks(node);
      }
      applications.checkCache();
    }
  }

  private void faultAndCalm(Weather weather) {
    Spell fault = FAULTS.get(faults++ % FAULTS.size());
    System.out.println(TimeUnit.MICROSECONDS.toSeconds(log.micros()) + " s: " + fault);
    weather.spell(fault);
    weather.during("CALM", false, () -> LockSupport.parkNanos(CALM.toNanos()));
  }

  private void backUp() {
    String directory = faulty.cluster().directory().resolve("backups").toString();
    cartwheel("backup", "create", directory, "--port", Integer.toString(faulty.node(0).port()));
    cartwheel("backup", "verify", directory);
  }

  private void cartwheel(String... arguments) {
    List<String> command = new ArrayList<>(List.of("../deploy/bin/cartwheel"));
    command.addAll(List.of(arguments));
    File output = reports.resolve(arguments[0] + "-" + arguments[1] + ".txt").toFile();
    try {
      Process process =
          new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output).start();
      try {
        Await.until(String.join(" ", command), 600_000, () -> !process.isAlive());
        assertEquals(0, process.exitValue(), Files.readString(output.toPath()));
      } finally {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void restartAll() {
    try {
      RollingRestart.underStrictLoad(faulty.members(), TestNode::stop);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
