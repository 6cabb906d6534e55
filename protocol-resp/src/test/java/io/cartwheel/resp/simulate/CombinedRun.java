package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.eviction.EvictionMetrics;
import io.cartwheel.cluster.reap.ReapMetrics;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.NodeName;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** One {@link Combination} from beginning to end, with the workloads of {@link Simulation}. */
final class CombinedRun {
  private static final long FAULTY_MILLIS = 6_000;
  private static final long CACHE_BYTES = 600;
  private static final int RACKS = 3;

  /** One seed in so many has a {@link CrowdPhase}. */
  private static final int CROWD_PERIOD = 5;

  /** The load is most of a run's cost, and many seeds find more than a few dense ones. */
  private static final int BURSTS_PER_TURN = 3;

  /** The workload {@code undeclared} uses database 1. */
  private static final int SECOND_DATABASE = 2;

  private static final List<String> OTHERS =
      List.of(
          "append",
          "serial",
          "transfer",
          "increment",
          "json",
          "usage",
          "edit",
          "bloom",
          "blpop",
          "blmove",
          "wake",
          "overwrite",
          "tracking",
          "messages",
          "watch");

  /**
   * @param features those that have really happened
   * @param crossed the thresholds whose other code path has run
   */
  record Result(Simulation.Report report, Set<Feature> features, Set<Enum<?>> crossed) {}

  private final Combination combination;
  private final Simulation first;
  private final Hardships hardships;
  private final List<Integer> databases;
  private final Set<Enum<?>> crossed = ConcurrentHashMap.newKeySet();

  /** Only the last of the databases has the cache, so the same keys in the other one must stay. */
  private final int cachedDatabase;

  private CombinedRun(Combination combination, Path directory, boolean verbose) {
    this.combination = combination;
    this.first = new Simulation(combination.sites().get(0), directory, verbose, null);
    combination.sites().stream()
        .skip(1)
        .forEachOrdered(setup -> new Simulation(setup, directory, verbose, first));
    this.hardships = new Hardships(combination, first);
    this.databases = combination.has(Feature.DATABASES) ? List.of(0, SECOND_DATABASE) : List.of(0);
    this.cachedDatabase = databases.get(databases.size() - 1);
  }

  /**
   * @param directory an empty one, for the nodes
   * @throws AssertionError if a guarantee is violated
   */
  static Result run(Combination combination, Path directory, boolean verbose) {
    return run(combination, new CommandCopies(), directory, verbose);
  }

  /** The same with other procedures for the {@link CarryOracle}. */
  static Result run(Combination combination, Copies copies, Path directory, boolean verbose) {
    CombinedRun run = new CombinedRun(combination, directory, verbose);
    try {
      return run.run(copies);
    } finally {
      run.nodes().forEach(SimulatedNode::close);
      run.first.sites.forEach(site -> site.gateways.all.forEach(SimulatedNode::close));
    }
  }

  private Result run(Copies copies) {
    copies.prepare(first);
    first.log(combination::toString);
    first.sites.forEach(this::start);
    Simulation last = first.sites.get(first.sites.size() - 1);
    LinkedSites link = new LinkedSites(first, last);
    if (combination.has(Feature.SITES)) {
      link.link();
    }
    if (combination.has(Feature.GATEWAYS)) {
      first.sites.forEach(site -> site.gateways.startTwo());
    }
    Stream.of(Refusal.values())
        .filter(refusal -> combination.features().containsAll(refusal.features))
        .forEach(refusal -> refusal.demandAt(last));

    hardships.begin();
    ClientOracles.demandAnswers(first);
    combination.sizes().watchLimits(first, crossed);
    WorkloadRun.runPhases(first, workloads(), FAULTY_MILLIS);
    first.sites.forEach(site -> site.gateways.checkEmpty());

    if (combination.has(Feature.CACHES)) {
      first.await("cache within its limit", () -> nodes().allMatch(this::keepsTheLimit));
    }
    if (combination.has(Feature.RACKS)) {
      first.sites.forEach(CombinedRun::checkRacks);
    }
    if (combination.has(Feature.SITES)) {
      first.awaitAllSites();
      link.awaitEqualRows();
      databases.forEach(database -> in(database, link::checkEqualReplies));
    }
    Set<Feature> happened = EnumSet.allOf(Feature.class);
    happened.removeIf(feature -> !combination.has(feature) || !hasHappened(feature));
    if (copies.isDeterministic()) {
      // The hardships restart the nodes, which would hide a leak.
      ClientOracles.demandNothingLeft(first);
    }
    happened.addAll(hardships.runPhases());
    // Before the lasting fault, from which the cluster never recovers.
    carry(copies);
    if (copies.isDeterministic()) {
      ClientOracles.demandNothingLeft(first);
      if (combination.seed() % CROWD_PERIOD == 1) {
        CrowdPhase.run(first);
      }
      LastingPhase.run(first);
    }
    return new Result(first.report(), happened, crossed);
  }

  private void carry(Copies copies) {
    if (combination.has(Feature.CACHES)) {
      // The copies would evict their originals.
      for (Simulation site : first.sites) {
        site.setKeyspace(SessionWorkload.CACHE, cacheScope(), "MAX-SIZE", 0);
      }
    }
    CarryOracle.check(first, copies);
  }

  private void start(Simulation site) {
    for (SimulatedNode node : site.nodes) {
      node.useTinyBlocks();
      hardships.prepare(node);
      combination.sizes().applyTo(node, crossed::add);
      node.machine = combination.sharesMachines() ? node.name : "";
      node.autoJoins = site.setup.hasAny(Fault.LEAVE) && site.setup.seed() % 2 == 1;
      node.hasSitePort = combination.has(Feature.SITES);
      node.rack = combination.has(Feature.RACKS) ? "rack" + site.nodes.indexOf(node) % RACKS : "";
    }
    site.clients.burstsPerTurn = BURSTS_PER_TURN;
    site.startFallible(combination.level());
    if (combination.level() == Consistency.TRANSACTIONAL && combination.seed() % 3 == 1) {
      site.setFsyncAlways();
    }
    for (String prefix : List.of(SessionWorkload.SESSIONS, SessionWorkload.CACHE)) {
      site.setKeyspace(
          prefix, "CONSISTENCY", "eventual", "CONFLICTS", "newest", "FSYNC", "everysec");
    }
    if (combination.has(Feature.KEYSPACE_CHANGES) && !site.isLinearizable()) {
      // The default keyspace can become linearizable, which takes no tokens.
      site.setKeyspace(CartWorkload.PREFIX, "CONSISTENCY", combination.level().word());
    }
    if (combination.has(Feature.CACHES)) {
      site.setKeyspace(SessionWorkload.CACHE, cacheScope(), "MAX-SIZE", CACHE_BYTES);
    }
  }

  private List<Object> cacheScope() {
    return cachedDatabase == 0 ? List.of() : List.of("DB", cachedDatabase);
  }

  /** A few for each run, which keeps it short. */
  private List<Workload> workloads() {
    List<Workload> workloads = new ArrayList<>();
    List<String> names = new ArrayList<>(first.some(2, OTHERS));
    if (combination.has(Feature.PIPELINES)) {
      names.addAll(List.of("pipeline", first.any(List.of("handover", "undeclared"))));
    }
    first.log(() -> "workloads " + names);
    for (String name : names) {
      // With two databases, the first workload uses the same key names in both.
      for (int database : name.equals(names.get(0)) ? databases : first.some(1, databases)) {
        workloads.add(new InDatabase(database, WorkloadRun.WORKLOADS.get(name)));
      }
    }
    workloads.add(new InDatabase(first.any(databases), MixedPipelineWorkload::new));
    workloads.add(new InDatabase(first.any(databases), ConflictWorkload::new));
    boolean expires = combination.has(Feature.EXPIRY);
    for (int database : databases) {
      boolean evicts = combination.has(Feature.CACHES) && database == cachedDatabase;
      workloads.add(new InDatabase(database, site -> new SessionWorkload(site, expires, evicts)));
    }
    if (first.isTransactional()) {
      workloads.add(new InDatabase(cachedDatabase, SharingWorkload::new));
      workloads.add(
          new InDatabase(
              first.any(databases), expires ? LeaseWorkload::new : VersionWorkload::new));
      workloads.add(
          switch (first.random.nextInt(4)) {
            case 0 -> new InDatabase(first.any(databases), ReadOrderWorkload::new);
            case 1 -> new InDatabase(first.any(databases), ServedWorkload::new);
            case 2 -> new InDatabase(SeatWorkload.DATABASE, SeatWorkload::new);
            default -> new InDatabase(FlushWorkload.DATABASE, FlushWorkload::new);
          });
    }
    if (!first.isLinearizable()) {
      workloads.add(new InDatabase(first.any(databases), CartWorkload::new));
    }
    if (combination.takesPoints()) {
      workloads.add(new InDatabase(0, PointWorkload::new));
    }
    return workloads;
  }

  private final class InDatabase implements Workload {
    private final int database;
    private Workload workload;

    InDatabase(int database, Function<Simulation, Workload> create) {
      this.database = database;
      in(database, () -> workload = create.apply(first));
    }

    @Override
    public void checkRecovered() {
      in(database, workload::checkRecovered);
    }

    @Override
    public void check() {
      in(database, workload::check);
    }
  }

  private void in(int database, Runnable action) {
    first.sites.forEach(site -> site.database = database);
    action.run();
    first.sites.forEach(site -> site.database = 0);
  }

  private boolean keepsTheLimit(SimulatedNode node) {
    String cache = (cachedDatabase == 0 ? "" : "db" + cachedDatabase + ".") + SessionWorkload.CACHE;
    return node.gauge(EvictionMetrics.name(cache, "limit")) == CACHE_BYTES
        && node.gauge(EvictionMetrics.name(cache, "size")) <= CACHE_BYTES;
  }

  private static void checkRacks(Simulation site) {
    site.nodes
        .get(0)
        .process()
        .node()
        .ring()
        .ownership()
        .all()
        .map(owners -> owners.committed().subList(0, RACKS).stream().map(NodeName::value).toList())
        .forEach(owners ->
            assertEquals(
                RACKS,
                site.nodes.stream()
                    .filter(node -> owners.contains(node.name))
                    .map(node -> node.rack)
                    .distinct()
                    .count(),
                "the racks of the owners " + owners));
  }

  private boolean hasHappened(Feature feature) {
    return switch (feature) {
      case LEVELS -> !first.query("RING", "POLICY", "token:").texts().contains("eventual");
      case CACHES -> hasCounted(EvictionMetrics.EVICTED);
      case SITES -> hasCounted("site.sent-rows");
      case DATABASES -> !Collections.disjoint(keysIn(0), keysIn(SECOND_DATABASE));
      case RACKS -> first.nodes.size() > RACKS;
      case EXPIRY -> hasCounted(ReapMetrics.EXPIRED);
      case PIPELINES -> hasSeen("whole pipelines");
      case MOVES -> hasSeen("joins that moved rows");
      case KEYSPACE_CHANGES -> hasSeen("changes of keyspaces");
      case RESTARTS -> hasSeen("restarts");
      case DAMAGED_DISKS -> hasSeen("salvages");
      case MANY_MEMBERS -> first.nodes.size() >= 5;
      case DISTANCE, FULL_HINTS, LARGE_KEYS, POWER_LOSS -> false; // Their phases come later.
      case GATEWAYS -> hasSeen("replies of gateways");
      case STALLS -> hasSeen("stalls");
    };
  }

  private List<String> keysIn(int database) {
    return first.query(first.connect(database), List.of(new Call("KEYS", "*"))).texts();
  }

  private boolean hasCounted(String metric) {
    return nodes().anyMatch(node -> node.total(metric) > 0);
  }

  private boolean hasSeen(String event) {
    return first.report().counts().containsKey(event);
  }

  private Stream<SimulatedNode> nodes() {
    return first.sites.stream().flatMap(site -> site.nodes.stream());
  }
}
