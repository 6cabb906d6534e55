package io.cartwheel.server.process;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.node.NettyNode;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.cluster.transport.tls.TlsAcceptor;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.server.RespServer;
import io.cartwheel.server.config.NodeSecurity;
import io.cartwheel.server.console.Console;
import io.cartwheel.server.console.NodeReporter;
import io.cartwheel.server.http.AccessPolicy;
import io.cartwheel.server.http.HttpServer;
import io.cartwheel.server.http.Router;
import io.cartwheel.server.monitoring.Health;
import io.cartwheel.server.monitoring.MetricsEndpoint;
import io.cartwheel.server.settings.BindAddress;
import io.cartwheel.server.settings.SettingTable;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.Address;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's HTTP port: health probes, metrics and the console. */
final class HttpPort implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HttpPort.class);

  /** In which a client must read a response and send its next request. */
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(40);

  private static final int SALVAGE_CONNECTIONS = 16;

  private final Health health;
  private final @Nullable HttpServer server;

  private HttpPort(Health health, @Nullable HttpServer server) {
    this.health = health;
    this.server = server;
  }

  /**
   * Opens the port. If that fails, the node runs without it: {@link Preflight} has refused the
   * start where the port was set explicitly. A node without the port still reports to others'
   * consoles.
   */
  static HttpPort open(
      Settings settings,
      NettyNode node,
      RespServer resp,
      CommandTable commands,
      FileBudget files,
      TlsAcceptor tls) {
    Services services = resp.services();
    node.inspector().serve(new NodeReporter(services, commands, node.inspector()));
    Health health = new Health(loopsOf(node), services.acl().store()::isMissing, System::nanoTime);
    node.includeInState(health);
    if (settings.httpPort() == 0) {
      if (!settings.isSet("http.port")) {
        log.warn(
            "no HTTP port: resp.port + 2000 is another port of this node, or none; set http.port");
      }
      return new HttpPort(health, null);
    }
    Router router =
        new Router(
            new AccessPolicy(
                new HttpUsers(services.acl(), commands),
                hostNames(settings),
                settings.text("http.metrics-password")));
    Health.addProbes(router, node.ring().state());
    new MetricsEndpoint(services).addTo(router);
    new Console(resp, node.inspector(), SettingTable.clusterWideNames()).addTo(router);
    HttpServer server = new HttpServer(router, files.httpConnections(), CLIENT_TIMEOUT);
    for (String host : settings.hosts("http")) {
      listen(server, new Address(host, settings.httpPort()), settings.yes("http.tls") ? tls : null);
    }
    boolean isExposed =
        settings.hosts("http").stream().anyMatch(h -> !new BindAddress(h).isLoopback());
    if (isExposed && services.acl().users().isOpen()) {
      log.warn("without requirepass, the HTTP port answers other machines only at /health/*");
    }
    return new HttpPort(health, server);
  }

  /** Answers only the probes, so that no service manager ends a long salvage. */
  static HttpPort whileSalvaging(Settings settings) {
    Health health = new Health(List.of(), () -> false, System::nanoTime);
    if (settings.httpPort() == 0) {
      return new HttpPort(health, null);
    }
    NodeSecurity security = new NodeSecurity(settings, new MetricRegistry());
    HttpServer server =
        new HttpServer(Health.whileSalvaging(), SALVAGE_CONNECTIONS, CLIENT_TIMEOUT);
    for (String host : settings.hosts("http")) {
      try {
        server.listen(
            new InetSocketAddress(host, settings.httpPort()),
            settings.yes("http.tls") ? security.forHttp() : null);
      } catch (IOException e) {
        log.warn("no health probes during the salvage: {}", NettyLoops.whyNotBound(e));
      }
    }
    return new HttpPort(health, server);
  }

  private static void listen(HttpServer server, Address address, @Nullable TlsAcceptor tls) {
    try {
      server.listen(new InetSocketAddress(address.host(), address.port()), tls);
      log.info("console, metrics and health: {}://{}/", tls == null ? "http" : "https", address);
    } catch (IOException e) {
      log.warn(
          "running without console, metrics and health: cannot listen for HTTP on {}: {} with"
              + " cartwheel.http.port, 0 for none",
          address,
          NettyLoops.whyNotBound(e));
    }
  }

  private static List<Executor> loopsOf(NettyNode node) {
    List<Executor> loops = new ArrayList<>();
    node.loops().all().forEach(loop -> loops.add(loop::execute));
    loops.add(node.loops().control()::execute);
    return loops;
  }

  private static List<String> hostNames(Settings settings) {
    List<String> names = new ArrayList<>(List.of(settings.text("http.hosts").split("[\\s,]+")));
    names.addAll(settings.hosts("http"));
    Stream.of(settings.respAnnounce(), settings.clusterAnnounce(), settings.peerAnnounce())
        .map(Address::parse)
        .filter(Objects::nonNull)
        .forEach(address -> names.add(address.host()));
    return names;
  }

  /** The ports for clients are open, so the node may be ready. */
  void onStarted() {
    health.onStarted();
  }

  /** The node has begun to stop, and tells probes so until the port is closed. */
  void onStopping() {
    health.onStopping();
  }

  @Override
  public void close() {
    if (server != null) {
      server.close();
    }
  }
}
