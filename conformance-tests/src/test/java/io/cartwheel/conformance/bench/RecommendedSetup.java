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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Transactional keys at a gateway. They take turns with eventual keys at a member, Redis and
 * Kvrocks or, with {@code --against}, with the same setup of another commit.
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

  /** Without blanks, which separate the words of a command. */
  private static final String TWO_KEY_SCRIPT =
      "return{redis.call('HSET',KEYS[1],'f',ARGV[1]),redis.call('RPUSH',KEYS[2],ARGV[1]),"
          + "redis.call('LPOP',KEYS[2])}";

  private record Contender(
      String name, Servers servers, RedisBenchmark client, boolean isCartwheel) {}

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("The recommended setup");
    report.text(
        """
        Transactional keys at one gateway. Members: %d. %d clients each send one command at a time, on %s keys. \
        `HSET` sets three fields, and the limiter is an `EVAL` of `INCR` and `EXPIRE`. The two-key script runs \
        `HSET`, `RPUSH` and `LPOP`, without a hash tag. CPU time includes the \
        gateway's. Each ratio is to the first row: the median of %d rounds, and their range.\
        """
            .formatted(
                options.mostNodes(),
                Capacity.CONNECTIONS,
                Figure.whole(options.keys()),
                options.rounds()));
    List<Contender> contenders = new ArrayList<>();
    try {
      startAll(contenders::add);
      for (Contender one : contenders) {
        warmUp(one);
      }
      for (Map.Entry<String, Work> load : loads().entrySet()) {
        Turns turns = new Turns(load.getKey(), options, progress);
        for (Contender one : contenders) {
          turns.add(one.name, one.servers, 0, millis -> one.client.run(load.getValue(), millis));
        }
        report.table(turns.measure());
      }
    } finally {
      contenders.forEach(one -> one.servers.close());
    }
    return List.of();
  }

  private void startAll(Consumer<Contender> started) throws IOException {
    Deployment members = new Deployment(options.mostNodes(), "everysec");
    Deployment transactional = members.with(CONSISTENCY, "transactional");
    if (options.against()) {
      started.accept(cluster("commit", commit.startWithGateway(transactional)));
      started.accept(cluster("checkout", checkout.startWithGateway(transactional)));
      return;
    }
    started.accept(cluster("eventual, at a member", checkout.start(members)));
    started.accept(
        cluster("transactional, at a gateway", checkout.startWithGateway(transactional)));
    for (Deployment rival : options.rivals(Deployment.redisWithLog(members.fsync()))) {
      if ((rival.copies() > 1) == (members.copies() > 1)) {
        Servers servers = checkout.start(rival);
        started.accept(
            new Contender(rival.name(), servers, new RedisBenchmark(sandbox, servers), false));
      }
    }
  }

  private Contender cluster(String name, Servers servers) {
    return new Contender(name, servers, new RedisBenchmark(sandbox, servers), true);
  }

  private Map<String, Work> loads() {
    Map<String, Work> loads = new LinkedHashMap<>();
    loads.put("SET", work("SET"));
    loads.put("GET", work("GET"));
    loads.put("HSET", work("HSET"));
    loads.put("limiter", work("EVAL"));
    String script = "EVAL " + TWO_KEY_SCRIPT + " 2 job:__rand_int__ log:__rand_int__ __rand_int__";
    loads.put("two-key script", new Work(script, 1, options.keys(), 1));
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
  private void warmUp(Contender one) throws IOException {
    progress.accept(one.name + ", warm-up");
    lineOf("SET").prepare(one.client, options);
    WarmUp.run(
        one.servers,
        one.isCartwheel ? one.servers.ports().size() * options.nodeWarmUpMillis() : 0,
        () -> {
          for (Work work : loads().values()) {
            one.client.run(work, options.millis() / 2);
          }
        });
  }
}
