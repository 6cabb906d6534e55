package io.cartwheel.resp.server;

import io.cartwheel.cluster.environment.ChannelLoop;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.memory.MemoryUse;
import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.acl.PeerProtection;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.FunctionStore;
import io.cartwheel.resp.command.Rights;
import io.cartwheel.resp.command.ScriptCache;
import io.cartwheel.resp.command.SentinelRole;
import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.resp.command.ServerFacts;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.flush.Flushes;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.push.ClusterChannels;
import io.cartwheel.resp.push.MessageBudget;
import io.cartwheel.resp.push.PushRouter;
import io.cartwheel.resp.push.Trackers;
import io.cartwheel.resp.server.control.Monitors;
import io.cartwheel.resp.server.control.NodeServices;
import io.cartwheel.resp.server.control.Pause;
import io.cartwheel.resp.server.control.Shedding;
import io.cartwheel.resp.server.dispatch.ClientState;
import io.cartwheel.resp.server.flow.ClientBudget;
import io.cartwheel.resp.server.flow.ConcurrencyLimiter;
import io.cartwheel.resp.server.flow.ServerLimits;
import io.cartwheel.resp.server.flow.SessionScheduler;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves the clients of one node, on channels that somebody else has accepted: {@link RespServer}
 * from sockets, or a simulation in memory. Safe for use by all threads.
 */
public final class FrontEnd {
  /** The path at which a client has reached a Unix socket, which was bound at another. */
  static final AttributeKey<Path> SOCKET_PATH = AttributeKey.valueOf("socketPath");

  private static final long SWEEP_MILLIS = 1000;

  /**
   * Which keys clients have read may take one part in this many on top of what they take
   * themselves.
   */
  private static final int TRACKED_SHARE = 3;

  /** A command that has had no answer for this long is logged: the deadlines are far shorter. */
  private static final long SLOW_MILLIS = 60_000;

  private final SessionRegistry registry;
  private final ClientIds ids;
  private final ClientCensus census;
  private final NodeServices services;
  private final List<SessionScheduler> shares = new ArrayList<>();
  private final PushRouter router;
  private final Clock clock;
  private volatile boolean closed;

  public FrontEnd(
      Backend backend,
      CommandTable commands,
      List<? extends ChannelLoop> loops,
      ServerLimits limits) {
    ClientBudget budget =
        new ClientBudget(backend.config()::clientsMaxMemoryBytes, backend.memory());
    Pause pause = new Pause(backend.clock());
    this.registry = new SessionRegistry(budget, pause);
    ServerConfig config = backend.config();
    this.ids =
        new ClientIds(
            backend.ring().self() + backend.facts().runId(), config.isClientListClusterWide());
    this.census = new ClientCensus(registry, ids, backend.ring(), config::clientsMaxMemoryBytes);
    this.clock = backend.clock();
    this.router =
        new PushRouter(
            backend.notices(),
            clock::wallMicros,
            config::keyspaceEvents,
            new Trackers(
                new Trackers.Limits(
                    () -> budget.maxBytes() / TRACKED_SHARE, config::trackingTableMaxKeys),
                backend.memory().newAccount(MemoryUse.TRACKING)),
            registry::client,
            new MessageBudget(budget));
    ScriptCache scripts = ScriptCache.of(backend.system(), backend.clock());
    FrontMetrics metrics = new FrontMetrics(backend.metrics());

    this.services =
        new NodeServices(
            backend.coordinator(),
            backend.ring(),
            backend.system(),
            registry,
            backend.config(),
            backend.metrics(),
            metrics,
            commands,
            backend.facts(),
            backend.process(),
            backend.clock(),
            pause,
            new Shedding(backend.ring(), clock),
            new SentinelRole(),
            new Monitors(backend.clock()),
            router,
            new ClusterChannels(router, backend.ring().usage(), loops.get(0), backend.clock()),
            census,
            scripts,
            new FunctionStore(backend.system()),
            new Flushes(
                backend.coordinator(),
                done -> backend.ring().flushes().readKeyspaces(done),
                done -> backend.ring().flushes().takeCutoff(done),
                loops.get(0),
                clock,
                metrics),
            accessControl(backend, commands),
            false);
    for (ChannelLoop loop : loops) {
      ConcurrencyLimiter window =
          new ConcurrencyLimiter(limits.window(), backend.clock().monotonicNanos());
      SessionScheduler scheduler =
          new SessionScheduler(loop, backend.clock(), budget, window, limits);
      shares.add(scheduler);
    }
  }

  /**
   * Starts its periodic work, and listens to the cluster bus. Once, before the first connection.
   */
  public void start() {
    router.start();
    if (services.facts().mode() != ServerMode.SENTINEL) {
      services.clusterChannels().serve();
      census.serve();
      new SettingsInheritance(services, registry).start();
      services.flushes().serve(services.ring().flushes());
      shares.forEach(share -> share.loop.execute(() -> share.pauses.start(() -> closed)));
      shares.get(0).loop.execute(this::watchQuorum);
    }
    shares.forEach(this::sweepLater);
    measureLater(shares.get(0));
  }

  private AccessControl accessControl(Backend backend, CommandTable commands) {
    AccessControl acl =
        new AccessControl(
            new AccessControl.Ports(
                backend.system(),
                () -> backend.ring().ownership() != null,
                backend.ring().isGateway(),
                PeerProtection.of(backend.ring(), backend.config()::acceptsPeersWithoutSecret),
                backend.clock(),
                backend.metrics()),
            Rights.catalogOf(commands),
            backend.config()::acl);
    // As in Redis, a Sentinel has its own password, and none of the data's users.
    if (backend.facts().mode() != ServerMode.SENTINEL) {
      acl.start(registry::reviewAll);
    }
    return acl;
  }

  /** For tests, each on its loop. */
  List<SessionScheduler> schedulers() {
    return shares;
  }

  /** What the commands use. */
  public Services services() {
    return services;
  }

  /**
   * Starts a session on a channel that has IP addresses. Call it on the channel's loop.
   *
   * @param loop the index of that loop
   * @param face the {@link #face} of the port to which the client has come
   * @return false, with the channel untouched, if {@code maxclients} is reached
   */
  boolean open(Channel channel, int loop, NodeServices face) {
    return start(channel, loop, face) != null;
  }

  /** What the commands of one port use. */
  NodeServices face(ServerFacts facts, boolean clusterFace) {
    return services.at(facts, clusterFace);
  }

  /** The same for a connection from within the process, which is logged in from the start. */
  boolean openAs(LocalClient client, Channel channel, int loop) {
    Session session = start(channel, loop, services);
    if (session != null) {
      session.client().login().become(client.account());
      session.client().name(client.name());
      session.client().setProfiled(client.isProfiled());
      session.shedding().exempt();
    }
    return session != null;
  }

  private @Nullable Session start(Channel channel, int loop, NodeServices face) {
    if (!registry.enter(services.config().maxClients())) {
      return null;
    }
    SessionScheduler scheduler = shares.get(loop);
    ClientState.Identity identity =
        new ClientState.Identity(
            ids.next(),
            text(channel, channel.remoteAddress()),
            text(channel, channel.localAddress()));
    Session session = new Session(channel, scheduler, face, identity);
    registry.add(session);
    scheduler.add(session);
    channel.pipeline().addLast(new SessionHandler(session, scheduler, registry));
    return session;
  }

  /**
   * As Redis writes it: {@code ip:port} with an IPv6 address in brackets, or {@code path:0} for
   * both ends of a Unix socket.
   */
  private static String text(Channel channel, @Nullable SocketAddress end) {
    if (!(end instanceof InetSocketAddress address)) {
      return channel.attr(SOCKET_PATH).get() + ":0";
    }
    String ip = address.getAddress().getHostAddress();
    return (ip.indexOf(':') >= 0 ? "[" + ip + "]" : ip) + ":" + address.getPort();
  }

  private void watchQuorum() {
    if (services.shedding().onTick()) {
      registry.all().forEach(session -> session.loop().execute(session.closing()::onCutOff));
    }
    if (!closed) {
      shares.get(0).loop.schedule(Shedding.TICK_MILLIS, this::watchQuorum);
    }
  }

  private void sweepLater(SessionScheduler scheduler) {
    scheduler.loop.schedule(
        SWEEP_MILLIS,
        () -> {
          if (!closed) {
            scheduler.onSecond(SLOW_MILLIS);
            sweepLater(scheduler);
          }
        });
  }

  private void measureLater(SessionScheduler scheduler) {
    scheduler.loop.schedule(
        SWEEP_MILLIS,
        () -> {
          if (!closed) {
            services.frontMetrics().onSecond(clock.monotonicNanos());
            registry.onSecond();
            services.acl().audit().onSecond();
            measureLater(scheduler);
          }
        });
  }

  /** Closes each connection in a gap between its commands; does not wait for that. */
  public void dismissClients() {
    new ClientHandover(services, registry).dismissAll();
  }

  /** The same, and waits a moment for them to close. */
  void dismissClientsAndWait() {
    try {
      new ClientHandover(services, registry).dismissAllAndWait();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** As {@link ClientHandover#run}. */
  void handOver(Runnable closePlainPorts) {
    try {
      new ClientHandover(services, registry).run(closePlainPorts);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Answers what has been read, and closes all connections; those that are left after the timeout
   * get no answer. Not to be called on a loop.
   */
  void close(long timeoutMillis) {
    closed = true;
    registry.unpause();
    List<Session> open = registry.all();
    open.forEach(session -> session.loop().execute(session.shedding()::dismiss));
    try {
      if (!ClientHandover.awaitClosed(open, timeoutMillis)) {
        registry.all().forEach(Session::disconnect);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
