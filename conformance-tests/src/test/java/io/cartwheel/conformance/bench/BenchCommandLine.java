package io.cartwheel.conformance.bench;

import static io.cartwheel.conformance.bench.Arguments.choices;
import static io.cartwheel.conformance.bench.BenchOptions.ENGINES;
import static io.cartwheel.conformance.bench.BenchOptions.FSYNC;
import static io.cartwheel.conformance.bench.BenchOptions.LIBRARIES;
import static io.cartwheel.conformance.bench.BenchOptions.PARTS;
import static java.util.Objects.requireNonNullElse;

import io.cartwheel.conformance.bench.Arguments.Seconds;
import io.cartwheel.conformance.bench.failover.Trial;
import io.cartwheel.conformance.bench.load.Application;
import io.cartwheel.conformance.bench.load.Callers;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.uses.Uses;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The command line of the whole benchmark. An option is null where its default depends on others.
 */
@Command(
    sortOptions = false,
    synopsisHeading = "",
    customSynopsis = {
      "usage: deploy/bin/bench [OPTION ...]             the benchmark; takes about 40 minutes",
      "       deploy/bin/bench load [OPTION ...]        one load of any shape; see load --help",
      "       deploy/bin/bench micro [PATTERN ...]      pieces of the code, by JMH; see micro -h"
    },
    description =
        "%nStarts clusters and redis-servers on this machine, one after the other, measures them,"
            + " and stops them. Prints a report and writes it to a folder, with plots.%n",
    footer = BenchCommandLine.ABOUT_PARTS)
final class BenchCommandLine {
  static final String ABOUT_PARTS =
      """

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
      uses          one table of everyday uses on small and large keys, the worst first: that cluster at a
                    gateway and at a member, beside Redis and Kvrocks under the first --promises
      durability    SET in that cluster, beside Redis, Kvrocks and etcd under each of --promises; says what
                    each setup promises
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

  private static final List<String> STORES = List.of("redis", "sentinel", "gateway", "recommended");

  /**
   * The others compare with clusters whose links could not be delayed, or start nodes themselves.
   */
  private static final List<String> PARTS_WITH_DELAY =
      List.of("commands", "collections", "transactions", "applications", "queues", "gateway");

  private static final int COMPILER_FACTOR = 10;

  @Option(
      names = "--quick",
      description =
          "takes about three minutes: less of everything, and unless --only asks for their"
              + " parts, no footprint, compactions or Merkle exchanges")
  private boolean quick;

  @Option(
      names = "--only",
      paramLabel = "PART",
      split = ",",
      description =
          "of throughput, latency, coordination, fsync, versions, moves, footprint (these),"
              + " engines, commands, collections, transactions, applications, queues, gateway,"
              + " uses, durability, growth, consistency, failover, cache, hitrates, json,"
              + " production, tls, peers, large, maintenance")
  private List<String> only;

  @Option(
      names = "--against",
      paramLabel = "COMMIT",
      description =
          "builds that commit, runs commands (or --only applications, queues, gateway,"
              + " maintenance) on it and on the checkout, and prints the ratios of rate and CPU"
              + " time")
  private String against;

  @Option(
      names = "--delay",
      paramLabel = "MS",
      description =
          "of messages between nodes, in each direction; for commands, collections,"
              + " transactions, queues, gateway and, unless --only chooses, applications (none)")
  private int delayMillis;

  @Option(
      names = "--libraries",
      paramLabel = "L",
      split = ",",
      description = "what queues runs: bullmq, sidekiq, celery (all)")
  private List<String> libraries;

  @Option(
      names = "--jobs",
      paramLabel = "J",
      description = "that a queue runs before it is measured (3000)")
  private int jobs = 3_000;

  @Option(names = "--spread", description = "queues also measures with clients at all nodes")
  private boolean spread;

  @Option(
      names = "--duration",
      paramLabel = "S",
      converter = Seconds.class,
      description = "of the fixed rate in production (600)")
  private long durationMillis = 600_000;

  @Option(
      names = "--outage",
      paramLabel = "S",
      converter = Seconds.class,
      description = "for which failover kills, pauses or cuts off a machine (40)")
  private long outageMillis = 40_000;

  @Option(
      names = "--faults",
      paramLabel = "F",
      split = ",",
      description = "of failover: killed, paused, cut-off (all)")
  private List<String> faults;

  @Option(
      names = "--stores",
      paramLabel = "S",
      split = ",",
      description = "of failover: redis, and Cartwheel's sentinel, gateway, recommended (all)")
  private List<String> stores;

  @Option(
      names = "--engines",
      paramLabel = "E",
      split = ",",
      description =
          "what that part compares: rocksdb, bdb, mvstore, memory-log, memory, jdbc (all)")
  private List<String> engines;

  @Option(
      names = "--applications",
      paramLabel = "A",
      split = ",",
      description =
          "what that part runs: sessions, limiter, queue, reliable-queue, hot-pages,"
              + " leaderboard, ycsb-a, ycsb-b (all)")
  private List<String> applications;

  @Option(
      names = "--uses",
      paramLabel = "U",
      split = ",",
      description =
          "the rows of that part, such as get,zadd-large; zadd means both sizes, and a wrong name"
              + " lists all (all)")
  private List<String> uses;

  @Option(
      names = "--promises",
      paramLabel = "P",
      split = ",",
      description =
          "when the peers of uses and durability acknowledge a write: majority, once two copies"
              + " are synced; master, once one is; everysec, before any is, as Cartwheel then does"
              + " too (all)")
  private List<String> promises;

  @Option(
      names = "--connections",
      paramLabel = "C",
      split = ",",
      description = "that the 50 callers of an application share (50,1)")
  private List<Integer> connections = List.of(Capacity.CONNECTIONS, 1);

  @Option(
      names = "--nodes",
      paramLabel = "N",
      split = ",",
      description = "sizes of clusters (1,3); parts that need one take the largest")
  private List<Integer> nodes = List.of(1, 3);

  @Option(
      names = "--gateways",
      paramLabel = "G",
      description = "over which the part gateway also spreads its clients (3)")
  private int gateways = 3;

  @Option(
      names = "--fsync",
      paramLabel = "MODE",
      split = ",",
      description =
          "when those of the first part sync: everysec, always, no (all); gateway takes the first,"
              + " which must not be no")
  private List<String> fsync;

  @Option(
      names = "--value-bytes",
      paramLabel = "B",
      split = ",",
      description = "sizes of the values (100,4096)")
  private List<Integer> valueBytes;

  @Option(
      names = "--keys",
      paramLabel = "K",
      description = "how many there are of small values, or items of an application (100000)")
  private Integer keys;

  @Option(
      names = "--data",
      paramLabel = "KIND",
      split = ",",
      description =
          "what maintenance stores: strings of the first size, or small strings and hashes"
              + " (strings,small)")
  private List<String> data;

  @Option(
      names = "--rounds",
      paramLabel = "R",
      description = "of each measurement, whose medians count (3)")
  private int rounds = 3;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      converter = Seconds.class,
      description = "of each measurement (2); open loops and applications take five times as long")
  private Long millis;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      converter = Seconds.class,
      description =
          "for each node, at most; most parts go on once the JIT compilers rest (ten times"
              + " --seconds)")
  private Long warmUpMillis;

  @Option(
      names = "--rates",
      paramLabel = "R",
      split = ",",
      description =
          "commands per second of the open loops (a quarter and a half of what the cluster"
              + " can do; 3000 in production, 100 in maintenance)")
  private List<Integer> rates = List.of();

  @Option(
      names = "--memory-mb",
      paramLabel = "M",
      description =
          "limits the node of the part large by a control group, where one may be made; its"
              + " heap has 512 MB (no limit, but direct reads)")
  private int memoryMegabytes;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "folder of the report, empty or new (.cartwheel/bench/DATE-TIME); the servers'"
              + " data are below it as long as they run")
  private String out;

  @Option(
      names = {"-h", "--help"},
      description = "prints this")
  private boolean help;

  BenchOptions toOptions() {
    long measuredMillis = requireNonNullElse(millis, quick ? 700L : 2_000L);
    return new BenchOptions(
        parts(),
        choices("--engines", engines, ENGINES, ENGINES),
        chosen("--applications", applications, Application.values(), Application::label),
        Uses.named(choices("--uses", uses, Uses.names(), Uses.names())),
        chosen("--promises", promises, Promise.values(), Promise::word),
        connections.stream().map(Callers::new).toList(),
        nodes,
        gateways,
        delayMillis,
        choices("--fsync", fsync, FSYNC, quick ? List.of("everysec") : FSYNC),
        requireNonNullElse(valueBytes, quick ? List.of(100) : List.of(100, 4096)),
        requireNonNullElse(keys, quick ? 10_000 : 100_000),
        choices("--data", data, DataSet.KINDS, DataSet.KINDS),
        rounds,
        measuredMillis,
        requireNonNullElse(warmUpMillis, COMPILER_FACTOR * measuredMillis),
        rates,
        quick ? List.of(50) : List.of(25, 50),
        !quick || only != null,
        memoryMegabytes,
        new BenchOptions.Queues(
            choices("--libraries", libraries, LIBRARIES, LIBRARIES), jobs, spread),
        durationMillis,
        outageMillis,
        chosen("--faults", faults, Trial.Fault.values(), Trial.Fault::word),
        choices("--stores", stores, STORES, STORES),
        against != null,
        out,
        help);
  }

  private List<String> parts() {
    if (against != null) {
      return choices(
          "--only",
          only,
          List.of("commands", "applications", "queues", "gateway", "maintenance"),
          List.of("commands"));
    }
    if (delayMillis > 0) {
      return choices("--only", only, PARTS_WITH_DELAY, List.of("applications"));
    }
    return choices(
        "--only", only, PARTS, PARTS.subList(0, PARTS.indexOf(quick ? "footprint" : "engines")));
  }

  private static <T> List<T> chosen(
      String option, List<String> given, T[] values, Function<T, String> word) {
    List<String> all = Stream.of(values).map(word).toList();
    List<String> words = choices(option, given, all, all);
    return Stream.of(values).filter(value -> words.contains(word.apply(value))).toList();
  }
}
