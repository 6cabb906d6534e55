package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.VersionRange;
import io.cartwheel.cluster.kit.FaultInjector;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A simulated cluster with its clients and faults, for a {@link WorkloadRun} or a test. */
final class Simulation {
  /** The errors that faults may cause. Workloads judge {@code -CONFLICT} themselves. */
  static final List<String> FAULT_ERRORS = List.of("-NOQUORUM", "-BUSY", "-CLUSTERDOWN");

  static final Build PREVIOUS_BUILD =
      new Build(new VersionRange(1, DataFormat.OLDEST_SERVED), _ -> true);

  /** How long a command may wait for a node that was killed, and for one that is only silent. */
  private static final long KILLED_WAIT_MILLIS = 2_000;

  static final long SILENT_WAIT_MILLIS = 4_000;

  /** How long a node goes on with a command whose client has lost the connection. */
  private static final long IN_DOUBT_NANOS = 1_000_000_000;

  private static final long LIMIT_MILLIS = 60_000;
  private static final long POLL_MILLIS = 20;

  /** The longest that a coordinator keeps a snapshot that nobody reads. */
  private static final long SNAPSHOT_MILLIS = 120_000;

  final Setup setup;
  final SimulatedTime time;
  final SplittableRandom random;
  final List<SimulatedNode> nodes = new ArrayList<>();
  final SimulatedGateways gateways;
  final Clients clients;
  final VirtualNetwork network;
  final CostMeter meter = new CostMeter();
  final FaultInjector<SimulatedNode> injector;
  final FaultTimeline timeline;
  final Operator operator;
  final PartialFailure partialFailure = new PartialFailure(this);
  final MachineOutages outages = new MachineOutages(this);

  /** The open connections of all its clients. */
  final Set<Connection> connections = new LinkedHashSet<>();

  /** All clusters of the run, this one included. They share time, network and counts. */
  final List<Simulation> sites;

  /** That of the clients that are added from now on, and of queries. */
  int database;

  /** The flags of {@code notify-keyspace-events} that the workloads need, all together. */
  String keyspaceEvents = "";

  /** What each message between nodes takes beyond the usual, once the faults have begun. */
  long extraDelayNanos;

  /** The same for the way between two machines. */
  Distances distances = Distances.NONE;

  /** Further oracles, which see every call as it ends. */
  final List<Consumer<Call>> oracles = new ArrayList<>();

  /** The victim of {@link Fault#OUTAGE}. */
  @Nullable SimulatedNode failedNode;

  private final FaultSchedule faults;
  private final KeyUses keyUses = new KeyUses(this);
  private final List<VirtualNetwork.Observer> observers = new ArrayList<>();
  private final boolean verbose;
  private final Map<String, Long> counts;
  private boolean healthy = true;
  private boolean hasLastingFault;
  private Consistency level = Consistency.EVENTUAL;
  private boolean hasFsyncAlways;

  /**
   * @param trace a hash of all events and replies
   * @param counts of outcomes and excuses, by name
   */
  record Report(long trace, Map<String, Long> counts) {}

  Simulation(Setup setup, Path directory, boolean verbose) {
    this(setup, directory, verbose, null);
  }

  /**
   * @param first the site that this cluster is to be linked with; null if it is the first
   */
  Simulation(Setup setup, Path directory, boolean verbose, @Nullable Simulation first) {
    this.setup = setup;
    this.verbose = verbose;
    this.time = first != null ? first.time : new SimulatedTime(setup.seed());
    this.random = time.newRandom();
    this.network = first != null ? first.network : new VirtualNetwork(time, this::throughCodec);
    this.counts = first != null ? first.counts : new TreeMap<>();
    this.sites = first != null ? first.sites : new ArrayList<>();
    sites.add(this);
    for (int i = 0; i < setup.nodes(); i++) {
      nodes.add(new SimulatedNode(i, false, setup, network, directory));
      nodes.get(i).meter = meter;
    }
    this.gateways = new SimulatedGateways(this, directory);
    this.injector = new FaultInjector<>(network, this::allNodes);
    this.clients = new Clients(this);
    this.operator = new Operator(this);
    this.timeline = new FaultTimeline(time, this::hasRecovered);
    this.faults = new FaultSchedule(this, network);
  }

  /** For a test that starts the nodes itself, and closes them. */
  static Simulation prepare(Setup setup, Path directory) {
    return new Simulation(setup, directory, false);
  }

  /** Starts the nodes for a test that sends its own commands, and closes them. */
  static Simulation start(Setup setup, Path directory) {
    Simulation simulation = new Simulation(setup, directory, false);
    simulation.nodes.forEach(SimulatedNode::start);
    simulation.awaitConvergence();
    return simulation;
  }

  /**
   * Starts nodes whose messages all take {@link CostMeter#DELAY_NANOS}, with all keys at a level;
   * the caller closes them.
   */
  static Simulation startSteady(int nodes, int loops, Consistency level, Path directory) {
    return startSteady(Tier.firstSeed(1), nodes, loops, level, directory);
  }

  static Simulation startSteady(
      long seed, int nodes, int loops, Consistency level, Path directory) {
    Simulation simulation =
        new Simulation(new Setup(seed, nodes, loops, Set.of(), true), directory, false);
    simulation.startSteadyAt(level);
    return simulation;
  }

  void startSteadyAt(Consistency wanted) {
    startAt(wanted);
    becomeSteady();
  }

  /** As {@link #startSteadyAt}, but three nodes found the ring, and the others join one by one. */
  void growSteadyAt(Consistency wanted) {
    nodes.forEach(node -> node.founders = Setup.N);
    List<SimulatedNode> founders = nodes.subList(0, Setup.N);
    founders.forEach(SimulatedNode::start);
    await("ring", () -> founders.stream().allMatch(SimulatedNode::isServing));
    nodes.subList(Setup.N, nodes.size()).forEach(operator::join);
    awaitConvergence();
    level = wanted;
    setLevel("default", wanted);
    becomeSteady();
  }

  private void becomeSteady() {
    delayAllMessages(CostMeter.DELAY_NANOS);
    // Until then, new nodes compare their replicas, and ask more of them than they need.
    time.advanceMillis(5_000);
  }

  void delayAllMessages(long nanos) {
    VirtualNetwork.Passage steady = new VirtualNetwork.Passage(List.of(nanos), false);
    network.setWeather((from, to, message, drawnNanos) -> steady);
  }

  /**
   * Starts {@linkplain SimulatedNode#makeFallible fallible} nodes whose keys are all linearizable;
   * the caller closes them.
   */
  static Simulation startStrict(Setup setup, Path directory, boolean verbose) {
    Simulation simulation = new Simulation(setup, directory, verbose);
    simulation.startFallible(Consistency.LINEARIZABLE);
    return simulation;
  }

  void startFallible(Consistency wanted) {
    nodes.forEach(SimulatedNode::makeFallible);
    startAt(wanted);
    operator.beginPeriod();
  }

  /**
   * As {@link #startFallible}, for a setup of {@link Setup#strict}. Transactional keys are synced
   * in half of the seeds, and wherever a lost disk could meet a power loss.
   */
  void startStrictAt(Consistency wanted) {
    startFallible(wanted);
    if (wanted == Consistency.TRANSACTIONAL
        && (Long.bitCount(setup.seed()) % 2 == 1
            || (setup.hasAny(Fault.POWER_LOSS) && setup.hasAny(Fault.LOST_DISK, Fault.MOVE)))) {
      setFsyncAlways();
    }
  }

  /**
   * As {@link #startFallible}, at the previous release's cluster version, ready to be finalized.
   */
  void startUnfinalized(Consistency wanted) {
    Build next = new Build(DataFormat.SUPPORTED, _ -> true);
    SimulatedNode last = nodes.get(1);
    nodes.forEach(node -> node.build = next);
    last.build = PREVIOUS_BUILD;
    startFallible(wanted);
    last.kill();
    last.build = next;
    last.start();
    awaitConvergence();
    time.advanceMillis(1_000);
  }

  void setFsyncAlways() {
    setKeyspace("default", "FSYNC", "always");
    hasFsyncAlways = true;
  }

  /** Whether no power loss may cost an acknowledged write. */
  boolean syncsEveryWrite() {
    return isLinearizable() || hasFsyncAlways;
  }

  Report report() {
    return new Report(time.trace(), counts);
  }

  /** Keys at a higher level take writes only at their home, which is the first site. */
  List<Simulation> writableSites() {
    return isTransactional() ? sites.subList(0, 1) : sites;
  }

  Consistency level() {
    return level;
  }

  boolean isTransactional() {
    return level.isTransactional();
  }

  boolean isLinearizable() {
    return level == Consistency.LINEARIZABLE;
  }

  void startAt(Consistency wanted) {
    level = wanted;
    nodes.forEach(SimulatedNode::start);
    awaitConvergence();
    if (level.isTransactional()) {
      setLevel("default", level);
    }
  }

  void startFaults() {
    healthy = setup.faults().isEmpty();
    faults.start();
  }

  void stopFaults() {
    faults.stop();
  }

  /** From now on, no error is excused. */
  void declareHealthy() {
    healthy = true;
  }

  /** From now on the workloads' remaining workers may get errors; see {@link LastingPhase}. */
  void expectLastingFault() {
    healthy = false;
    hasLastingFault = true;
    failedNode = null;
  }

  /** Waits until each site has converged, and has the writes of the other. */
  void awaitAllSites() {
    sites.forEach(Simulation::awaitConvergence);
    if (sites.size() > 1) {
      for (Simulation site : sites) {
        Call wait = site.administer(new Call("RING", "SITE", "WAIT", 1, LIMIT_MILLIS / 2));
        if (!wait.texts().equals(List.of("1"))) {
          throw new AssertionError(
              wait + ", with " + site.administer(new Call("RING", "SITE", "STATUS")));
        }
      }
    }
  }

  /** Changes the level of a keyspace, and waits until all nodes have finished. */
  void setLevel(String prefix, Consistency wanted) {
    setKeyspace(prefix, "CONSISTENCY", wanted.word());
  }

  /** The same for any arguments of {@code RING KEYSPACE SET}. */
  void setKeyspace(Object... words) {
    await(
        "change of a keyspace",
        () ->
            administer(new Call("RING", "KEYSPACE", "SET", new Call(words).words).orError("ERR"))
                .isAcknowledged());
    await(
        "end of the change",
        () -> servers().noneMatch(node -> NodeProbe.keyspaceChange(node).isUnderWay()));
  }

  void awaitConvergence() {
    await("reply to every command", clients::areIdle);
    await("contact between all nodes", () -> nodes.stream().allMatch(SimulatedNode::reachesAll));
    await("leases of all gateways", gateways::areInContact);
    await("equal replicas", () -> NodeProbe.treeDifference(servers().toList()) == null);
  }

  /** Whether all nodes are in contact, have no request under way, and store the same. */
  private boolean hasRecovered() {
    return nodes.stream().allMatch(SimulatedNode::reachesAll)
        && gateways.haveRecovered()
        && servers().allMatch(node -> NodeProbe.leftovers(node) == null)
        && NodeProbe.treeDifference(servers().toList()) == null;
  }

  Stream<Node> servers() {
    return nodes.stream().map(node -> node.process().node());
  }

  /** The members and the gateways. */
  List<SimulatedNode> allNodes() {
    return Stream.concat(nodes.stream(), gateways.all.stream()).toList();
  }

  /** The node, and those that share its machine; a member comes first. */
  List<SimulatedNode> machineOf(SimulatedNode node) {
    return injector.machineOf(node);
  }

  /** Adds an observer of the messages between nodes. */
  void observe(VirtualNetwork.Observer observer) {
    observers.add(observer);
    network.observe((from, to, message, arrives) ->
        observers.forEach(each -> each.onSent(from, to, message, arrives)));
  }

  /** Over long links, workers with short timeouts always have requests under way, so they rest. */
  void awaitQuiet(String what, BooleanSupplier condition) {
    sites.forEach(site -> site.clients.setAway(distances != Distances.NONE));
    await(what, condition);
    sites.forEach(site -> site.clients.setAway(false));
  }

  /** Lets time pass until the condition holds. */
  void await(String what, BooleanSupplier condition) {
    await(() -> what, condition);
  }

  void await(Supplier<String> what, BooleanSupplier condition) {
    await(what, condition, LIMIT_MILLIS);
  }

  void await(Supplier<String> what, BooleanSupplier condition, long limitMillis) {
    for (long waited = 0; !condition.getAsBoolean(); waited += POLL_MILLIS) {
      if (waited >= limitMillis + (mayOrphanSnapshots() ? SNAPSHOT_MILLIS : 0)) {
        throw new AssertionError("no " + what.get() + " within " + waited + " ms");
      }
      time.advanceMillis(POLL_MILLIS);
    }
  }

  /**
   * Whether a fault or a move can cost a paged reply the message that releases its snapshot. Until
   * that expires, it holds memory, and keeps deleted elements at one replica.
   */
  private boolean mayOrphanSnapshots() {
    boolean hasTinyPages =
        Stream.of(ClusterThreshold.PAGE_ELEMENTS, ClusterThreshold.PAGE_BYTES)
            .anyMatch(page -> nodes.get(0).clusterThresholds.get(page).value() < page.standard());
    return hasTinyPages
        && (hasLastingFault || sites.stream().anyMatch(site -> !site.setup.faults().isEmpty()));
  }

  /** Only the length enters the trace: a script travels with a truly random seed for Lua. */
  private Message throughCodec(Message message) {
    long allocated = CostMeter.allocated();
    byte[] bytes = Wire.bytes(message);
    // A real link encodes into a buffer that it reuses.
    meter.leaveOutSince(allocated);
    meter.onSent(message, bytes.length, time.monotonicNanos());
    time.note(bytes.length);
    return Wire.message(bytes);
  }

  /** Connects to any serving node; null if there is none. */
  @Nullable Connection connect() {
    return connect(database);
  }

  @Nullable Connection connect(int selected) {
    List<SimulatedNode> serving = gateways.orMembers(servingMembers());
    return serving.isEmpty() ? null : new Connection(this, any(serving), selected);
  }

  /** Connects to a gateway on another machine than this node's, or else to such a member. */
  Connection connectAwayFrom(SimulatedNode node, int selected) {
    List<SimulatedNode> others =
        allNodes().stream().filter(it -> it.takesClients() && !it.sharesMachineWith(node)).toList();
    List<SimulatedNode> preferred = others.stream().filter(gateways.all::contains).toList();
    return new Connection(this, any(preferred.isEmpty() ? others : preferred), selected);
  }

  /** Runs a command to its end, for an oracle that reads the recovered cluster. */
  Call query(Object... words) {
    return query(List.of(new Call(words)));
  }

  /** The same for a pipeline on one connection; returns its last call. */
  Call query(List<Call> calls) {
    return query(Objects.requireNonNull(connect()), calls);
  }

  /** The same on this connection, which it closes. */
  Call query(Connection connection, List<Call> calls) {
    connection.send(calls, connection::reset);
    // The limit is for each reply: across a distance, hundreds of transactions take over a minute.
    for (Call call : calls) {
      await(() -> "reply to " + call, () -> call.outcome != Call.Outcome.PENDING);
    }
    await("end of the connection", () -> !connection.isOpen());
    return Call.last(calls);
  }

  /** Runs a command that gateways leave to the members. */
  Call administer(Call call) {
    return query(new Connection(this, any(servingMembers()), database), List.of(call));
  }

  private List<SimulatedNode> servingMembers() {
    return nodes.stream().filter(SimulatedNode::takesClients).toList();
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** So many different choices, in random order. */
  <T> List<T> some(int count, List<T> choices) {
    return random.ints(0, choices.size()).distinct().limit(count).mapToObj(choices::get).toList();
  }

  /** Whether no fault is at work, and none will be. */
  boolean isHealthy() {
    return healthy;
  }

  /**
   * Whether the call ran during faults of its keys, or the recovery from them, that justify an
   * excuse.
   */
  boolean excuses(Call call, Excuse... candidates) {
    return excuses(call, call, candidates);
  }

  /** The same for any of the calls. */
  boolean excusesAny(List<Call> calls, Excuse... candidates) {
    return calls.stream().anyMatch(call -> excuses(call, candidates));
  }

  /** The same for an operation that lasts from the start of one call to the end of another. */
  boolean excuses(Call first, Call last, Excuse... candidates) {
    long endNanos = last.endedNanos + (last.isUnknown() ? IN_DOUBT_NANOS : 0);
    return excusesAt(level, List.of(first, last), first.beganNanos, endNanos, candidates);
  }

  /** The same for the keys of some calls during any interval, and at any level. */
  boolean excusesAt(
      Consistency ofKeys, List<Call> calls, long fromNanos, long toNanos, Excuse... candidates) {
    List<FaultTimeline.Window> windows = timeline.between(fromNanos, toNanos);
    List<Exposure> exposures =
        calls.stream().distinct().flatMap(call -> keyUses.exposuresOf(call, windows)).toList();
    for (Excuse excuse : candidates) {
      if (exposures.stream().anyMatch(key -> excuse.appliesTo(key) && excuse.appliesAt(ofKeys))) {
        count(excuse.name());
        return true;
      }
    }
    return false;
  }

  /** The excuses for transactions within a slot, or the only one for those across slots. */
  Excuse[] ofTransactions(Excuse... withinASlot) {
    return setup.isAcrossSlots() ? new Excuse[] {Excuse.SEVERAL_FAULTS} : withinASlot;
  }

  void onSent(Connection connection, Call call) {
    call.healthy = healthy;
    if (hasLastingFault || !setup.faults().isEmpty()) {
      keyUses.onSent(connection, call);
    }
  }

  /** Whether a fault or a move may have kept the rest of a long reply from its client. */
  boolean mayLoseReply(Call call) {
    return !call.healthy
        && (setup.causesErrors() || hasLastingFault || setup.hasAny(Fault.LEAVE, Fault.KEYSPACES));
  }

  /** The oracle for all commands: only faults cause errors, and only the documented ones. */
  void onEnded(SimulatedNode node, Call call) {
    log(() -> node + " " + call);
    count(call.outcome.name());
    if (call.isAcknowledged() && gateways.all.contains(node)) {
      count("replies of gateways");
    }
    partialFailure.check(call);
    outages.check(call);
    oracles.forEach(oracle -> oracle.accept(call));
    call.healthy &= healthy;
    boolean mayFail = !call.healthy && (setup.causesErrors() || hasLastingFault);
    if (failedNode != null && node != failedNode) {
      mayFail = false;
      long limitMillis = failedNode.isRunning() ? SILENT_WAIT_MILLIS : KILLED_WAIT_MILLIS;
      if (call.endedNanos - call.beganNanos > limitMillis * 1_000_000) {
        throw new AssertionError(
            failedNode + " has held up " + call + " until " + call.endedNanos / 1e9);
      }
    }
    for (String text : call.texts()) {
      boolean isAllowed =
          text.startsWith("-CONFLICT")
              || (text.startsWith("-MISCONF") && !call.healthy && setup.hasAny(Fault.LOW_DISK))
              || awaitsHints(call, text)
              || (call.expectedError != null && text.startsWith(call.expectedError))
              || (mayFail && FAULT_ERRORS.stream().anyMatch(text::startsWith));
      if (text.startsWith("-") && !isAllowed && text.matches("-[A-Z].*")) {
        throw new AssertionError("unexpected error at " + node + ": " + call);
      }
    }
  }

  /**
   * "While a fallback holds hints of a partition, a page counts only if it comes from a quorum of
   * owners that are in sync" (internals/design.md). The importer waits for that by asking again.
   */
  private boolean awaitsHints(Call call, String reply) {
    return reply.equals("-BUSY fallbacks have writes to deliver")
        && call.words.get(0).equals("IMPORTER")
        && !call.healthy
        && setup.stalls();
  }

  void count(String name) {
    count(name, 1);
  }

  void count(String name, long times) {
    counts.merge(name, times, Long::sum);
  }

  void log(Supplier<String> line) {
    if (verbose) {
      System.out.printf(Locale.ROOT, "%10.6f %s%n", time.monotonicNanos() / 1e9, line.get());
    }
  }
}
