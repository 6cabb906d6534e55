package io.cartwheel.cluster.node;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.cluster.membership.gossip.FormerSeat;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.node.admin.Checkpoints;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.ClusterLimits;
import io.cartwheel.cluster.site.SitePort;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.transport.Completion;
import io.cartwheel.cluster.transport.GatewayQuery;
import io.cartwheel.cluster.transport.NettyNetwork;
import io.cartwheel.cluster.transport.TransportSettings;
import io.cartwheel.cluster.transport.handshake.ClusterFacts;
import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.cluster.transport.loop.IoThreads;
import io.cartwheel.cluster.transport.loop.LargeReads;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.cluster.transport.loop.SystemClock;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Node} in production: its engine, loops, sockets and threads. Owns them all; front ends
 * put their channels on the same {@link #loops}.
 */
public final class NettyNode implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NettyNode.class);

  /** In addition to one for each loop, which a long walk may occupy. */
  private static final int SPARE_IO_THREADS = 3;

  /** How long stopping may take beyond the time of one request. */
  private static final long STOP_SLACK_MILLIS = 2_000;

  /**
   * The process around the node.
   *
   * @param loops how many, 1 or more
   * @param io how they watch their sockets
   * @param space on the disk of the engine
   * @param random different at every start
   * @param metrics where the node's are registered
   * @param onBroken called, perhaps several times and on any thread, when an invariant or the disk
   *     has failed: the node must end at once, without {@link #close}
   */
  public record Host(
      int loops,
      Io io,
      DiskSpace space,
      SplittableRandom random,
      MetricRegistry metrics,
      Consumer<Throwable> onBroken,
      Build build,
      NodeMemory memory,
      @Nullable SiteEndpoint site) {}

  /** Where this node listens for other sites; the first three are as in {@link SitePort}. */
  public record SiteEndpoint(
      String name,
      String address,
      String terms,
      List<String> bindHosts,
      int bindPort,
      PeerSecurity security) {}

  private final NodeSettings settings;
  private final NettyLoops loops;
  private final IoThreads io;
  private final IoThreads readers;
  private final StorageEngine engine;
  private final NettyNetwork network;
  private final @Nullable SiteEndpoint site;
  private @Nullable NettyNetwork siteNetwork;
  private volatile PeerSecurity peerSecurity;
  private final Node node;
  private final AtomicLong closeSteps = new AtomicLong();
  private volatile boolean isClosingStorage;
  private boolean closed;

  private NettyNode(
      NodeParts.Wiring role,
      NodeSettings settings,
      Function<List<Table>, StorageEngine> storage,
      Update.Decoder decoder,
      Host host) {
    this.settings = settings;
    this.site = host.site();
    this.peerSecurity = settings.peering().security();
    this.engine = storage.apply(Node.TABLES);
    try {
      this.loops = new NettyLoops(host.loops(), host.io(), host.onBroken());
    } catch (Io.UnavailableException e) {
      engine.close();
      throw e;
    }
    this.io = new IoThreads("cartwheel-io", host.loops() + SPARE_IO_THREADS, host.onBroken());
    this.readers =
        new IoThreads("cartwheel-read", Math.max(1, engine.readThreads()), host.onBroken());
    try {
      this.network =
          new NettyNetwork(
              loops,
              facts(settings),
              settings.peering().security(),
              TransportSettings.of(
                  settings.peering().bindHosts(),
                  settings.peering().bindPort(),
                  settings.limits().maxValueSizeBytes(),
                  NodeBudgets.ofTransport(settings.limits())),
              host.random().split(),
              host.metrics(),
              host.memory());
      List<EventLoop> shards = new ArrayList<>(loops.all());
      LargeReads largeReads = new LargeReads();
      this.node =
          new Node(
              role,
              settings,
              new NodePorts(
                  new SystemClock(),
                  shards,
                  loops.control(),
                  network,
                  engine,
                  host.space(),
                  largeReads.limiting(io),
                  readers,
                  largeReads,
                  host.random().split(),
                  host.build(),
                  host.memory(),
                  sitePort(host),
                  ClusterThreshold.STANDARD),
              decoder,
              host.metrics(),
              host.onBroken());
    } catch (RuntimeException e) {
      release();
      throw e;
    }
  }

  private @Nullable SitePort sitePort(Host host) {

    if (site == null) {
      return null;
    }
    siteNetwork =
        new NettyNetwork(
            loops,
            ClusterFacts.ofSites(settings.partitions()),
            site.security(),
            TransportSettings.of(
                site.bindHosts(),
                site.bindPort(),
                settings.limits().maxValueSizeBytes(),
                NodeBudgets.ofTransport(settings.limits())),
            host.random().split(),
            // The transport's metrics tell of the peers alone.
            new MetricRegistry(),
            host.memory());
    return new SitePort(siteNetwork, site.name(), site.address(), site.terms());
  }

  /**
   * Opens the engine and makes the node; nobody is let in yet.
   *
   * @param storage opens the engine with these tables; the node closes it
   * @param decoder reads the front end's updates
   * @throws io.cartwheel.storage.StorageException if the directory cannot be used
   * @throws io.cartwheel.cluster.membership.stored.StartRefusedException if the directory belongs
   *     to another node
   * @throws Io.UnavailableException if the loops cannot be made
   */
  public static NettyNode open(
      NodeParts.Wiring role,
      NodeSettings settings,
      Function<List<Table>, StorageEngine> storage,
      Update.Decoder decoder,
      Host host) {
    return new NettyNode(role, settings, storage, decoder, host);
  }

  /**
   * Listens for peers and dials them; returns at once.
   *
   * @throws IllegalStateException if it cannot listen; the message names address and reason
   */
  public void start() {
    node.start();
    inspector()
        .serveCredentials(
            (question, reply) -> io.execute(() -> answerCredentialCheck(question, reply)));
  }

  private void answerCredentialCheck(byte[] question, Consumer<byte[]> reply) {
    try {
      reply.accept(network.answerCredentialCheck(question));
    } catch (MalformedException e) {
      log.warn("a member asked for a check of credentials with {}", e.getMessage());
    }
  }

  /** As {@link NettyNetwork#changeSecurity}; only after {@link #start}. */
  public @Nullable String changeSecurity(PeerSecurity security) {
    NettyNetwork sites = siteNetwork;
    String refusal = network.changeSecurity(security, inspector()::checkCredentials);
    if (refusal == null && sites != null && site != null) {
      // The node's certificate serves both ports, so a new one must suit both.
      refusal =
          sites.changeSecurity(
              new PeerSecurity(
                  site.security().secrets(), security.tls(), site.security().requiresTls()),
              GatewayQuery.NONE);
      if (refusal != null) {
        network.changeSecurity(peerSecurity, inspector()::checkCredentials);
      }
    }
    peerSecurity = refusal == null ? security : peerSecurity;
    return refusal;
  }

  /** As {@link NettyNetwork#lockOut}; only after {@link #start}, and with the same certificates. */
  public void lockOut(PeerSecurity security) {
    network.lockOut(security, inspector()::checkCredentials);
    peerSecurity = security;
  }

  /** Runs {@code action} on a loop once this node serves. */
  public void whenReady(Runnable action) {
    node.whenReady(action);
  }

  /** As {@link Node#whenLeaveIsDue}. */
  public void whenLeaveIsDue(Runnable action) {
    node.whenLeaveIsDue(action);
  }

  /** As {@link Node#formerSeat}, after {@link #close}. */
  public @Nullable FormerSeat formerSeat() {
    return node.formerSeat();
  }

  /** As {@link Node#whenRefilled}. */
  public void whenRefilled(Runnable action) {
    node.whenRefilled(action);
  }

  /** What a front end uses; safe for all threads. */
  public Coordinator coordinator() {
    return node.coordinator();
  }

  /** As {@link Node#clusterClock}. */
  public Clock clusterClock() {
    return node.clusterClock();
  }

  /** Sets who knows how many requests of clients this node answers per second. */
  public void measure(LongSupplier requestsPerSecond) {
    node.measure(requestsPerSecond);
  }

  /** As {@link Node#limitTransfers}. */
  public void limitTransfers(LongSupplier bytesPerSecond) {
    node.limitTransfers(bytesPerSecond);
  }

  /** As {@link Node#keepOutPeersWhile}. */
  public void keepOutPeersWhile(BooleanSupplier hasPasswordButNoSecret) {
    node.keepOutPeersWhile(hasPasswordButNoSecret);
  }

  /** As {@link Node#keepRecoveryPoints}. */
  public void keepRecoveryPoints(int maxPauseMillis) {
    node.keepRecoveryPoints(maxPauseMillis);
  }

  /** As {@link Node#inherit}. */
  public void inherit(ClusterLimits limits) {
    node.inherit(limits);
  }

  /** As {@link Node#includeInState}. */
  public void includeInState(NodeState process) {
    node.includeInState(process);
  }

  /** As {@link Node#inspector}. */
  public Inspector inspector() {
    return node.inspector();
  }

  /** The ring as this node sees it. */
  public RingView ring() {
    return node.ring();
  }

  /** The copies that {@link #checkpoint} and the other nodes make. */
  public Checkpoints checkpoints() {
    return node.checkpoints();
  }

  /**
   * Makes a new data directory with all that this node stores now; a node can be started on it.
   * Takes long; from any thread but a loop's.
   *
   * @param target must not exist
   * @throws io.cartwheel.storage.StorageException if it cannot be written
   * @throws IllegalStateException if this node is closed
   */
  public void checkpoint(Path target) {
    engine.checkpoint(target);
  }

  /** For the front end's channels, which must be closed before this node. */
  public NettyLoops loops() {
    return loops;
  }

  /**
   * Drains, takes no more work, waits a bounded time for the requests under way, commits, syncs,
   * and closes connections, loops and engine. From any thread but a loop's. Idempotent.
   */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    closeSteps.incrementAndGet();
    Completion stopped = new Completion();
    Completion drained = new Completion();
    node.ring().admin().drain().drain(drained::complete);
    long patienceMillis = settings.timeouts().request() + STOP_SLACK_MILLIS;
    if (!drained.await(patienceMillis)) {
      log.warn("stopping although the drain has not ended in time");
    }
    closeSteps.incrementAndGet();
    node.stop(stopped::complete);
    long progress = node.stopProgress();
    while (!stopped.await(patienceMillis)) {
      if (progress == node.stopProgress()) {
        // Closes the rest anyway: committed rows are safe in any case.
        node.abandon();
        break;
      }
      progress = node.stopProgress();
    }
    release();
  }

  /** A number that changes while {@link #close} advances; from any thread. */
  public long closeProgress() {
    return closeSteps.get() + node.stopProgress() + (isClosingStorage ? engine.progress() : 0);
  }

  /** Whether the loops have been ended, and only the storage's work is left; from any thread. */
  public boolean isClosingStorage() {
    return isClosingStorage;
  }

  /** After a failure: from now on the node commits nothing. From any thread; returns at once. */
  public void halt() {
    node.halt();
  }

  /** Cuts a halted node off from its peers. From any thread but a loop's. */
  public void disconnect() {
    node.disconnect();
  }

  /**
   * Frees all that a disconnected node holds, so that another can start in this process. From any
   * thread but a loop's.
   *
   * @throws io.cartwheel.storage.StorageException if the engine fails while it is closed
   */
  public synchronized void abort() {
    if (!closed) {
      closed = true;
      release();
    }
  }

  private void release() {
    closeSteps.incrementAndGet();
    loops.close();
    isClosingStorage = true;
    io.close();
    readers.close();
    closeSteps.incrementAndGet();
    engine.close();
  }

  private static ClusterFacts facts(NodeSettings settings) {
    return new ClusterFacts(settings.clusterName(), settings.partitions());
  }

  /** As {@link Node#system}. */
  public SystemDatabase system() {
    return node.system();
  }

  /** As {@link Node#notices}. */
  public ClusterBus notices() {
    return node.notices();
  }
}
