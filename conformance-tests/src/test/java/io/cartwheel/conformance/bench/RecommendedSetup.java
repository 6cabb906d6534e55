package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Work;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.InitCluster;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The cluster that {@code cartwheel init} writes, with the clients at one gateway and at several.
 * It takes turns with eventual keys at a member, Redis and Kvrocks or, with {@code --against}, with
 * the same setup of another commit.
 *
 * @param home the checkout that has the queue library's program
 */
@NullMarked
record RecommendedSetup(
    BenchOptions options,
    Sandbox sandbox,
    Launcher checkout,
    Launcher commit,
    Consumer<String> progress,
    Path home)
    implements Experiment {
  /** Without blanks, which separate the words of a command. */
  static final String TWO_KEY_SCRIPT =
      "return{redis.call('HSET',KEYS[1],'f',ARGV[1]),redis.call('RPUSH',KEYS[2],ARGV[1]),"
          + "redis.call('LPOP',KEYS[2])}";

  private static final String QUEUE = "BullMQ";
  private static final int QUEUE_CONCURRENCY = 24;
  private static final int PIPELINE = 16;
  private static final int MGET_KEYS = 10;

  /** One row of each table, with its loads by the tables' titles. */
  private record Contender(String name, Servers servers, Map<String, Turns.Load> loads) {}

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("The recommended setup");
    report.text(
        """
        The files of `cartwheel init`: %d members, transactional keys, TLS between all nodes, and %s. \
        Unless a title says otherwise, %d clients each send one command at a time, on %s keys. \
        `HSET` sets three fields, and the \
        limiter is an `EVAL` of `INCR` and `EXPIRE`. The two-key script runs `HSET`, `RPUSH` and `LPOP`, without a \
        hash tag. BullMQ's figures are per job, with %d jobs in flight. CPU time includes the gateways'. Each ratio \
        is to the first row: the median of %d rounds, and their range.\
        """
            .formatted(
                members(),
                options.against() ? "each build's default `fsync`" : "`fsync = " + fsync() + "`",
                Capacity.CONNECTIONS,
                Figure.whole(options.keys()),
                QueueWorkers.JOBS_IN_FLIGHT,
                options.rounds()));
    List<Contender> contenders = new ArrayList<>();
    List<Runnable> closers = new ArrayList<>();
    try {
      startAll(contenders, closers);
      for (String title : contenders.get(0).loads.keySet()) {
        Turns turns = new Turns(title, options, progress);
        for (Contender one : contenders) {
          if (one.loads.containsKey(title)) {
            turns.add(one.name, one.servers, 0, one.loads.get(title));
          }
        }
        report.table(turns.measure());
        if (options.against() && turns.has("checkout, " + atAllGateways())) {
          report.text(turns.compare("checkout, " + atAllGateways(), "commit, " + atAllGateways()));
        }
      }
    } finally {
      closers.forEach(Runnable::run);
    }
    return List.of();
  }

  private int members() {
    return Math.max(InitCluster.MIN_MEMBERS, options.mostNodes());
  }

  /** Of all servers, so that none waits for the disk while the others do not. */
  private String fsync() {
    return options.fsync().getFirst();
  }

  private String atAllGateways() {
    return "at " + options.gateways() + " gateways";
  }

  private void startAll(List<Contender> contenders, List<Runnable> closers) throws IOException {
    if (options.against()) {
      contenders.addAll(startRecommended("commit", commit, List.of(), closers));
      contenders.addAll(startRecommended("checkout", checkout, List.of(), closers));
      return;
    }
    Deployment members = new Deployment(members(), fsync());
    contenders.add(start("eventual, at a member", members, closers));
    contenders.addAll(
        startRecommended("transactional", checkout, List.of("--fsync=" + fsync()), closers));
    Deployment redis = Deployment.redisWithLog(members.fsync()).replicated();
    contenders.add(start(redis.name(), redis, closers));
    if (Launcher.hasKvrocks()) {
      Deployment kvrocks = Deployment.kvrocksLike(fsync()).replicated();
      contenders.add(start(kvrocks.name(), kvrocks, closers));
    }
  }

  private Contender start(String name, Deployment deployment, List<Runnable> closers)
      throws IOException {
    Servers servers = checkout.start(deployment);
    Contender contender = new Contender(name, servers, commandLoads(servers, 1));
    // BullMQ's scripts fail on Kvrocks.
    if (deployment.isRedis() || deployment.isCartwheel()) {
      contender.loads.put(QUEUE, queueLoad(servers, 1, closers));
    }
    closers.add(servers::close);
    warmUp(
        List.of(contender), deployment.isCartwheel() ? options.firstWarmUpMillis(deployment) : 0);
    return contender;
  }

  private List<Contender> startRecommended(
      String name, Launcher build, List<String> initOptions, List<Runnable> closers)
      throws IOException {
    Servers servers = build.startFromInit(members(), options.gateways(), initOptions).servers();
    List<Contender> rows = new ArrayList<>();
    for (int gateways : IntStream.of(1, options.gateways()).distinct().toArray()) {
      Map<String, Turns.Load> loads = commandLoads(servers, gateways);
      loads.put(QUEUE, queueLoad(servers, gateways, closers));
      String place = gateways == 1 ? "at a gateway" : atAllGateways();
      rows.add(new Contender(name + ", " + place, servers, loads));
    }
    closers.add(servers::close);
    warmUp(rows, servers.ports().size() * options.nodeWarmUpMillis());
    return rows;
  }

  /** The loads of {@code redis-benchmark}, whose clients are divided among the first ports. */
  private Map<String, Turns.Load> commandLoads(Servers servers, int ports) {
    RedisBenchmark client = new RedisBenchmark(sandbox, servers).spreadOver(ports);
    Map<String, Turns.Load> loads = new LinkedHashMap<>();
    works()
        .forEach((title, work) -> {
          if (work.connections() >= ports) {
            loads.put(title, millis -> client.run(work, millis));
          }
        });
    return loads;
  }

  /** A queue with a worker process at each of the first ports. */
  private Turns.Load queueLoad(Servers servers, int ports, List<Runnable> closers)
      throws IOException {
    QueueWorkers workers = new QueueWorkers(sandbox, servers);
    closers.add(workers::close);
    for (int port : servers.ports().subList(0, ports)) {
      workers.start(
          QueueWorkers.program("bullmq", home),
          port,
          "jobs" + ports,
          (QUEUE_CONCURRENCY + ports - 1) / ports);
    }
    return workers::run;
  }

  private Map<String, Work> works() {
    Map<String, Work> works = new LinkedHashMap<>();
    for (String command : List.of("SET", "GET", "HSET", "HGETALL")) {
      works.put(command, work(command, 1));
    }
    works.put("limiter", work("EVAL", 1));
    String script = "EVAL " + TWO_KEY_SCRIPT + " 2 job:__rand_int__ log:__rand_int__ __rand_int__";
    works.put("two-key script", new Work(script, 1, options.keys(), 1));
    String sameKeys =
        IntStream.range(0, MGET_KEYS)
            .mapToObj("k:%012d"::formatted)
            .collect(Collectors.joining(" "));
    works.put("MGET of the same ten keys", new Work("MGET " + sameKeys, 1, options.keys(), 1));
    for (String command : List.of("SET", "GET")) {
      works.put(command + ", P" + PIPELINE, work(command, PIPELINE));
    }
    for (String command : List.of("SET", "GET")) {
      works.put(command + ", one client", work(command, 1).onOneConnection());
    }
    return works;
  }

  /** The command as {@link CommandCosts} sends it. */
  private Work work(String command, int pipeline) {
    return new Work(command + " " + lineOf(command).arguments(), 1, options.keys(), pipeline);
  }

  private CommandCosts.Line lineOf(String command) {
    return CommandCosts.lines(options).stream()
        .filter(line -> line.command().equals(command))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Stores the keys that are read, and lets the JVMs of one cluster compile the code of all loads.
   */
  private void warmUp(List<Contender> rows, long mostMillis) throws IOException {
    Contender first = rows.get(0);
    progress.accept(first.name + ", warm-up");
    RedisBenchmark client = new RedisBenchmark(sandbox, first.servers);
    lineOf("SET").prepare(client, options);
    lineOf("HSET").prepare(client, options);
    WarmUp.run(
        first.servers,
        mostMillis,
        () -> {
          for (Contender row : rows) {
            for (Turns.Load load : row.loads.values()) {
              load.run(options.millis() / 2);
            }
          }
        });
  }
}
