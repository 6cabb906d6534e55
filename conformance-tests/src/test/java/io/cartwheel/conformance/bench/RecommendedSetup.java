package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Work;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Transactional keys at a gateway. They take turns with eventual keys at a member or, with {@code
 * --against}, with the same setup of another commit.
 */
@NullMarked
record RecommendedSetup(
    BenchOptions options,
    Sandbox sandbox,
    Launcher checkout,
    Launcher commit,
    Consumer<String> progress)
    implements Experiment {
  private static final String CONSISTENCY = "keyspaces.default.consistency";

  private record Contender(String name, Servers servers, RedisBenchmark client) {}

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("The recommended setup");
    report.text(
        """
        Transactional keys at one gateway. Members: %d. %d clients each send one command at a time, on %s keys. \
        `HSET` sets three fields, and the limiter is an `EVAL` of `INCR` and `EXPIRE`. CPU time includes the \
        gateway's. Each ratio is to the first row: the median of %d rounds, and their range.\
        """
            .formatted(
                options.mostNodes(),
                Capacity.CONNECTIONS,
                Figure.whole(options.keys()),
                options.rounds()));
    Deployment members = new Deployment(options.mostNodes(), "everysec");
    Deployment transactional = members.with(CONSISTENCY, "transactional");
    boolean isComparison = options.against();
    try (Servers baseline =
            isComparison ? commit.startWithGateway(transactional) : checkout.start(members);
        Servers recommended = checkout.startWithGateway(transactional)) {
      List<Contender> contenders =
          List.of(
              warmUp(isComparison ? "commit" : "eventual, at a member", baseline),
              warmUp(isComparison ? "checkout" : "transactional, at a gateway", recommended));
      for (Map.Entry<String, Work> load : loads().entrySet()) {
        Turns turns = new Turns(load.getKey(), options, progress);
        for (Contender one : contenders) {
          turns.add(one.name, one.servers, 0, millis -> one.client.run(load.getValue(), millis));
        }
        report.table(turns.measure());
      }
    }
    return List.of();
  }

  private Map<String, Work> loads() {
    Map<String, Work> loads = new LinkedHashMap<>();
    loads.put("SET", work("SET"));
    loads.put("GET", work("GET"));
    loads.put("HSET", work("HSET"));
    loads.put("limiter", work("EVAL"));
    return loads;
  }

  /** The command as {@link CommandCosts} sends it, but without a pipeline. */
  private Work work(String command) {
    return new Work(command + " " + lineOf(command).arguments(), 1, options.keys(), 1);
  }

  private CommandCosts.Line lineOf(String command) {
    return CommandCosts.lines(options).stream()
        .filter(line -> line.command().equals(command))
        .findFirst()
        .orElseThrow();
  }

  /** Stores the keys that GET reads, and lets the JVMs compile the code of all loads. */
  private Contender warmUp(String name, Servers servers) throws IOException {
    progress.accept(name + ", warm-up");
    RedisBenchmark client = new RedisBenchmark(sandbox, servers);
    lineOf("SET").prepare(client, options);
    WarmUp.run(
        servers,
        servers.ports().size() * options.nodeWarmUpMillis(),
        () -> {
          for (Work work : loads().values()) {
            client.run(work, options.millis() / 2);
          }
        });
    return new Contender(name, servers, client);
  }
}
