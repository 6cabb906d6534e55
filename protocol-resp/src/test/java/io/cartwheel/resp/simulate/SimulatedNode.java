package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.SimulatedDisk;
import io.cartwheel.cluster.kit.SimulatedMachine;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.membership.stored.OldCopyException;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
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
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.memory.MemoryProvider;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A machine whose process is a whole server: a node with its RESP front end. */
final class SimulatedNode extends SimulatedMachine<SimulatedDisk> {
  static final int PARTITIONS = 16;
  private static final long RESTART_NANOS = 100_000_000;
  private static final long DRAIN_NANOS = 3_000_000_000L;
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

  final FakeConfig config = new FakeConfig();

  /** For its next start. */
  NodeSettings.Limits nodeLimits = TestSettings.LIMITS;

  /** For its next start. */
  NodeSettings.Timeouts timeouts = TestSettings.TIMEOUTS;

  // These two are for its next start.
  Thresholds<ClusterThreshold> clusterThresholds = ClusterThreshold.STANDARD;
  Thresholds<SessionThreshold> sessionThresholds = SessionThreshold.STANDARD;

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

  /** Run when it begins to send its clients away, in order to leave the ring. */
  Runnable onLeaving = () -> {};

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
  private NodeSettings.Repair repair = REPAIR;
  private @Nullable ServerProcess process;
  private SimulatedThreads scriptThreads;
  private boolean isDraining;

  /** One run of the server, from its start until it is killed. */
  record ServerProcess(
      Node node, FrontEnd frontEnd, List<FakeEventLoop> loops, List<Runnable> onKilled) {}

  SimulatedNode(int index, boolean isGateway, Setup setup, VirtualNetwork network, Path directory) {
    String name = (isGateway ? "g" : "") + Character.toString('n' + setup.site()) + index;
    super(
        index,
        name,
        isGateway ? gatewayAddress(setup.site(), index) : memberAddress(setup.site(), index),
        network,
        new SimulatedDisk(
            StorageEngines.open("memory", directory.resolve(name), Node.TABLES, Map.of())));
    // The clients of all workloads, over 150, can meet at the last node that is up.
    config.maxClients = 300;
    this.site = setup.site();
    this.build = isGateway ? Build.GATEWAY : Build.UNMARKED;
    this.setup = setup;
    this.founders = setup.nodes();
  }

  static int machinesAmong(Collection<SimulatedNode> nodes) {
    return (int) nodes.stream().map(SimulatedNode::machineName).distinct().count();
  }

  String siteName() {
    return "s" + site;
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
    disk.makeVolatile();
    watchDiskSpace();
  }

  SimulatedDisk disk() {
    return disk;
  }

  /** How many values a histogram of its latest process has recorded. */
  long samples(String metric) {
    return metrics.histogram(metric).getCount();
  }

  RingAdmin admin() {
    return process().node.ring().admin();
  }

  /** Whether it runs and has its ring. */
  boolean isServing() {
    return process != null && process.node.ring().ownership() != null;
  }

  /** As a load balancer decides it for a node that joins. */
  boolean takesClients() {
    return isServing()
        && !isDraining
        && !((isJoining || isSuccessor()) && process().node.ring().state().unreadyReason() != null);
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
  @Override
  public void start() {
    if (process != null || isRetired) {
      return;
    }
    if (address.endsWith(":0")) {
      disk.close();
      disk = new SimulatedDisk(MemoryProvider.withoutDirectory(Node.TABLES));
    }
    isDraining = false;
    beginProcess(setup.loops());
    Executor io = newIoThreads();
    scriptThreads = new SimulatedThreads(time, meter, hasSlowScripts);
    Commands.Catalogue commands = Commands.forNode(scriptThreads);
    createNode(
        new Program(
            settings(),
            build,
            clusterThresholds,
            hasSitePort ? siteName() : null,
            commands.updates(),
            this::onBroken),
        meter.metered(disk),
        io);
    commands.onNodeBuilt().accept(node.notices());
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
            memory);
    ServerLimits limits =
        ServerLimits.of(TestSettings.TIMEOUTS.request()).withThresholds(sessionThresholds);
    process =
        new ServerProcess(
            node, new FrontEnd(backend, commands.table(), loops, limits), loops, new ArrayList<>());
    process.frontEnd.start();
  }

  @Override
  protected void drainClients(Runnable then) {
    isDraining = true;
    onLeaving.run();
    process.frontEnd.dismissClients();
    long deadlineNanos = time.monotonicNanos() + DRAIN_NANOS;
    awaitNoClients(deadlineNanos, then);
  }

  private void awaitNoClients(long deadlineNanos, Runnable then) {
    if (process.frontEnd.services().clients().count() == 0
        || time.monotonicNanos() > deadlineNanos) {
      then.run();
    } else {
      control.schedule(10, () -> awaitNoClients(deadlineNanos, then));
    }
  }

  private void onBroken(Throwable cause) {
    if (!(cause instanceof OldCopyException)) {
      throw new AssertionError(name + " has stopped itself", cause);
    }
    kill();
    time.after(RESTART_NANOS, this::start);
  }

  private NodeSettings settings() {
    List<String> seeds =
        IntStream.range(firstSeed, founders).mapToObj(i -> memberAddress(site, i)).toList();
    return new NodeSettings(
        "simulated",
        partitions,
        FileKeyspaces.of(keyspaces),
        self(),
        peering(seeds, autoJoins),
        timeouts,
        nodeLimits,
        repair);
  }

  /** Its clients see their connections end. */
  @Override
  protected void onKilled() {
    if (process != null) {
      scriptThreads.kill();
      process.onKilled.forEach(Runnable::run);
      process = null;
    }
  }

  @Override
  protected void onPaused() {
    scriptThreads.pause();
  }

  @Override
  protected void onResumed() {
    scriptThreads.resume();
  }

  void close() {
    kill();
    disk.close();
    if (total("connections.stuck") > 0) {
      throw new AssertionError(this + " has had a stuck connection");
    }
  }

  boolean stores(Table table) {
    try (StorageIterator entries = disk.iterate(table, null, null)) {
      return entries.next();
    }
  }
}
