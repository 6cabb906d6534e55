package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.VersionRange;
import io.cartwheel.cluster.kit.CacheWrite;
import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.Salvages;
import io.cartwheel.cluster.kit.SimulatedMachine;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.membership.stored.StartRefusedException;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.ClientSettings;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.MemberState;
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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A member's machine, which tells the oracles what happens to its disk and its processes. */
final class Machine extends SimulatedMachine<LoggedDisk> {
  private static final int SHORT_STEP_DELAY_MILLIS = 500;

  private static final int IO_MILLIS = 2;
  private static final int DRAIN_MILLIS = 50;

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

  private final Surroundings around;
  private final SplittableRandom random;
  private List<String> seeds;
  private LoggedDisk.Engine engine;
  private final Queue<Runnable> frozenIo = new ArrayDeque<>();
  private long frozenSinceNanos;
  private long heldNanos;
  private int configurations;
  private boolean stopping;
  private long startedNanos;

  /** Whether the run's workload has ended, and clients send {@link TestUpdates} instead. */
  boolean readsTestUpdates;

  /** Reads of the disk take this much longer now. */
  long ioDelayNanos;

  private long ioUntilNanos;

  /** How many of a hundred turns with a commit are held up before it. */
  int stallPercent;

  /** A copy of the disk that somebody has put away, or null. */
  LoggedDisk.Copy copy;

  Releases releases = Releases.CURRENT;

  /** Of its latest process. */
  VersionRange build;

  /** Null if none runs on this machine. */
  Gateway gateway;

  /** How its process decides on updates. */
  SimulatedUpdates updates;

  /** Writes of clients that this process has taken, by shard. */
  private long[] writes;

  Machine(int index, List<String> seeds, LoggedDisk disk, Surroundings around) {
    super(index, "n" + index, memberAddress(0, index), around.network, disk);
    this.seeds = seeds;
    this.around = around;
    this.random = time.newRandom();
    rack = around.plan.layout().rackOf(index);
    weight = around.plan.layout().weightOf(index);
    if (around.plan.has(Fault.LOW_DISK)) {
      watchDiskSpace();
    }
  }

  /**
   * Whether a client may ask it: it runs, and nobody has told it to stop. Where nodes come and go,
   * it must have been in the ring, and the successor of a member must have its lease.
   */
  @Override
  public boolean takesRequests() {
    return node != null
        && !stopping
        && (!isSuccessor() || node.ring().state().unreadyReason() == null)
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
        && !isSuccessor()
        && !isPaused()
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
    return heldNanos + (isPaused() ? time.monotonicNanos() - frozenSinceNanos : 0);
  }

  /**
   * @throws StartRefusedException if the disk is a copy that is too old to rejoin
   */
  @Override
  public void start() {
    beginProcess(around.plan.shards());
    loops.forEach(loop -> loop.setStall(this::stallNanos));
    startedNanos = time.monotonicNanos();
    heldNanos = 0;
    stopping = false;
    writes = new long[around.plan.shards()];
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

  @Override
  protected FakeEventLoop newLoop() {
    FakeEventLoop loop = super.newLoop();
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
    long present = starts();
    build = releases.installed(this);
    updates =
        new SimulatedUpdates(
            around.oracle, new Decision.Place(index, starts()), () -> NodeProbe.hybridMillis(node));
    createNode(
        new Program(
            settings(self(), configurations++),
            new Build(build, version -> true),
            ClusterThreshold.STANDARD,
            null,
            decoder(),
            cause -> around.onDiskFailed.run()),
        engine,
        task -> io(present, task));
    Node started = node;
    if (isSuccessor()) {
      started.start();
      return;
    }
    for (int shard = 0; shard < loops.size(); shard++) {
      new SwapOracle(this, shard, loops.get(shard), around).start();
    }
    started.start();
    if (around.plan.gateways() > 0 || around.plan.has(Fault.MOVED)) {
      // A member's front end would do this, and a gateway waits for it.
      started.ring().offerToGateways(new ClientSettings(new TreeMap<>(), new byte[0]));
    }
    if (starts() > 1) {
      started.ring().scrub();
    }
  }

  /** Whether its node has learned cluster time; until then, requests wait. */
  boolean hasTime() {
    return ((ExpiryClock) node.clusterClock()).source() != TimeSource.NONE;
  }

  /** The time that a client of this machine goes by. */
  long nowMillis() {
    return hasTime() ? node.coordinator().nowMillis() : time.wallMillis();
  }

  private Update.Decoder decoder() {
    Update.Decoder ofWorkload =
        around.plan.collections()
            ? around.elements.apply(new Decision.Place(index, starts()))
            : updates;
    return CacheWrite.besides(
        bytes -> (readsTestUpdates ? new TestUpdates() : ofWorkload).decode(bytes));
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

  /** For its node or its gateway; blocks and packs differ from one start to the next. */
  NodeSettings settings(NodeSettings.Self self, int start) {
    return new NodeSettings(
        "simulated",
        around.plan.partitions(),
        FileKeyspaces.of(around.plan.keyspaces()),
        self,
        peering(seeds, false),
        timeouts(),
        around
            .plan
            .limits()
            .withBlocks(SplitStrings.layout(around.plan.seed(), index, start))
            .withPacking(PackedChanges.limits(around.plan.seed(), index, start)),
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
        long ofProcess = starts();
        time.after(nanos, () -> heldNanos += ofProcess == starts() ? nanos : 0);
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
    long ofProcess = starts();
    time.after(nanos, () -> heldNanos += ofProcess == starts() ? nanos : 0);
    return nanos;
  }

  /** For how long what was asked of its disk by now keeps somebody waiting yet. */
  long ioLeftNanos() {
    return Math.max(0, ioUntilNanos - time.monotonicNanos());
  }

  private void io(long ofProcess, Runnable task) {
    long delay = ioDelayNanos + random.nextLong(50_000, IO_MILLIS * 1_000_000L);
    ioUntilNanos = Math.max(ioUntilNanos, time.monotonicNanos() + delay);
    time.after(delay, () -> runIo(ofProcess, task));
  }

  private void runIo(long ofProcess, Runnable task) {
    if (!isRunningSince(ofProcess)) {
      return;
    }
    if (isPaused()) {
      frozenIo.add(task);
    } else {
      task.run();
    }
  }

  @Override
  protected void onPaused() {
    frozenSinceNanos = time.monotonicNanos();
  }

  @Override
  protected void onResumed() {
    heldNanos += time.monotonicNanos() - frozenSinceNanos;
    List<Runnable> waiting = List.copyOf(frozenIo);
    frozenIo.clear();
    long ofProcess = starts();
    waiting.forEach(task -> time.after(0, () -> runIo(ofProcess, task)));
  }

  @Override
  public void losePower() {
    List<byte[]> hints = hints();
    super.losePower();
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
    if (count("storage.patches.corrupt") > 0) {
      throw new Violation(this + " has applied a patch, and got other bytes than its sender");
    }
  }

  @Override
  protected void onKilled() {
    checkSummaries();
    checkPatches();
    engine.abandon();
    frozenIo.clear();
  }

  /** Its node is declared dead, whatever is still on its disk. */
  void remove() {
    kill();
    around.oracle.onRemoved(index);
  }

  /** Its node has left the ring, so others have all that may still be on its disk. */
  void giveUpDisk() {
    around.oracle.onLeft(index);
    disk.erase();
  }

  /** Its next process is a new node, which is told where members are. */
  void comeAsNew(List<String> members) {
    seeds = new ArrayList<>(members);
    seeds.add(address());
    copy = null;
  }

  void loseDisk() {
    disk.erase();
    around.oracle.onEmptied(index);
  }

  void restore(LoggedDisk.Copy old) {
    List<byte[]> hints = hints();
    disk.restore(old);
    long ageNanos = time.monotonicNanos() - old.madeNanos();
    around.oracle.onRestored(index, ageNanos, keysOfForgotten(hints));
  }

  /** Takes no more requests, ends those under way, and then its process is gone. */
  void stop() {
    long present = starts();
    stopping = true;
    node.stop(() -> {
      if (isRunningSince(present)) {
        engine.close();
        kill();
      }
    });
  }

  /** A member that leaves sends its clients away, and lets their requests end. */
  @Override
  protected void drainClients(Runnable then) {
    stopping = true;
    control.schedule(DRAIN_MILLIS, then);
  }

  /** What should be gone once all is quiet, in words; null where nothing is left. */
  String leftovers() {
    checkSummaries();
    checkPatches();
    String left = NodeProbe.leftovers(node);
    long waiting = count("storage.waiting");
    return left == null && waiting > 0 ? waiting + " operations wait for rows" : left;
  }

  /** For its next start. */
  void addSeed(String address) {
    seeds = Stream.concat(seeds.stream(), Stream.of(address)).distinct().toList();
  }
}
