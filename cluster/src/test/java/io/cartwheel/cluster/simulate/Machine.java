package io.cartwheel.cluster.simulate;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.ReadLimiter;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.VersionRange;
import io.cartwheel.cluster.kit.CacheWrite;
import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.LastingFault;
import io.cartwheel.cluster.kit.MachineClock;
import io.cartwheel.cluster.kit.PlainPeers;
import io.cartwheel.cluster.kit.Salvages;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.membership.stored.StartRefusedException;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodePorts;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.MachineIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.version.ExpiryClock;
import io.cartwheel.cluster.version.TimeSource;
import io.cartwheel.storage.StorageException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A machine with its disk and its clock; processes on it come and go. */
final class Machine implements LastingFault.Host {
  private static final int SHORT_STEP_DELAY_MILLIS = 500;

  private static final int IO_MILLIS = 2;

  /** What a process needs to know of the rest. */
  record Surroundings(
      Plan plan,
      SimulatedTime time,
      VirtualNetwork network,
      Oracle oracle,
      Function<Decision.Place, Update.Decoder> elements,
      Runnable onDiskFailed,
      Fault.Counts counts) {}

  /** Decides which build a machine runs. */
  interface Releases {
    /** Always this build. */
    Releases CURRENT = machine -> DataFormat.SUPPORTED;

    VersionRange installed(Machine machine);

    default void onOpened(Machine machine) {}

    /** The installed build has refused the disk. If this returns, another one is installed. */
    default void onRefused(Machine machine, String reason) {
      throw new StartRefusedException(reason);
    }
  }

  final int index;
  final SimulatedDisk disk;
  final MachineClock clock;
  private final Surroundings around;
  private final SplittableRandom random;
  private List<String> seeds;
  private List<FakeEventLoop> loops = List.of();
  private FakeEventLoop control;
  private SimulatedDisk.Engine engine;
  private MetricRegistry metrics;
  private boolean frozen;
  private final Queue<Runnable> frozenIo = new ArrayDeque<>();
  private long frozenSinceNanos;
  private long heldNanos;
  private long process;
  private int starts;
  private boolean stopping;
  private long startedNanos;

  /** Whether there is less room on the disk than is to be left. */
  boolean isDiskLow;

  /** Whether its next process looks at that. */
  boolean measuresFreeSpace;

  /** Whether the run's workload has ended, and clients send {@link TestUpdates} instead. */
  boolean readsTestUpdates;

  /** Reads of the disk take this much longer now. */
  long ioDelayNanos;

  private long ioUntilNanos;

  /** How many of a hundred turns with a commit are held up before it. */
  int stallPercent;

  /** A copy of the disk that somebody has put away, or null. */
  SimulatedDisk.Copy copy;

  Releases releases = Releases.CURRENT;

  /** Of its latest process. */
  VersionRange build;

  /** Null while no process runs. */
  Node node;

  /** How its process decides on updates. */
  SimulatedUpdates updates;

  /** Writes of clients that this process has taken, by shard. */
  private long[] writes;

  Machine(int index, List<String> seeds, SimulatedDisk disk, Surroundings around) {
    this.index = index;
    this.seeds = seeds;
    this.disk = disk;
    this.around = around;
    this.measuresFreeSpace = around.plan.has(Fault.LOW_DISK);
    this.clock = new MachineClock(around.time);
    this.random = around.time.newRandom();
  }

  static String address(int index) {
    return "10.0.0." + (index + 1) + ":16379";
  }

  @Override
  public void setDiskFull(boolean isFull) {
    isDiskLow = isFull;
  }

  @Override
  public void setDiskStalled(boolean isStalled) {
    disk.mood.stalls = isStalled;
  }

  @Override
  public void setPaused(boolean isPaused) {
    if (!isPaused) {
      thaw();
    } else if (isRunning()) {
      freeze();
    }
  }

  @Override
  public String address() {
    return address(index);
  }

  boolean isRunning() {
    return node != null;
  }

  /**
   * Whether a client may ask it: it runs, and nobody has told it to stop. Where nodes come and go,
   * it must have been in the ring.
   */
  boolean takesRequests() {
    return node != null
        && !stopping
        && (!around.plan.has(Fault.MOVED) || node.ring().ownership() != null);
  }

  /** Whether it is in the ring, as far as it knows. */
  boolean isMember() {
    return takesRequests() && node.ring().ownership() != null && isNow(MemberState::isMember);
  }

  /** Whether it runs, and knows that it is in the ring no more. */
  boolean hasLeft() {
    return takesRequests() && isNow(seat -> seat.status() == MemberState.Status.GONE);
  }

  private boolean isNow(Predicate<MemberState> such) {
    return node.ring().admin().seats().stream()
        .anyMatch(seat -> seat.name().value().equals(toString()) && such.test(seat));
  }

  /** Whether its process runs and can reach the other's. */
  boolean sees(Machine other) {
    return node != null
        && node.ring().members().stream()
            .anyMatch(
                peer -> peer.member().name().value().equals(other.toString()) && peer.reachable());
  }

  boolean isFrozen() {
    return frozen;
  }

  /** Different for each start of a process. */
  long process() {
    return process;
  }

  /** When its process has started. */
  long startedNanos() {
    return startedNanos;
  }

  /**
   * Whether its process says that it has missed nothing of what it is to hold of the key, and all
   * that it has is on its disk.
   */
  boolean saysItIsCurrent(String key) {
    return takesRequests()
        && !frozen
        && !around.plan.has(Fault.STALLED_ENGINE)
        && !around.plan.has(Fault.HELD_TURN)
        && node.ring().ownership() != null
        && NodeProbe.isCurrent(
            node, new Key(History.bytes(key)).partition(around.plan.partitions()));
  }

  /** The number under which the process will know the write of these keys that it takes now. */
  long nextSequence(String key) {
    if (node.ring().ownership() == null) {
      return 0;
    }
    Key first = new Key(History.bytes(key));
    int shard = first.partition(around.plan.partitions()) % around.plan.shards();
    writes[shard]++;
    return writes[shard] << Message.SHARD_BITS | shard;
  }

  /** How long this process has been held up so far, by pauses and by its disk. */
  long heldNanos() {
    return heldNanos + (frozen ? around.time.monotonicNanos() - frozenSinceNanos : 0);
  }

  /**
   * @throws StartRefusedException if the disk is a copy that is too old to rejoin
   */
  void start() {
    clock.beforeStart();
    process++;
    startedNanos = around.time.monotonicNanos();
    heldNanos = 0;
    frozen = false;
    stopping = false;
    frozenIo.clear();
    writes = new long[around.plan.shards()];
    loops = new ArrayList<>();
    for (int i = 0; i < around.plan.shards(); i++) {
      FakeEventLoop loop = newLoop();
      loop.setStall(this::stallNanos);
      loops.add(loop);
    }
    control = newLoop();
    if (disk.isDamaged()) {
      List<byte[]> hints = hints();
      disk.salvage();
      around.oracle.onSalvaged(index, keysOfForgotten(hints));
    }
    engine = disk.open(this::hold);

    try {
      Salvages.acceptLoss(engine);
      startInstalled();
    } catch (StorageException failed) {
      engine.abandon();
      around.onDiskFailed.run();
    }
  }

  private FakeEventLoop newLoop() {
    FakeEventLoop loop = around.time.newLoop();
    loop.setRate(clock.rate());
    loop.setOnFailure(this::onLoopFailed);
    return loop;
  }

  private void startInstalled() {
    try {
      startNode();
    } catch (StartRefusedException refused) {
      if (refused.getMessage().contains("is an old copy")) {
        engine.abandon();
        throw refused;
      }
      releases.onRefused(this, refused.getMessage());
      startNode();
    }
    releases.onOpened(this);
  }

  private void startNode() {
    long present = process;
    build = releases.installed(this);
    metrics = new MetricRegistry();
    updates =
        new SimulatedUpdates(
            around.oracle, new Decision.Place(index, process), () -> NodeProbe.hybridMillis(node));
    Node started =
        new Node(
            settings(),
            new NodePorts(
                clock,
                List.<EventLoop>copyOf(loops),
                control,
                around.network.forProcess(control, loops),
                engine,
                measuresFreeSpace ? this::space : DiskSpace.AMPLE,
                task -> io(present, task),
                task -> io(present, task),
                ReadLimiter.NONE,
                around.time.newRandom(),
                new Build(build, version -> true),
                Unbounded.memory(),
                null,
                ClusterThreshold.STANDARD),
            decoder(),
            metrics,
            cause -> around.onDiskFailed.run());
    node = started;
    for (int shard = 0; shard < loops.size(); shard++) {
      new SwapOracle(this, shard, loops.get(shard), around).start();
    }
    started.start();
    if (process > 1) {
      started.ring().scrub();
    }
  }

  /** Whether its node has learned cluster time; until then, requests wait. */
  boolean hasTime() {
    return ((ExpiryClock) node.clusterClock()).source() != TimeSource.NONE;
  }

  /** The time that a client of this machine goes by. */
  long nowMillis() {
    return hasTime() ? node.coordinator().nowMillis() : around.time.wallMillis();
  }

  private Update.Decoder decoder() {
    Update.Decoder ofWorkload =
        around.plan.collections()
            ? around.elements.apply(new Decision.Place(index, process))
            : updates;
    return CacheWrite.besides(
        bytes -> (readsTestUpdates ? new TestUpdates() : ofWorkload).decode(bytes));
  }

  private DiskSpace.Reading space() {
    return new DiskSpace.Reading(isDiskLow ? 0 : 2, 1);
  }

  /** A failure that reaches the edge of a loop ends the process. */
  private void onLoopFailed(RuntimeException failure) {
    if (!(failure instanceof StorageException)) {
      throw failure;
    }
    if (isRunning()) {
      around.onDiskFailed.run();
    }
  }

  /** Where all clocks jump, the usual delay would outlast each storm, and time would never step. */
  private NodeSettings.Timeouts timeouts() {
    NodeSettings.Timeouts usual = around.plan.timeouts();
    return around.plan.clocksAreRight()
        ? usual
        : new NodeSettings.Timeouts(
            usual.request(),
            usual.replica(),
            usual.attempt(),
            usual.heartbeatInterval(),
            usual.heartbeatTimeout(),
            SHORT_STEP_DELAY_MILLIS);
  }

  private NodeSettings settings() {
    return new NodeSettings(
        "simulated",
        around.plan.partitions(),
        around.plan.keyspaces(),
        new NodeSettings.Self(
            new NodeName("n" + index),
            around.plan.layout().rackOf(index),
            around.plan.layout().weightOf(index),
            address(),
            address() + "0",
            address() + "1",
            Member.TlsAddresses.NONE,
            MachineIdentity.UNKNOWN),
        new NodeSettings.Peering(List.of(), 0, seeds, false, PlainPeers.security("")),
        timeouts(),
        around
            .plan
            .limits()
            .withBlocks(SplitStrings.layout(around.plan.seed(), index, starts))
            .withPacking(PackedChanges.limits(around.plan.seed(), index, starts++)),
        repair());
  }

  private NodeSettings.Repair repair() {
    return TestSettings.repair(
            around.plan.bounds().hintsMaxBytes(),
            around.plan.bounds().hintsMaxAgeMillis(),
            around.plan.antiEntropyIntervalMillis(),
            around.plan.reapFloorMillis())
        // From one row in a page to all, so that faults find streams half done.
        .withPageBytes(64 << (3 * Math.floorMod(around.plan.seed() + index, 4)));
  }

  /** A commit or a sync keeps the loop that asked for it waiting; others go on. */
  private void hold(long nanos) {
    if (control.inLoop() && nanos > 0) {
      control.hold(nanos);
    }
    for (FakeEventLoop loop : loops) {
      if (loop.inLoop() && nanos > 0) {
        loop.hold(nanos);
        long ofProcess = process;
        around.time.after(nanos, () -> heldNanos += ofProcess == process ? nanos : 0);
      }
    }
  }

  /** Between what leaves and what is stored a crash shows what nobody may rely on. */
  private long stallNanos() {
    if (stallPercent == 0 || random.nextInt(100) >= stallPercent) {
      return 0;
    }
    around.counts.add(Fault.HELD_TURN);
    long nanos = random.nextLong(1, 60) * 1_000_000;
    long ofProcess = process;
    around.time.after(nanos, () -> heldNanos += ofProcess == process ? nanos : 0);
    return nanos;
  }

  /** For how long what was asked of its disk by now keeps somebody waiting yet. */
  long ioLeftNanos() {
    return Math.max(0, ioUntilNanos - around.time.monotonicNanos());
  }

  private void io(long ofProcess, Runnable task) {
    long delay = ioDelayNanos + random.nextLong(50_000, IO_MILLIS * 1_000_000L);
    ioUntilNanos = Math.max(ioUntilNanos, around.time.monotonicNanos() + delay);
    around.time.after(delay, () -> runIo(ofProcess, task));
  }

  private void runIo(long ofProcess, Runnable task) {
    if (ofProcess != process || node == null) {
      return;
    }
    if (frozen) {
      frozenIo.add(task);
    } else {
      task.run();
    }
  }

  void freeze() {
    if (!frozen) {
      frozen = true;
      frozenSinceNanos = around.time.monotonicNanos();
      loops.forEach(FakeEventLoop::pause);
      control.pause();
    }
  }

  void thaw() {
    if (!frozen) {
      return;
    }
    heldNanos = heldNanos();
    frozen = false;
    loops.forEach(FakeEventLoop::resume);
    control.resume();
    List<Runnable> waiting = List.copyOf(frozenIo);
    frozenIo.clear();
    long ofProcess = process;
    waiting.forEach(task -> around.time.after(0, () -> runIo(ofProcess, task)));
  }

  /** As by {@code kill -9}: what was written is kept, and the peers see their connections end. */
  void kill() {
    around.network.kill(address());
    end();
  }

  /** Without power: the peers are not told, and what was not synced may be gone. */
  void crash() {
    around.network.vanish(address());
    end();
    List<byte[]> hints = hints();
    if (disk.crash()) {
      around.counts.add(Fault.LOST_TAIL);
    }
    around.oracle.onCrashed(index, keysOfForgotten(hints));
  }

  private List<byte[]> hints() {
    return List.copyOf(disk.rows(RowProbe.HINTS).keySet());
  }

  /** Keys of those hints that the disk no longer has. */
  private Set<String> keysOfForgotten(List<byte[]> hints) {
    Set<String> keys = new TreeSet<>();
    for (byte[] hint : hints) {
      if (disk.row(RowProbe.HINTS, hint) == null) {
        keys.add(History.text(RowProbe.hintKey(hint)));
      }
    }
    return keys;
  }

  /** The scrub compares the summaries, restored or scanned, with the rows. */
  private void checkSummaries() {
    if (gauge("scrub.findings") > 0) {
      throw new Violation(this + " has had summaries that differ from a fresh scan");
    }
  }

  /** The checksum hides a wrongly made patch from the other oracles. */
  private void checkPatches() {
    if (metrics.counter("storage.patches.corrupt").getCount() > 0) {
      throw new Violation(this + " has applied a patch, and got other bytes than its sender");
    }
  }

  private void end() {
    checkSummaries();
    checkPatches();
    loops.forEach(FakeEventLoop::stop);
    control.stop();
    engine.abandon();
    node = null;
    frozen = false;
    frozenIo.clear();
  }

  /** Its node is declared dead, whatever is still on its disk. */
  void remove() {
    if (isRunning()) {
      kill();
    }
    around.oracle.onRemoved(index);
  }

  /** Its node has left the ring, so others have all that may still be on its disk. */
  void giveUpDisk() {
    around.oracle.onLeft(index);
    disk.lose();
  }

  /** Its next process is a new node, which is told where members are. */
  void comeAsNew(List<String> members) {
    seeds = new ArrayList<>(members);
    seeds.add(address());
    copy = null;
  }

  void loseDisk() {
    disk.lose();
    around.oracle.onEmptied(index);
  }

  void restore(SimulatedDisk.Copy old) {
    List<byte[]> hints = hints();
    disk.restore(old);
    long ageNanos = around.time.monotonicNanos() - old.madeNanos();
    around.oracle.onRestored(index, ageNanos, keysOfForgotten(hints));
  }

  /** Takes no more requests, ends those under way, and then its process is gone. */
  void stop() {
    long present = process;
    stopping = true;
    node.stop(() -> {
      if (process == present && node != null) {
        engine.close();
        end();
      }
    });
  }

  /** What should be gone once all is quiet, in words; null where nothing is left. */
  String leftovers() {
    checkSummaries();
    checkPatches();
    String left = NodeProbe.leftovers(node);
    long waiting = metrics.counter("storage.waiting").getCount();
    return left == null && waiting > 0 ? waiting + " operations wait for rows" : left;
  }

  @Override
  public String toString() {
    return "n" + index;
  }

  /** 0 if the process has no such gauge. */
  long gauge(String name) {
    return metrics.getMetrics().get(name) instanceof Gauge<?> gauge ? (Long) gauge.getValue() : 0;
  }

  /** For its next start. */
  void addSeed(String address) {
    seeds = Stream.concat(seeds.stream(), Stream.of(address)).distinct().toList();
  }
}
