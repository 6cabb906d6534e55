package io.cartwheel.resp.simulate;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.ReadLimiter;
import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.LastingFault;
import io.cartwheel.cluster.kit.MachineClock;
import io.cartwheel.cluster.kit.PlainPeers;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.membership.stored.LeftRingException;
import io.cartwheel.cluster.membership.stored.OldCopyException;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodePorts;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.node.RingAdmin;
import io.cartwheel.cluster.node.RingView;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.MachineIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.site.SitePort;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.resp.command.ServerFacts;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.command.catalogue.Commands;
import io.cartwheel.resp.fake.FakeConfig;
import io.cartwheel.resp.fake.FakeProcess;
import io.cartwheel.resp.server.Backend;
import io.cartwheel.resp.server.FrontEnd;
import io.cartwheel.resp.server.flow.ServerLimits;
import io.cartwheel.resp.server.flow.SessionThreshold;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.memory.MemoryProvider;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A machine with its disk, on which a server process comes and goes. */
final class SimulatedNode implements LastingFault.Host {
  static final String SITE_PORT = ":17379";

  static final int PARTITIONS = 16;
  private static final long RESTART_NANOS = 100_000_000;
  private static final long PURGE_MILLIS = 6_000;

  /** Such nodes restart often, and a dead process stays on the heap while it has timers. */
  private static final long FALLIBLE_CACHE_BYTES = 8 << 20;

  private static final Keyspaces KEYSPACES =
      new Keyspaces(
          List.of(
              new Keyspace(
                  "", Setup.N, 2, 2, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.EVERYSEC)));

  /** The defaults, but for anti-entropy every few seconds, so that a run converges soon. */
  private static final NodeSettings.Repair REPAIR =
      TestSettings.repair(256L << 20, 10_800_000, 4_000, 60_000);

  final String name;
  final String address;
  final FakeConfig config = new FakeConfig();

  /** The address that it tells clients; for its next start. */
  String respAddress;

  /** For its next start. */
  NodeSettings.Limits nodeLimits = TestSettings.LIMITS;

  /** For its next start. */
  NodeSettings.Timeouts timeouts = TestSettings.TIMEOUTS;

  // These two are for its next start.
  Thresholds<ClusterThreshold> clusterThresholds = ClusterThreshold.STANDARD;
  Thresholds<SessionThreshold> sessionThresholds = SessionThreshold.STANDARD;

  /** Empty for none; for its next start. */
  String rack = "";

  /** Nodes with the same name here share a machine; empty for its own. For its next start. */
  String machine = "";

  /** How many of the first nodes found the cluster. The others wait to join. */
  int founders;

  /** Before the first start. */
  int partitions = PARTITIONS;

  /** The founders before this one are not among its seeds; for its next start. */
  int firstSeed;

  /** Sets {@code cluster.auto-join}, from its next start on. */
  boolean autoJoins;

  /** Counts its work, from its next start on. */
  CostMeter meter = new CostMeter();

  // These two take effect only after makeFallible.
  boolean isDiskLow;
  MachineClock clock;

  /** While set, nothing starts it. */
  boolean isRetired;

  /** From its start on an empty disk until it is a member again. */
  boolean isJoining;

  /** Whether its {@linkplain SimulatedThreads scripts} take time, from its next start on. */
  boolean hasSlowScripts;

  /** Whether it opens a site port, from its next start on. */
  boolean hasSitePort;

  /** For its next start. */
  Build build;

  Keyspaces keyspaces = KEYSPACES;

  private final int site;
  private final Setup setup;
  private final SimulatedTime time;
  private final VirtualNetwork network;
  private StorageEngine disk;
  private NodeSettings.Repair repair = REPAIR;
  private DiskSpace space = DiskSpace.AMPLE;

  private MetricRegistry metrics = new MetricRegistry();
  private final Map<String, Long> earlierCounts = new HashMap<>();
  private @Nullable ServerProcess process;
  private SimulatedThreads scriptThreads;
  private Runnable resume = () -> {};

  /** One run of the server, from its start until it is killed. */
  record ServerProcess(
      Node node,
      FrontEnd frontEnd,
      List<FakeEventLoop> loops,
      FakeEventLoop control,
      List<Runnable> onKilled) {
    void forEachLoop(Consumer<FakeEventLoop> action) {
      loops.forEach(action);
      action.accept(control);
    }
  }

  SimulatedNode(
      int index, Setup setup, SimulatedTime time, VirtualNetwork network, Path directory) {
    this(index, false, setup, time, network, directory);
  }

  SimulatedNode(
      int index,
      boolean isGateway,
      Setup setup,
      SimulatedTime time,
      VirtualNetwork network,
      Path directory) {
    // The clients of all workloads, over 150, can meet at the last node that is up.
    config.maxClients = 300;
    this.site = setup.site();
    this.name = (isGateway ? "g" : "") + Character.toString('n' + site) + index;
    this.address = isGateway ? "10.1." + site + "." + (index + 1) + ":0" : address(index);
    this.respAddress = address + "0";
    this.build = isGateway ? Build.GATEWAY : Build.UNMARKED;
    this.setup = setup;
    this.founders = setup.nodes();
    this.time = time;
    this.clock = new MachineClock(time);
    this.network = network;
    this.disk = StorageEngines.open("memory", directory.resolve(name), Node.TABLES, Map.of());
  }

  private String address(int index) {
    return "10.0." + site + "." + (index + 1) + ":16379";
  }

  /** Before the first start: puts it on the machine of a member, which must have been named. */
  void placeBeside(SimulatedNode member) {
    machine = member.machine;
    rack = member.rack;
    clock = member.clock;
  }

  boolean sharesMachineWith(SimulatedNode other) {
    return machineName().equals(other.machineName());
  }

  static int machinesAmong(Collection<SimulatedNode> nodes) {
    return (int) nodes.stream().map(SimulatedNode::machineName).distinct().count();
  }

  private String machineName() {
    return machine.isEmpty() ? address : machine;
  }

  String siteName() {
    return "s" + site;
  }

  @Override
  public String address() {
    return address;
  }

  @Override
  public void setDiskFull(boolean isFull) {
    isDiskLow = isFull;
  }

  @Override
  public void setDiskStalled(boolean isStalled) {
    disk().isStalled = isStalled;
  }

  @Override
  public void setPaused(boolean isPaused) {
    resume.run();
    resume = isPaused && isRunning() ? pause() : () -> {};
  }

  @Override
  public String siteAddress() {
    return address.replace(":16379", SITE_PORT);
  }

  /** Before the first start: lets its disk fail, and has it purge tombstones within seconds. */
  void makeFallible() {
    makeDiskFallible();

    repair =
        TestSettings.repair(
                repair.hintsMaxBytes(),
                REPAIR.hintsMaxAgeMillis(),
                REPAIR.antiEntropyIntervalMillis(),
                PURGE_MILLIS)
            // So that pages end within collections.
            .withPageBytes(1 << 10);
    nodeLimits =
        new NodeSettings.Limits(
            16 << 20,
            2,
            100,
            PURGE_MILLIS,
            1_000,
            FALLIBLE_CACHE_BYTES,
            0,
            256L << 20,
            nodeLimits.transactionBytes(),
            nodeLimits.packing(),
            nodeLimits.blocks());
  }

  /** From its next start on, even short strings are edited by patches, and stored in blocks. */
  void useTinyBlocks() {
    nodeLimits = nodeLimits.withBlocks(EditWorkload.TINY_BLOCKS);
  }

  /** Before the first start: keeps periodic repair and the purge of tombstones out of a test. */
  void makeQuiet() {
    int dayMillis = 86_400_000;
    repair =
        TestSettings.repair(
            REPAIR.hintsMaxBytes(), REPAIR.hintsMaxAgeMillis(), dayMillis, dayMillis);
  }

  /** Before the first start. */
  void dropHintsAfter(long millis) {
    repair =
        TestSettings.repair(
            REPAIR.hintsMaxBytes(),
            millis,
            REPAIR.antiEntropyIntervalMillis(),
            REPAIR.reapFloorMillis());
  }

  /** From its next start on. */
  void limitHints(long maxBytes) {
    repair =
        new NodeSettings.Repair(
            maxBytes,
            repair.hintsMaxAgeMillis(),
            repair.antiEntropyIntervalMillis(),
            repair.reapFloorMillis(),
            repair.scrubIntervalMillis(),
            repair.pageBytes());
  }

  /** While no process runs. */
  void makeDiskFallible() {
    disk = new VolatileDisk(disk);
    space = () -> new DiskSpace.Reading(isDiskLow ? 1 << 20 : 1L << 40, 1 << 30);
  }

  boolean hasFallibleDisk() {
    return disk instanceof VolatileDisk;
  }

  /** After {@link #makeDiskFallible}. */
  VolatileDisk disk() {
    return (VolatileDisk) disk;
  }

  /** A metric of its latest process. */
  long count(String metric) {
    return metrics.counter(metric).getCount();
  }

  /** How many values a histogram of its latest process has recorded. */
  long samples(String metric) {
    return metrics.histogram(metric).getCount();
  }

  /** A counter of all its processes together. */
  long total(String metric) {
    return earlierCounts.getOrDefault(metric, 0L) + count(metric);
  }

  long gauge(String metric) {
    return metrics.getMetrics().get(metric) instanceof Gauge<?> gauge
        ? ((Number) gauge.getValue()).longValue()
        : 0;
  }

  RingAdmin admin() {
    return process().node.ring().admin();
  }

  boolean isRunning() {
    return process != null;
  }

  /** Whether it runs and has its ring. */
  boolean isServing() {
    return process != null && process.node.ring().ownership() != null;
  }

  /** As a load balancer decides it for a node that joins. */
  boolean takesClients() {
    return isServing() && !(isJoining && process().node.ring().state().unreadyReason() != null);
  }

  boolean reachesAll() {
    return isServing()
        && process().node.ring().members().stream().filter(RingView.Peer::reachable).count()
            == setup.nodes();
  }

  ServerProcess process() {
    return Objects.requireNonNull(process, name);
  }

  /** Starts a process, unless one is running. */
  void start() {
    if (process != null || isRetired) {
      return;
    }
    if (address.endsWith(":0")) {
      disk.close();
      disk = MemoryProvider.withoutDirectory(Node.TABLES);
    }
    clock.beforeStart();
    List<FakeEventLoop> loops = Stream.generate(time::newLoop).limit(setup.loops()).toList();
    FakeEventLoop control = time.newLoop();
    Executor threads = time.newExecutor(1, 3);
    // Disk work that a killed process has asked for is not done.
    Executor io =
        task ->
            threads.execute(() -> {
              if (process != null && process.control == control) {
                task.run();
              }
            });
    scriptThreads = new SimulatedThreads(time, meter, hasSlowScripts);
    Commands.Catalogue commands = Commands.forNode(scriptThreads);
    metrics
        .getCounters()
        .forEach((metric, counter) -> earlierCounts.merge(metric, counter.getCount(), Long::sum));
    metrics = new MetricRegistry();
    NodePorts ports =
        new NodePorts(
            clock,
            List.<EventLoop>copyOf(loops),
            control,
            network.forProcess(control, loops),
            meter.metered(disk),
            space,
            io,
            io,
            ReadLimiter.NONE,
            time.newRandom(),
            build,
            Unbounded.memory(),
            hasSitePort
                ? new SitePort(network.forProcess(control, loops), siteName(), siteAddress(), "")
                : null,
            clusterThresholds);
    Node node =
        new Node(
            settings(),
            ports,
            commands.updates(),
            metrics,
            cause -> {
              if (!(cause instanceof OldCopyException || cause instanceof LeftRingException)) {
                throw new AssertionError(name + " has stopped itself", cause);
              }
              kill();
              time.after(RESTART_NANOS, this::start);
            });
    node.start();
    ServerFacts facts =
        new ServerFacts(
            "test",
            "0123abcd",
            0,
            0,
            "0".repeat(40),
            "",
            "simulated",
            "",
            loops.size(),
            "none",
            1,
            ServerMode.CLUSTER);
    Backend backend =
        new Backend(
            node.coordinator(),
            node.notices(),
            node.system(),
            node.ring(),
            config,
            facts,
            new FakeProcess(io),
            metrics,
            node.clusterClock(),
            ports.memory());
    ServerLimits limits =
        ServerLimits.of(TestSettings.TIMEOUTS.request()).withThresholds(sessionThresholds);
    process =
        new ServerProcess(
            node,
            new FrontEnd(backend, commands.table(), loops, limits),
            loops,
            control,
            new ArrayList<>());
    process.frontEnd.start();
  }

  private NodeSettings settings() {
    List<String> seeds = IntStream.range(firstSeed, founders).mapToObj(this::address).toList();
    return new NodeSettings(
        "simulated",
        partitions,
        keyspaces,
        new NodeSettings.Self(
            new NodeName(name),
            rack,
            1,
            address,
            respAddress,
            address + "1",
            Member.TlsAddresses.NONE,
            MachineIdentity.of(machine)),
        new NodeSettings.Peering(List.of(), 0, seeds, autoJoins, PlainPeers.security("")),
        timeouts,
        nodeLimits,
        repair);
  }

  /** As {@code kill -9}: committed rows stay, and peers and clients see their connections end. */
  void kill() {
    if (process != null) {
      process.forEachLoop(FakeEventLoop::stop);
      scriptThreads.kill();
      process.onKilled.forEach(Runnable::run);
      network.kill(address);
      network.kill(siteAddress());
      process = null;
    }
  }

  /** As {@code kill -STOP}; returns what resumes the process. */
  Runnable pause() {
    ServerProcess paused = process();
    paused.forEachLoop(FakeEventLoop::pause);
    SimulatedThreads threads = scriptThreads;
    threads.pause();
    return () -> {
      paused.forEachLoop(FakeEventLoop::resume);
      threads.resume();
    };
  }

  void close() {
    kill();
    disk.close();
    if (total("connections.stuck") > 0) {
      throw new AssertionError(this + " has had a stuck connection");
    }
  }

  @Override
  public String toString() {
    return name;
  }

  boolean stores(Table table) {
    try (StorageIterator entries = disk.iterate(table, null, null)) {
      return entries.next();
    }
  }
}
