package io.cartwheel.cluster.kit;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.ReadLimiter;
import io.cartwheel.cluster.membership.gossip.FormerSeat;
import io.cartwheel.cluster.membership.gossip.LeftRingException;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodeParts;
import io.cartwheel.cluster.node.NodePorts;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.node.gateway.GatewayParts;
import io.cartwheel.cluster.node.member.MemberParts;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.MachineIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.site.SitePort;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.memory.MemoryProvider;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The machine under one whole node, in every simulation: its clock, its disk, and the loops of the
 * process that comes and goes on it. A subclass says what that process runs. Nodes that are
 * {@linkplain #placeBeside placed beside} each other share their clock and their fate.
 */
public abstract class SimulatedMachine<D extends SimulatedDisk> {
  public static final String SITE_PORT = ":17379";
  private static final String PEER_PORT = ":16379";

  /**
   * What a process runs.
   *
   * @param siteName null for a node without a site port
   */
  public record Program(
      NodeSettings settings,
      Build build,
      Thresholds<ClusterThreshold> thresholds,
      String siteName,
      Update.Decoder decoder,
      Consumer<Throwable> onBroken) {}

  /** Among the members, or among the gateways. */
  public final int index;

  public final String name;
  public final String address;
  public MachineClock clock;
  public D disk;

  // These five take effect at the next start.
  public DiskSpace space = DiskSpace.AMPLE;
  public int weight = 1;
  public String rack = "";
  public String respAddress;

  /** Nodes with the same name here share a machine; empty for a machine of its own. */
  public String machine = "";

  /** Noticed only after {@link #watchDiskSpace}. */
  public boolean isDiskLow;

  /** Null while no process runs. */
  public Node node;

  // These three are of the latest process.
  public List<FakeEventLoop> loops = List.of();
  public MetricRegistry metrics = new MetricRegistry();
  public NodeMemory memory;

  protected final SimulatedTime time;
  protected final VirtualNetwork network;
  protected FakeEventLoop control;

  private final Map<String, Long> earlierCounts = new HashMap<>();
  private FormerSeat successorOf;
  private long starts;
  private Executor slowThreads;

  /** True also for a process whose node has refused to start. */
  private boolean hasProcess;

  private boolean isPaused;

  protected SimulatedMachine(
      int index, String name, String address, VirtualNetwork network, D disk) {
    this.index = index;
    this.name = name;
    this.address = address;
    this.respAddress = address + "0";
    this.time = network.time;
    this.network = network;
    this.clock = new MachineClock(time);
    this.disk = disk;
  }

  public static String memberAddress(int site, int index) {
    return "10.0." + site + "." + (index + 1) + PEER_PORT;
  }

  /** A gateway listens for no peers. */
  public static String gatewayAddress(int site, int index) {
    return "10.1." + site + "." + (index + 1) + ":0";
  }

  public String address() {
    return address;
  }

  public String siteAddress() {
    return address.replace(PEER_PORT, SITE_PORT);
  }

  /** Before the first start: puts it on the machine of a member, which must have been named. */
  public void placeBeside(SimulatedMachine<?> member) {
    machine = member.machine;
    rack = member.rack;
    clock = member.clock;
  }

  /** Equal for the nodes that share a machine. */
  public String machineName() {
    return machine.isEmpty() ? address : machine;
  }

  public boolean sharesMachineWith(SimulatedMachine<?> other) {
    return machineName().equals(other.machineName());
  }

  /** From the next start on, the node looks at its free space. */
  public void watchDiskSpace() {
    space = () -> new DiskSpace.Reading(isDiskLow ? 1L << 20 : 1L << 40, 1L << 30);
  }

  public void setDiskFull(boolean isFull) {
    isDiskLow = isFull;
  }

  public void setDiskStalled(boolean isStalled) {
    disk.isStalled = isStalled;
  }

  /** Starts a process: {@link #beginProcess}, {@link #createNode}, and the node's own start. */
  public abstract void start();

  protected final void beginProcess(int shards) {
    clock.beforeStart();
    starts++;
    hasProcess = true;
    disk.onPowerLoss = () -> network.powerLosses.merge(machineName(), 1, Integer::sum);
    isPaused = false;
    loops = Stream.generate(this::newLoop).limit(shards).toList();
    control = newLoop();
  }

  protected FakeEventLoop newLoop() {
    FakeEventLoop loop = time.newLoop();
    loop.setRate(clock.rate());
    return loop;
  }

  /** Threads for the disk, whose tasks take a few milliseconds, and end with the process. */
  protected final Executor newIoThreads() {
    Executor threads = time.newExecutor(1, 3);
    long start = starts;
    return task ->
        (slowThreads != null ? slowThreads : threads)
            .execute(() -> {
              if (isRunningSince(start)) {
                task.run();
              }
            });
  }

  /** Each sync, and each read of the disk, takes this long from now on. */
  public final void slowDownDisk(long millis) {
    slowThreads = time.newExecutor(millis, millis);
  }

  /**
   * @param engine the {@link #disk}, as the process has opened it
   */
  protected final void createNode(Program program, StorageEngine engine, Executor io) {
    FormerSeat former = successorOf;
    successorOf = null;
    try {
      createNode(program, former, engine, io);
    } catch (LeftRingException left) {
      createNode(program, left.seat(), engine, io);
    }
    node.whenLeaveIsDue(() -> drainClients(this::stopToLeave));
  }

  /** Runs the task once the clients of a member that leaves have gone. */
  protected void drainClients(Runnable then) {
    then.run();
  }

  private void stopToLeave() {
    Node leaving = node;
    leaving.stop(() -> {
      kill();
      successorOf = leaving.formerSeat();
      start();
    });
  }

  /** Whether its process is a gateway that has taken the place of a member. */
  public boolean isSuccessor() {
    return isRunning() && !node.ring().self().value().equals(name);
  }

  private void createNode(Program program, FormerSeat former, StorageEngine engine, Executor io) {
    metrics
        .getCounters()
        .forEach((metric, counter) -> earlierCounts.merge(metric, counter.getCount(), Long::sum));
    metrics = new MetricRegistry();
    memory = newMemory();
    NodePorts ports =
        new NodePorts(
            nodeClock(),
            List.<EventLoop>copyOf(loops),
            control,
            network.forProcessAt(address, control, loops),
            former == null ? engine : MemoryProvider.withoutDirectory(Node.TABLES),
            space,
            io,
            io,
            ReadLimiter.NONE,
            time.newRandom(),
            former == null
                ? program.build
                : new Build(program.build.supported(), Build.GATEWAY.tryMark()),
            memory,
            program.siteName == null || former != null
                ? null
                : new SitePort(
                    network.forProcess(control, loops), program.siteName, siteAddress(), ""),
            program.thresholds);
    NodeSettings settings =
        former == null
            ? program.settings
            : program.settings.asGateway(new NodeName(name + "-" + starts), former);
    NodeParts.Wiring role =
        settings.self().peerAnnounce().endsWith(":0")
            ? context -> new GatewayParts(context, former)
            : MemberParts::new;
    node = new Node(role, settings, ports, program.decoder, metrics, program.onBroken);
  }

  protected NodeMemory newMemory() {
    return Unbounded.memory();
  }

  protected Clock nodeClock() {
    return clock;
  }

  protected final NodeSettings.Self self() {
    return new NodeSettings.Self(
        new NodeName(name),
        rack,
        weight,
        address,
        respAddress,
        address + "1",
        Member.TlsAddresses.NONE,
        MachineIdentity.of(bootId()));
  }

  /** As in Linux: the same for all processes of a machine, until that loses its power. */
  private String bootId() {
    return machineName() + "#" + network.powerLosses.getOrDefault(machineName(), 0);
  }

  protected static NodeSettings.Peering peering(List<String> seeds, boolean autoJoins) {
    return new NodeSettings.Peering(List.of(), 0, seeds, autoJoins, PlainPeers.security(""));
  }

  public boolean isRunning() {
    return node != null;
  }

  /** Whether a client may ask it. */
  public boolean takesRequests() {
    return isRunning();
  }

  /** How many processes have started on it, which identifies the latest. */
  public long starts() {
    return starts;
  }

  /** Whether the process of that start still runs. */
  public boolean isRunningSince(long start) {
    return isRunning() && starts == start;
  }

  /** As {@code kill -9}: what was written is kept, and the peers see their connections end. */
  public final void kill() {
    if (hasProcess) {
      hasProcess = false;
      forEachLoop(FakeEventLoop::stop);
      onKilled();
      network.kill(address);
      network.kill(siteAddress());
      node = null;
      isPaused = false;
    }
  }

  /** The peers are not told, and what was not synced may be gone. */
  public void losePower() {
    network.vanish(address);
    kill();
    disk.losePower();
  }

  /** As {@code kill -STOP}; returns what resumes this process, and no later one. */
  public final Runnable pause() {
    if (isRunning() && !isPaused) {
      isPaused = true;
      forEachLoop(FakeEventLoop::pause);
      onPaused();
    }
    long start = starts;
    return () -> {
      if (starts == start) {
        resume();
      }
    };
  }

  /** As {@code kill -CONT}. */
  public final void resume() {
    if (isPaused) {
      isPaused = false;
      forEachLoop(FakeEventLoop::resume);
      onResumed();
    }
  }

  public void setPaused(boolean pauses) {
    if (pauses) {
      pause();
    } else {
      resume();
    }
  }

  public boolean isPaused() {
    return isPaused;
  }

  // These three are for what a process has besides its loops.
  protected void onKilled() {}

  protected void onPaused() {}

  protected void onResumed() {}

  private void forEachLoop(Consumer<FakeEventLoop> action) {
    loops.forEach(action);
    action.accept(control);
  }

  /** 0 if its latest process has no such counter. */
  public long count(String metric) {
    return metrics.getMetrics().get(metric) instanceof Counter counter ? counter.getCount() : 0;
  }

  /** A counter of all its processes together. */
  public long total(String metric) {
    return earlierCounts.getOrDefault(metric, 0L) + count(metric);
  }

  /** 0 if its latest process has no such gauge. */
  public long gauge(String metric) {
    return metrics.getMetrics().get(metric) instanceof Gauge<?> gauge
        ? ((Number) gauge.getValue()).longValue()
        : 0;
  }

  @Override
  public String toString() {
    return name;
  }
}
