package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Run;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.Outcome;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Servers;
import io.cartwheel.conformance.bench.uses.Data;
import io.cartwheel.conformance.bench.uses.Uses;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The part {@code durability}: writes beside peers that make the same promise for them. */
@NullMarked
record LikeForLike(BenchOptions options, Launcher launcher, Consumer<String> progress)
    implements Experiment {
  private static final List<Integer> CLIENTS = List.of(Capacity.CONNECTIONS, 1);

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("Writes under the same promise");
    report.text(
        """
        Each store keeps three copies. Each client sends one `SET` of %d bytes at a time, on %s keys, and a \
        `WAIT` or `WAITAOF` travels with its write. Each ratio is to the first row: the median of %d rounds, and \
        their range.\
        """
            .formatted(Data.VALUE_BYTES, Figure.whole(options.keys()), options.rounds()));
    // Promises with the same setup of Cartwheel share a cluster, and its warm-up.
    Map<List<String>, List<Promise>> bySetup =
        options.promises().stream()
            .collect(
                Collectors.groupingBy(
                    Promise::initOptions, LinkedHashMap::new, Collectors.toList()));
    for (List<Promise> promises : bySetup.values()) {
      try (Servers cluster = Entrance.startCartwheel(launcher, promises.getFirst())) {
        warmUp(cluster);
        for (Promise promise : promises) {
          compare(promise, cluster, report);
        }
      }
    }
    return List.of();
  }

  private void warmUp(Servers cluster) throws IOException {
    progress.accept("warm-up");
    List<Entrance> entrances = Entrance.ofCartwheel(cluster);
    WarmUp.run(
        cluster,
        cluster.ports().size() * options.nodeWarmUpMillis(),
        () -> {
          for (Entrance entrance : entrances) {
            for (int clients : CLIENTS) {
              entrance.run(Uses.set(clients), options.keys(), options.millis() / 2);
            }
          }
        });
  }

  private void compare(Promise promise, Servers cluster, Report report) throws IOException {
    report.text(promise.description(promise.peers()));
    Map<Peer, Servers> peers = new LinkedHashMap<>();
    try {
      for (Peer peer : promise.peers()) {
        if (peer.isInstalled()) {
          peers.put(peer, launcher.start(peer.deployment()));
        }
      }
      for (int clients : CLIENTS) {
        String title =
            promise.word() + ": SET, " + (clients == 1 ? "one client" : clients + " clients");
        Turns turns = new Turns(title, options, progress);
        for (Map.Entry<Peer, Servers> peer : peers.entrySet()) {
          turns.add(
              peer.getKey().label(),
              peer.getValue(),
              0,
              writes(peer.getKey(), peer.getValue(), clients));
        }
        for (Entrance entrance : Entrance.ofCartwheel(cluster)) {
          turns.add(
              promise.cartwheelLabel() + ", at a " + entrance.name(),
              cluster,
              0,
              sets(entrance, clients));
        }
        report.table(turns.measure());
      }
    } finally {
      peers.values().forEach(Servers::close);
    }
  }

  private Turns.Load writes(Peer peer, Servers servers, int clients) {
    return peer == Peer.ETCD
        ? new EtcdPuts(servers, new Workload(options.keys(), Data.VALUE_BYTES), clients)
        : sets(new Entrance(peer.label(), servers, peer.target(servers)), clients);
  }

  /** A write that fails, or is not confirmed, ends the part. */
  private Turns.Load sets(Entrance entrance, int clients) {
    return millis -> {
      CpuMeter cpu = new CpuMeter(entrance.servers());
      Outcome outcome = entrance.run(Uses.set(clients), options.keys(), millis);
      if (!outcome.failures().isEmpty()) {
        throw new IOException(entrance.name() + ": " + outcome.failures());
      }
      return new Run(
          outcome.perSecond(),
          (double) cpu.microsWithoutCompilers() / outcome.completed(),
          outcome.completed());
    };
  }
}
