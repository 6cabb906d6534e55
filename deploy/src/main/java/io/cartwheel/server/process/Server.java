package io.cartwheel.server.process;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.membership.gossip.LeftRingException;
import io.cartwheel.cluster.membership.stored.Restore;
import io.cartwheel.cluster.membership.stored.StartRefusedException;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.node.NettyNode;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.node.admin.NodeMetrics;
import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.resp.acl.Account;
import io.cartwheel.resp.command.ServerFacts;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.command.catalogue.Commands;
import io.cartwheel.resp.command.script.PooledThreads;
import io.cartwheel.resp.sentinel.SentinelServer;
import io.cartwheel.resp.server.Backend;
import io.cartwheel.resp.server.LocalClient;
import io.cartwheel.resp.server.RespServer;
import io.cartwheel.resp.server.flow.ServerLimits;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.config.NodeConfig;
import io.cartwheel.server.config.NodeSecurity;
import io.cartwheel.server.config.SavedSecret;
import io.cartwheel.server.config.SecretGuard;
import io.cartwheel.server.console.ReportProbe;
import io.cartwheel.server.migration.ImportHost;
import io.cartwheel.server.migration.NodeMigrations;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.support.Version;
import io.cartwheel.storage.StorageException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One process of production: a node and its Redis face. */
public final class Server implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Server.class);

  /** As many hex digits as Redis's run_id needs. */
  private static final int RUN_ID_BYTES = 20;

  /** How long the clients of a failed node get to read their replies. */
  private static final int ABORT_MILLIS = 100;

  /**
   * The process around a node.
   *
   * @param file the settings file or empty
   * @param atNextStart as for {@link SavedSecret}
   * @param areSettingsUnusable as {@link SettingsWatch} tells
   * @param onBroken told on any thread of a failure, after which the node commits nothing more
   * @param onLeaveDue told on a loop that the member must be {@linkplain #closeToLeave closed}
   */
  record Host(
      String file,
      Supplier<Map<String, String>> atNextStart,
      BooleanSupplier areSettingsUnusable,
      Consumer<Throwable> onBroken,
      Runnable onLeaveDue) {}

  /** All that faces clients and operators. */
  private record Faces(
      RespServer resp,
      @Nullable SentinelServer sentinel,
      HttpPort http,
      NodeMigrations migrations) {}

  private final NodeRole role;
  private final NettyNode node;
  private final Faces faces;
  private final NodeConfig config;
  private final NodeSecurity security;
  private final AtomicBoolean closed = new AtomicBoolean();

  private Server(
      NodeRole role, NettyNode node, Faces faces, NodeConfig config, NodeSecurity security) {
    this.role = role;
    this.node = node;
    this.faces = faces;
    this.config = config;
    this.security = security;
  }

  /**
   * Starts a node that is never restarted: its failure ends the process, and it cannot leave the
   * ring.
   *
   * @throws UserError for all that {@link #launch} throws
   */
  public static Server start(Settings given, String file) {
    return start(given, file, () -> NodeSecurity.credentialsOf(given));
  }

  /** The same, where the settings for a next start can change. */
  public static Server start(
      Settings given, String file, Supplier<Map<String, String>> atNextStart) {
    try {
      return launch(
          Succession.first(given),
          new Host(file, atNextStart, () -> false, ProcessExit::fail, () -> {}));
    } catch (StorageException e) {
      throw new UserError(UserError.OTHER, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Starts a node. It serves once its ring is formed; until then it answers that it does not.
   *
   * @throws StorageException if it cannot use the data directory
   * @throws UserError if its caches do not fit the heap, the directory belongs to another node, or
   *     it cannot make its loops or listen on an address
   */
  static Server launch(Succession start, Host host) {
    String file = host.file;
    Settings settings = StoredNames.withDirectory(start.settings()).forStart();
    long heapBytes = Runtime.getRuntime().maxMemory();
    settings.checkFits(heapBytes);
    long startNanos = System.nanoTime();
    Path data = Path.of(settings.text("node.data-dir")).toAbsolutePath().normalize();
    NodeRole role = NodeRole.of(settings, data, start.seat());
    ClusterVersionFile.check(data);
    FileBudget files = FileBudget.of(settings, FileBudget.processLimit());
    List<InheritedSocket> inherited =
        start.ports().isEmpty() ? ClientPorts.inherited(settings) : start.ports();
    Preflight.check(settings, data, inherited);
    HdrMetricRegistry metrics = new HdrMetricRegistry();
    metrics.gauge(
        NodeMetrics.SETTINGS_UNUSABLE,
        () -> () -> host.areSettingsUnusable.getAsBoolean() ? 1L : 0L);
    NodeSecurity security = new NodeSecurity(settings, metrics, host.atNextStart);
    OptionalLong checkpointMillis = CheckpointMark.find(data);
    OpeningEngine engine = role.openEngine(files.engineFiles(), checkpointMillis.isPresent());
    OptimizingCompiler.yieldToRequests();
    // The configuration needs the node, which runs no script before it has started.
    AtomicReference<@Nullable NodeConfig> configured = new AtomicReference<>();
    Commands.Catalogue commands =
        Commands.forNode(
            new PooledThreads(), () -> Objects.requireNonNull(configured.get()).redisVersion());
    NodeMemory memory;
    NettyNode node;
    AtomicReference<@Nullable NettyNode> opened = new AtomicReference<>();
    Consumer<Throwable> haltNode =
        cause -> {
          host.onBroken.accept(cause);
          Optional.ofNullable(opened.get()).ifPresent(NettyNode::halt);
        };
    try {
      settings = StoredNames.withOwner(settings, engine.owner());
      memory = HeapLayout.memoryOf(settings, heapBytes, role.writeBufferBytes(heapBytes));
      node =
          NettyNode.open(
              role.wiring(),
              role.adapt(
                  settings
                      .toNodeSettings(settings.waitingBytes(heapBytes), security.forPeers())
                      .withShared(settings.shared(engine.isDurable()))
                      .withRestore(
                          new Restore.Settings(checkpointMillis, settings.yes("cluster.rejoin")))),
              tables -> engine.get(),
              commands.updates(),
              new NettyNode.Host(
                  settings.loops(),
                  Io.named(settings.text("node.io")),
                  role.diskSpace(),
                  random(),
                  metrics,
                  haltNode,
                  role.build(),
                  memory,
                  role.site(security.forPeers())));
    } catch (LeftRingException e) {
      return launch(new Succession(settings, start.unsaved(), e.seat(), start.ports()), host);
    } catch (StartRefusedException e) {
      throw new UserError(UserError.OTHER, String.valueOf(e.getMessage()));
    } catch (Io.UnavailableException e) {
      engine.abandon();
      throw Preflight.unavailable(e);
    }
    opened.set(node);
    node.whenLeaveIsDue(host.onLeaveDue);
    commands.onNodeBuilt().accept(node.notices());
    log.info(
        "Cartwheel {}, node {} of cluster {}, {}, {} loops",
        Version.current(),
        node.ring().self(),
        settings.text("cluster.name"),
        role.description(),
        settings.loops());
    try {
      role.beforeStart();
      NodeConfig config = config(settings, file, files, security, node.ring().admin().keyspaces());
      config.takeOver(start.unsaved());
      configured.set(config);
      node.limitTransfers(config::transferMaxRate);
      SecretGuard guard = new SecretGuard(settings, security, node.ring());
      node.keepOutPeersWhile(guard::isMissingSecret);
      node.start();
      if (settings.yes("recovery-points.enabled")) {
        node.keepRecoveryPoints(settings.number("recovery-points.max-pause"));
      }
      security.start(node::changeSecurity, node::lockOut);
      ServerFacts facts =
          new ServerFacts(
              Version.current(),
              Version.commit(),
              startNanos,
              settings.mainPort(),
              runId(),
              data.toString(),
              settings.text("storage.engine"),
              file,
              settings.loops(),
              node.loops().io().text(),
              Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory(),
              ServerMode.valueOf(settings.text("resp.mode").toUpperCase(Locale.ROOT)));
      config.onInheritedLimits(node::inherit);
      CompletableFuture<RespServer> ownServer = new CompletableFuture<>();
      NodeMigrations migrations =
          new NodeMigrations(
              node.system(), node.ring(), importHost(settings, ownServer, commands, data));
      ServerProcess process =
          new ServerProcess(
              data,
              node.clusterClock()::wallMillis,
              node::checkpoint,
              node.checkpoints(),
              migrations,
              new ReportProbe(node.inspector(), node.ring()),
              () -> System.exit(0));
      node.checkpoints().serve(process);
      RespServer resp =
          new RespServer(
              new Backend(
                  node.coordinator(),
                  node.notices(),
                  node.system(),
                  node.ring(),
                  config,
                  facts,
                  process,
                  metrics,
                  node.clusterClock(),
                  memory),
              commands.table(),
              node.loops(),
              ServerLimits.of(settings.number("request-timeout")));
      ownServer.complete(resp);
      guard.follow(resp.services().acl());
      HttpPort http =
          HttpPort.open(settings, node, resp, commands.table(), files, security.forHttp());
      role.beforeListening(node, resp);
      ClientPorts.listen(settings, inherited, resp, security.forClients());
      log.info("{}", role.addresses());
      node.measure(() -> resp.services().frontMetrics().commandsPerSecond());
      SentinelServer sentinel =
          SentinelPort.open(
              settings,
              resp.backend(),
              resp.services().acl().users(),
              node.loops(),
              files,
              security);
      if (sentinel != null) {
        resp.services().sentinelRole().follow(sentinel::otherMaster);
      }
      http.onStarted();
      role.onStarted(node, migrations);
      return new Server(role, node, new Faces(resp, sentinel, http, migrations), config, security);
    } catch (StorageException e) {
      node.halt();
      node.disconnect();
      abort(node);
      security.close();
      throw e;
    } catch (IOException | IllegalStateException e) {
      node.close();
      throw new UserError(UserError.OTHER, String.valueOf(e.getMessage()));
    }
  }

  private static NodeConfig config(
      Settings settings,
      String file,
      FileBudget files,
      NodeSecurity security,
      KeyspaceAdmin admin) {
    if (settings.number("maxclients") > files.maxClients()) {
      log.warn(
          "maxclients is lowered from {} to {}, because the limit on open files is {} and the node"
              + " needs {} itself; raise it with ulimit -n or LimitNOFILE",
          settings.number("maxclients"),
          files.maxClients(),
          files.limit(),
          files.reserved());
    }
    return new NodeConfig(
        settings,
        file.isEmpty() ? null : Path.of(file),
        files.maxClients(),
        security,
        () -> admin.status().keyspaces(),
        admin::defaults);
  }

  /** Migrations are clients of this node, and run as the node: a user needs all keys for one. */
  private static ImportHost importHost(
      Settings settings,
      CompletableFuture<RespServer> server,
      Commands.Catalogue commands,
      Path data) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    LocalClient client = new LocalClient(Account.NODE, "", address, /* isProfiled= */ true);
    ServerUrl self =
        ServerUrl.ofThisNode(
            settings.mainPort(), timeoutMillis -> server.join().connect(client, timeoutMillis));
    return new ImportHost(
        () -> self,
        commands.table(),
        data.resolve("migration"),
        new DataDisk(data, settings.minFreeDisk())::hasRoomForFiles);
  }

  /** All that the process counts and measures. */
  public MetricRegistry metrics() {
    return faces.resp.services().metrics();
  }

  /**
   * Stops cleanly: no more clients, what is under way ends, what is written is on the disk.
   * Idempotent; it waits for a stop that is under way.
   */
  @Override
  public void close() {
    stop(role::close);
  }

  /**
   * Stops a member whose leave is due. Its clients are drained, and find its ports still open.
   *
   * @return null if it has been stopped already
   */
  synchronized @Nullable Succession closeToLeave() throws IOException {
    if (closed.get()) {
      return null;
    }
    List<InheritedSocket> ports = InheritedSocket.keepOpen(faces.resp.listeners());
    stop(RespServer::dismissAndClose);
    return new Succession(config.present(), config.unsaved(), node.formerSeat(), ports);
  }

  private synchronized void stop(Consumer<RespServer> sendClientsAway) {
    if (closed.compareAndSet(false, true)) {
      SentinelServer sentinel = faces.sentinel;
      log.info("stopping");
      faces.http.onStopping();
      faces.migrations.close();
      if (sentinel != null) {
        sentinel.resign();
      }
      sendClientsAway.accept(faces.resp);
      if (sentinel != null) {
        sentinel.close();
      }
      node.close();
      faces.http.close();
      security.close();
      log.info("stopped");
    }
  }

  /** A number that changes while {@link #close} advances; from any thread. */
  long stopProgress() {
    return StopProgress.of(node);
  }

  /** Ends a node that has failed, without answering what is under way. */
  void abort() {
    if (closed.compareAndSet(false, true)) {
      node.halt();
      faces.http.onStopping();
      node.disconnect();
      faces.resp.close(ABORT_MILLIS);
      faces.migrations.close();
      if (faces.sentinel != null) {
        faces.sentinel.close();
      }
      abort(node);
      faces.http.close();
      security.close();
    }
  }

  private static void abort(NettyNode node) {
    try {
      node.abort();
    } catch (StorageException e) {
      // The write log keeps what the engine could not take.
      log.debug("closing the damaged engine has failed", e);
    }
  }

  private static SplittableRandom random() {
    byte[] seed = new byte[Long.BYTES];
    new SecureRandom().nextBytes(seed);
    return new SplittableRandom(ByteBuffer.wrap(seed).getLong());
  }

  private static String runId() {
    byte[] id = new byte[RUN_ID_BYTES];
    new SecureRandom().nextBytes(id);
    return HexFormat.of().formatHex(id);
  }
}
