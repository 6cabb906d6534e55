package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.failover.Trial;
import io.cartwheel.conformance.bench.load.Application;
import io.cartwheel.conformance.bench.load.Callers;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the whole benchmark is asked for. Immutable.
 *
 * @param parts names of experiments
 * @param engines that one part compares
 * @param applications that one part runs
 * @param callers how the applications connect
 * @param nodes sizes of clusters
 * @param gateways of the recommended setup
 * @param delayMillis of each message between nodes; 0 for none
 * @param fsync when clusters sync
 * @param valueBytes sizes of values
 * @param keys of small values
 * @param data the kinds of {@link DataSet} that one part stores
 * @param rounds whose medians count
 * @param millis that a measurement takes
 * @param nodeWarmUpMillis of load in which a new node compiles its code
 * @param rates of the open loops, in commands per second; empty where the cluster decides
 * @param shares of what a cluster can do, in percent, which the open loops ask for then
 * @param thorough whether there is time for latency during compactions and Merkle exchanges
 * @param memoryMegabytes of the node that has much data; 0 for no limit
 * @param durationMillis of the fixed rate in production's configuration
 * @param outageMillis for which a machine is killed, paused or cut off
 * @param faults which of those happen
 * @param stores to which of {@link #STORES} they happen
 * @param against whether another commit is measured too
 * @param out the folder of the report, null for a new one
 */
record BenchOptions(
    List<String> parts,
    List<String> engines,
    List<Application> applications,
    List<Callers> callers,
    List<Integer> nodes,
    int gateways,
    int delayMillis,
    List<String> fsync,
    List<Integer> valueBytes,
    int keys,
    List<String> data,
    int rounds,
    long millis,
    long nodeWarmUpMillis,
    List<Integer> rates,
    List<Integer> shares,
    boolean thorough,
    int memoryMegabytes,
    Queues queues,
    long durationMillis,
    long outageMillis,
    List<Trial.Fault> faults,
    List<String> stores,
    boolean against,
    String out,
    boolean help) {

  private static final List<String> STORES = List.of("redis", "sentinel", "gateway", "recommended");

  /**
   * The options of the part {@code queues}.
   *
   * @param jobs that a queue has run before it is measured
   * @param spread whether clusters are also measured with clients at all nodes
   */
  record Queues(List<String> libraries, int jobs, boolean spread) {}

  static final List<String> LIBRARIES = List.of("bullmq", "sidekiq", "celery");

  static final List<String> PARTS =
      List.of(
          "throughput",
          "latency",
          "coordination",
          "fsync",
          "versions",
          "moves",
          "footprint",
          "engines",
          "commands",
          "collections",
          "transactions",
          "applications",
          "queues",
          "gateway",
          "growth",
          "consistency",
          "failover",
          "cache",
          "hitrates",
          "json",
          "production",
          "tls",
          "peers",
          "large",
          "maintenance");

  /**
   * The others compare with clusters whose links could not be delayed, or start nodes themselves.
   */
  private static final List<String> PARTS_WITH_DELAY =
      List.of("commands", "collections", "transactions", "applications", "queues", "gateway");

  static final List<String> ENGINES =
      List.of("rocksdb", "bdb", "mvstore", "memory-log", "memory", "jdbc");
  static final List<String> FSYNC = List.of("everysec", "always", "no");

  static final String USAGE =
      """
      usage: deploy/bin/bench [OPTION ...]             the benchmark; takes about 40 minutes
             deploy/bin/bench load [OPTION ...]        one load of any shape; see load --help
             deploy/bin/bench micro [PATTERN ...]      pieces of the code, by JMH; see micro -h

      Starts clusters and redis-servers on this machine, one after the other, measures them, and
      stops them. Prints a report and writes it to a folder, with plots.

        --quick              takes about three minutes: less of everything, and unless --only asks
                             for their parts, no footprint, compactions or Merkle exchanges
        --only PART[,...]    of throughput, latency, coordination, fsync, versions, moves,
                             footprint (these), engines, commands, collections, transactions,
                             applications, queues, gateway, growth, consistency, failover, cache,
                             hitrates, json, production, tls, peers, large, maintenance
        --against COMMIT     builds that commit, runs commands (or --only applications, queues, gateway,
                             maintenance) on it and on the checkout, and prints the ratios of rate and CPU time
        --delay MS           of messages between nodes, in each direction; for commands, collections,
                             transactions, queues, gateway and, unless --only chooses, applications (none)
        --libraries L[,...]  what queues runs: bullmq, sidekiq, celery (all)
        --jobs J             that a queue runs before it is measured (3000)
        --spread             queues also measures with clients at all nodes
        --duration S         of the fixed rate in production (600)
        --outage S           for which failover kills, pauses or cuts off a machine (40)
        --faults LIST        of failover: killed, paused, cut-off (all)
        --stores LIST        of failover: redis, and Cartwheel's sentinel, gateway, recommended (all)
        --engines NAME[,...] what that part compares: rocksdb, bdb, mvstore, memory-log, memory,
                             jdbc (all)
        --applications A[,..] what that part runs: sessions, limiter, queue, reliable-queue, hot-pages,
                             leaderboard, ycsb-a, ycsb-b (all)
        --connections C[,..] that the 50 callers of an application share (50,1)
        --nodes N[,...]      sizes of clusters (1,3); parts that need one take the largest
        --gateways G         over which the part gateway also spreads its clients (3)
        --fsync MODE[,...]   when those of the first part sync: everysec, always, no (all)
        --value-bytes B[,..] sizes of the values (100,4096)
        --keys K             how many there are of small values, or items of an application (100000)
        --data KIND[,...]    what maintenance stores: strings of the first size, or small strings and
                             hashes (strings,small)
        --rounds R           of each measurement, whose medians count (3)
        --seconds S          of each measurement (2); open loops and applications take five times
                             as long
        --warm-up S          for each node, at most; most parts go on once the JIT compilers rest (ten
                             times --seconds)
        --rates R[,...]      commands per second of the open loops (a quarter and a half of what the
                             cluster can do; 3000 in production, 100 in maintenance)
        --memory-mb M        limits the node of the part large by a control group, where one may be
                             made; its heap has 512 MB (no limit, but direct reads)
        --out DIR            folder of the report, empty or new (.cartwheel/bench/DATE-TIME); the
                             servers' data are below it as long as they run

      throughput    redis-benchmark, SET and GET, 50 connections, one or 16 commands at once
      latency       at fixed rates, also while a node is killed, RocksDB compacts, or a Merkle
                    exchange brings rows
      coordination  clients that ask any node, against clients that know the first owner of each key
      fsync         latency by when writes are synced, and by how many replicas
      versions      how many versions of a cart its readers see
      moves         latency while one of four nodes hands its partitions to the others
      footprint     time of a start, memory at rest, the first seconds, one loop against two, and 50
                    to 2000 connections
      engines       one node on each storage engine; --keys says how many rows there are of the first
                    size, and there are as many bytes of each other size
      commands      INCR, EVAL, HSET, HGETALL and LPUSH beside SET and GET, on Redis and Kvrocks too
      collections   hashes, sets, sorted sets, lists and streams beside SET and GET; the space of a hash of
                    ten times --keys fields beside that of as many strings
      transactions  a MULTI on a queue that all clients share, in two slots against one slot
      applications  a session store, a rate limiter, job queues, hot pages, a leaderboard, and YCSB's mixes
                    A and B, beside Redis with its append-only file and Kvrocks, which micromamba fetches for it
      queues        BullMQ, Sidekiq and Celery, beside Redis with its append-only file and two replicas
      gateway       the cluster that cartwheel init writes: commands, scripts, pipelines, one client and
                    BullMQ, at one gateway and at several; beside eventual keys at a member, Redis and Kvrocks
      growth        that cluster as it grows to 6 and 9 members: their CPU time and packets per command,
                    beside three members with more event loops; SET of eventual and of transactional keys
      consistency   each consistency level beside etcd, and the longest wait after a kill
      failover      acknowledged writes lost and seconds without service when a machine is killed, paused
                    or cut off, beside Redis 7 or later with Sentinel; needs Linux
      cache         SET into a full cache, beside plain SET
      hitrates      hit rates of caches of --keys / 50 on seven generated traces, beside Redis's allkeys-lru
      json          JSON.GET and JSON.SET of a path, beside Kvrocks
      production    three servers with 4 GB of heap and full caches: p99.9 through a kill and a restart,
                    pauses, idle CPU; JAVA_HOME and CARTWHEEL_JAVA_OPTS choose JDK and collector
      tls           SET and GET with TLS for clients and between nodes, against none
      peers         throughput of three nodes beside three of Infinispan, which Maven fetches for it
      large         one node with --keys rows, meant for --keys 20000000 --memory-mb 1024: cold reads
                    beside the disk alone, and writes beside those of a node with few rows
      maintenance   rates of a backup, a restart after a kill, a refill, a join and a restore under load,
                    and the sizes that they allow; meant for --keys 1000000 --value-bytes 1000 or more
      """;

  /** More than that is more than a quick disk takes in seconds. */
  private static final int MOST_BYTES = 40 << 20;

  private static final int OPEN_LOOP_FACTOR = 5;
  private static final int WARM_UP_FACTOR = 3;
  private static final int COMPILER_FACTOR = 10;
  private static final int PERCENT = 100;

  static BenchOptions parse(List<String> words) {
    Arguments given =
        Arguments.parse(
            words,
            List.of("--quick", "--spread", "--help"),
            List.of(
                "--only",
                "--against",
                "--engines",
                "--applications",
                "--connections",
                "--delay",
                "--nodes",
                "--gateways",
                "--fsync",
                "--value-bytes",
                "--keys",
                "--data",
                "--rounds",
                "--seconds",
                "--warm-up",
                "--rates",
                "--libraries",
                "--jobs",
                "--duration",
                "--outage",
                "--faults",
                "--stores",
                "--memory-mb",
                "--out"));
    boolean quick = given.has("--quick");
    long millis = given.millis("--seconds", quick ? 700 : 2_000);
    return new BenchOptions(
        parts(given, quick),
        given.choices("--engines", ENGINES, ENGINES),
        applications(given),
        given.numbers("--connections", List.of(Capacity.CONNECTIONS, 1)).stream()
            .map(Callers::new)
            .toList(),
        given.numbers("--nodes", List.of(1, 3)),
        given.number("--gateways", 3),
        given.number("--delay", 0),
        given.choices("--fsync", FSYNC, quick ? List.of("everysec") : FSYNC),
        given.numbers("--value-bytes", quick ? List.of(100) : List.of(100, 4096)),
        given.number("--keys", quick ? 10_000 : 100_000),
        given.choices("--data", DataSet.KINDS, DataSet.KINDS),
        given.number("--rounds", 3),
        millis,
        given.millis("--warm-up", COMPILER_FACTOR * millis),
        given.numbers("--rates", List.of()),
        quick ? List.of(50) : List.of(25, 50),
        !quick || given.has("--only"),
        given.number("--memory-mb", 0),
        new Queues(
            given.choices("--libraries", LIBRARIES, LIBRARIES),
            given.number("--jobs", 3_000),
            given.has("--spread")),
        given.millis("--duration", 600_000),
        given.millis("--outage", 40_000),
        faults(given),
        given.choices("--stores", STORES, STORES),
        given.has("--against"),
        given.text("--out", null),
        given.has("--help"));
  }

  private static List<Trial.Fault> faults(Arguments given) {
    List<String> all = Stream.of(Trial.Fault.values()).map(Trial.Fault::word).toList();
    List<String> chosen = given.choices("--faults", all, all);
    return Stream.of(Trial.Fault.values()).filter(fault -> chosen.contains(fault.word())).toList();
  }

  private static List<String> parts(Arguments given, boolean quick) {
    if (given.has("--against")) {
      return given.choices(
          "--only",
          List.of("commands", "applications", "queues", "gateway", "maintenance"),
          List.of("commands"));
    }
    if (given.has("--delay")) {
      return given.choices("--only", PARTS_WITH_DELAY, List.of("applications"));
    }
    return given.choices(
        "--only", PARTS, PARTS.subList(0, PARTS.indexOf(quick ? "footprint" : "engines")));
  }

  private static List<Application> applications(Arguments given) {
    List<String> all = Stream.of(Application.values()).map(Application::label).toList();
    List<String> chosen = given.choices("--applications", all, all);
    return Stream.of(Application.values()).filter(it -> chosen.contains(it.label())).toList();
  }

  /** What is written and read where values have this size: less keys of larger values. */
  Workload workload(int bytes) {
    return new Workload(Math.max(1, Math.min(keys, MOST_BYTES / bytes)), bytes);
  }

  /** As {@link #workload(int)}, of the first size. */
  Workload workload() {
    return workload(valueBytes.get(0));
  }

  /** Redis and Kvrocks, with as many copies as the clusters have. */
  List<Deployment> rivals(Deployment singleRedis) {
    List<Deployment> all = new ArrayList<>();
    if (nodes.contains(1)) {
      all.addAll(List.of(singleRedis, Deployment.KVROCKS));
    }
    if (mostNodes() > 1) {
      all.addAll(
          List.of(
              Deployment.redisWithLog("everysec").replicated(), Deployment.KVROCKS.replicated()));
    }
    all.removeIf(rival -> !rival.isRedis() && !Launcher.hasKvrocks());
    return all;
  }

  int mostNodes() {
    return Collections.max(nodes);
  }

  long openLoopMillis() {
    return OPEN_LOOP_FACTOR * millis;
  }

  long warmUpMillis() {
    return WARM_UP_FACTOR * millis;
  }

  /** Less for a load that is like an earlier one. */
  long warmUpMillis(Deployment deployment, boolean isNewLoad) {
    return isNewLoad || !deployment.isCartwheel() ? firstWarmUpMillis(deployment) : warmUpMillis();
  }

  /** For new servers. The nodes of a cluster share the cores on which they compile their code. */
  long firstWarmUpMillis(Deployment deployment) {
    return deployment.isCartwheel() ? deployment.nodes() * nodeWarmUpMillis : millis;
  }

  /**
   * Rates at which a cluster is measured, in ascending order.
   *
   * @param capacity what it can do, in commands per second
   */
  List<Long> rates(double capacity) {
    return rates.isEmpty()
        ? shares.stream().map(share -> Math.max(1, Math.round(capacity * share / PERCENT))).toList()
        : rates.stream().sorted().map(Integer::longValue).toList();
  }
}
