package io.cartwheel.resp.sentinel;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.cluster.transport.tls.TlsAcceptor;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.SentinelRole;
import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.server.Backend;
import io.cartwheel.resp.server.RespServer;
import io.cartwheel.resp.server.flow.ServerLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A node's Sentinel. Like a Redis Sentinel process it has its own password, clients, channels and
 * statistics: CLIENT PAUSE, CLIENT KILL and a full {@code maxclients} at the plain port leave it
 * alone.
 */
public final class SentinelServer implements AutoCloseable {
  private static final long UPDATE_MILLIS = 100;

  private final Sentinel sentinel;
  private final UnaryOperator<Topology> told;
  private final RespServer server;
  private final EventLoop loop;
  private final int port;
  private final @Nullable TlsAcceptor tls;
  private volatile boolean closed;

  /**
   * Begins to take part in the choice of the master.
   *
   * @param node what the plain port stands on
   * @param config the password and the limits of the Sentinel's clients
   */
  public SentinelServer(
      Backend node,
      ServerConfig config,
      SentinelSettings settings,
      NettyLoops loops,
      ServerLimits limits) {
    SentinelBus bus = new SentinelBus(settings.masterName());
    tls = settings.tls();
    told = tls == null ? UnaryOperator.identity() : topology -> overTls(topology, node.ring());
    sentinel =
        new Sentinel(
            node.ring(),
            node.clock(),
            node.facts().runId(),
            settings.announce(),
            (before, after) -> bus.onUpdate(told.apply(before), told.apply(after)));
    port = Integer.parseInt(Endpoint.of(settings.announce()).port());
    Backend backend =
        new Backend(
            node.coordinator(),
            bus,
            node.system(),
            node.ring(),
            config,
            node.facts().at(port, ServerMode.SENTINEL, false),
            node.process(),
            new MetricRegistry(),
            node.clock(),
            node.memory());
    CommandTable commands = new CommandTable(new SentinelCommands(sentinel, settings, told)::specs);
    server = new RespServer(backend, commands, loops, limits);
    loop = loops.all().get(0);
  }

  /** Begins to watch the ring. */
  public void start() {
    loop.execute(this::update);
  }

  /** Among themselves the Sentinels call a node by its plain address, with TLS or without. */
  private static Topology overTls(Topology topology, RingView ring) {
    Map<String, String> addresses = new HashMap<>();
    for (RingView.Peer peer : ring.members()) {
      addresses.put(peer.member().respAddress(), peer.member().overTls().respAddress());
    }
    return topology.withAddresses(plain -> addresses.getOrDefault(plain, plain));
  }

  /** As {@link RespServer#listen}. */
  public InetSocketAddress listen(InetSocketAddress address) throws IOException {
    return tls == null ? server.listen(address) : server.listenWithTls(address, false, port, tls);
  }

  private void update() {
    if (!closed) {
      sentinel.update();
      loop.schedule(UPDATE_MILLIS, this::update);
    }
  }

  /** As {@link SentinelRole#otherMaster}. */
  public SentinelRole.@Nullable Master otherMaster() {
    Topology now = sentinel.forClients();
    if (!now.master().isChosen() || now.masterNode().filter(Topology.Node::isSelf).isPresent()) {
      return null;
    }
    Endpoint master = Endpoint.of(told.apply(now).master().address());
    return new SentinelRole.Master(master.host(), Integer.parseInt(master.port()));
  }

  /** The node is about to stop: its Sentinel names another one from now on. */
  public void resign() {
    sentinel.stop();
  }

  /** Not to be called on a loop. */
  @Override
  public void close() {
    closed = true;
    sentinel.stop();
    server.close();
  }
}
