package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.Outcome;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Servers;
import io.cartwheel.conformance.bench.uses.Data;
import io.cartwheel.conformance.bench.uses.Fixture;
import io.cartwheel.conformance.bench.uses.Size;
import io.cartwheel.conformance.bench.uses.Use;
import io.cartwheel.conformance.bench.uses.Uses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The part {@code uses}: many everyday uses at a gateway and at a member, beside Redis and Kvrocks.
 * All servers run at once, and take turns at each use.
 */
@NullMarked
final class UseComparison implements Experiment {
  /** A warm-up run of a use is this much shorter than a measured one. */
  private static final int WARM_UP_DIVISOR = 4;

  private record Placement(Servers servers, Fixture fixture) {}

  private final BenchOptions options;
  private final Launcher launcher;
  private final Consumer<String> progress;

  /** Why servers lack a fixture. */
  private final Map<Placement, Outcome> notStored = new HashMap<>();

  UseComparison(BenchOptions options, Launcher launcher, Consumer<String> progress) {
    this.options = options;
    this.launcher = launcher;
    this.progress = progress;
  }

  @Override
  public List<String> run(Report report) throws IOException {
    Promise promise = options.promises().getFirst();
    List<Peer> setups = promise.peers().stream().filter(peer -> peer != Peer.ETCD).toList();
    introduce(report);
    report.text(promise.description(setups));
    List<Entrance> peers = new ArrayList<>();
    try (Servers cluster = Entrance.startCartwheel(launcher, promise)) {
      for (Peer peer : setups) {
        if (peer.isInstalled()) {
          Servers servers = launcher.start(peer.deployment());
          peers.add(new Entrance(peer.store(), servers, peer.target(servers)));
        }
      }
      UseTable table = measureAll(cluster, peers);
      report.table(table.table());
      if (!table.peerFailures().isEmpty()) {
        report.text(
            "What the peers refused or failed:\n\n- " + String.join("\n- ", table.peerFailures()));
      }
      return table.ownFailures();
    } finally {
      peers.forEach(peer -> peer.servers().close());
    }
  }

  private void introduce(Report report) throws IOException {
    report.section("Uses");
    report.text(
        """
        Operations per second, as medians of %d rounds, and Cartwheel's shares of the peers' rates. The row with \
        the lowest share comes first. An operation counts only if all its replies are as expected, and `!` marks \
        a rate beside which some were not.

        There are %s strings of %d bytes. `small` is %s keys of %d elements, and `large` one key of %s. %d clients \
        each run one operation at a time; `scan`, `keys`, `dbsize` and the values of 100 KB have %d. `brpop-wake` \
        and `publish` deliver one message at a time. Kvrocks answers `DBSIZE` without counting.\
        """
            .formatted(
                options.rounds(),
                Figure.whole(options.keys()),
                Data.VALUE_BYTES,
                Figure.whole(Size.SMALL.keys(options.keys())),
                Size.SMALL_ELEMENTS,
                Figure.whole(Size.LARGE.elements(options.keys())),
                Capacity.CONNECTIONS,
                Uses.FEW_CLIENTS));
  }

  private UseTable measureAll(Servers cluster, List<Entrance> peers) throws IOException {
    List<Entrance> own = Entrance.ofCartwheel(cluster);
    storeFixtures(own.getFirst());
    for (Entrance peer : peers) {
      storeFixtures(peer);
    }
    warmUp(cluster, own);
    UseTable table = new UseTable(names(own), names(peers));
    List<Entrance> all = Stream.concat(own.stream(), peers.stream()).toList();
    for (Use use : options.uses()) {
      progress.accept(use.name());
      CpuMeter cpu = new CpuMeter(cluster);
      table.add(use, measure(use, all), cpu.compilerPercent());
    }
    return table;
  }

  private static List<String> names(List<Entrance> entrances) {
    return entrances.stream().map(Entrance::name).toList();
  }

  private void storeFixtures(Entrance entrance) throws IOException {
    progress.accept("loading: " + entrance.name());
    for (Fixture fixture : options.uses().stream().map(Use::fixture).distinct().toList()) {
      try {
        fixture.store(entrance.target(), options.keys());
      } catch (IOException e) {
        notStored.put(new Placement(entrance.servers(), fixture), Outcome.of(e));
      }
    }
    entrance.servers().awaitReplicas();
  }

  /** In rotation, since each new command invalidates code that was compiled without it. */
  private void warmUp(Servers cluster, List<Entrance> own) throws IOException {
    progress.accept("warm-up");
    WarmUp.run(
        cluster,
        cluster.ports().size() * options.nodeWarmUpMillis(),
        () -> {
          for (Use use : options.uses()) {
            for (Entrance entrance : own) {
              runOnce(use, entrance, options.millis() / WARM_UP_DIVISOR);
            }
          }
        });
  }

  private Map<String, UseTable.Cell> measure(Use use, List<Entrance> entrances) throws IOException {
    Map<String, UseTable.Cell> cells = new HashMap<>();
    Map<Entrance, List<Outcome>> rounds = new LinkedHashMap<>();
    for (Entrance entrance : entrances) {
      // This run brings the keys into the caches, and shows who does not serve the use.
      Outcome trial = runOnce(use, entrance, options.millis() / WARM_UP_DIVISOR);
      if (trial.completed() == 0) {
        cells.put(entrance.name(), new UseTable.Cell(List.of(trial)));
      } else {
        rounds.put(entrance, new ArrayList<>());
      }
    }
    List<Map.Entry<Entrance, List<Outcome>>> order = new ArrayList<>(rounds.entrySet());
    for (int round = 0; round < options.rounds(); round++) {
      for (Map.Entry<Entrance, List<Outcome>> turn : order) {
        turn.getValue().add(runOnce(use, turn.getKey(), options.millis()));
      }
      // A run shares the machine with the compactions of the one before it.
      Collections.reverse(order);
    }
    rounds.forEach((entrance, outcomes) -> cells.put(entrance.name(), new UseTable.Cell(outcomes)));
    return cells;
  }

  private Outcome runOnce(Use use, Entrance entrance, long millis) throws IOException {
    Outcome failure = notStored.get(new Placement(entrance.servers(), use.fixture()));
    return failure != null ? failure : entrance.run(use, options.keys(), millis);
  }
}
