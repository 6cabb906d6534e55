package io.cartwheel.server.process;

import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.server.settings.BindAddress;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.settings.SiteSettings;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** The addresses without which a node does not start. */
final class ListenAddresses {
  /**
   * @param whom for errors, as in "cannot listen for peers at"
   * @param advice follows the reason why the address cannot be bound
   */
  private record Listener(String setting, InetSocketAddress address, String whom, String advice) {
    String failure(String obstacle) {
      return "cannot listen for %s %s, port %d: %s"
          .formatted(whom, address.getHostString(), address.getPort(), obstacle);
    }
  }

  private final List<Listener> listeners = new ArrayList<>();

  private ListenAddresses() {}

  static ListenAddresses of(Settings settings) {
    ListenAddresses all = new ListenAddresses();
    all.add("peer.port", settings.hosts("peer"), settings.peerPort(), "peers at", "");
    List<String> forClients = settings.hosts("resp");
    for (ClientPorts.Port port : ClientPorts.of(settings)) {
      // Nobody may have set a port for cluster clients, so an error says where it comes from.
      String advice =
          port.isForCluster() ? " with cartwheel." + port.setting() + ", 0 for none" : "";
      all.add(port.setting(), forClients, port.number(), "clients on", advice);
    }
    all.add("sentinel.port", forClients, settings.number("sentinel.port"), "clients on", "");
    int sitePort = new SiteSettings(settings).port();
    if (sitePort != 0) {
      all.add("site.port", settings.hosts("site"), sitePort, "other sites at", "");
    }
    // If the default port for HTTP is taken, the node only warns.
    int httpPort = settings.isSet("http.port") ? settings.httpPort() : 0;
    String advice = " with cartwheel.http.port, 0 for none";
    all.add("http.port", settings.hosts("http"), httpPort, "HTTP on", advice);
    return all;
  }

  private void add(String setting, List<String> hosts, int port, String whom, String advice) {
    if (port != 0) {
      for (String host : hosts) {
        listeners.add(new Listener(setting, new InetSocketAddress(host, port), whom, advice));
      }
    }
  }

  /**
   * @throws UserError if two of the addresses cannot be bound at once
   */
  void checkDistinct() {
    for (int i = 0; i < listeners.size(); i++) {
      Listener one = listeners.get(i);
      for (Listener earlier : listeners.subList(0, i)) {
        if (BindAddress.overlap(one.address, earlier.address)) {
          throw UserError.usage(
              one.failure(
                  one.setting.equals(earlier.setting)
                      ? "the bind setting has this address twice, or beside a wildcard"
                      : "cartwheel.%s and cartwheel.%s are the same port"
                          .formatted(one.setting, earlier.setting)));
        }
      }
    }
  }

  /**
   * Binds without listening, so that nobody can connect to a socket that is about to close.
   *
   * @throws UserError if an address cannot be bound
   */
  void probe(List<InheritedSocket> inherited) {
    for (Listener listener : listeners) {
      if (inherited.stream().anyMatch(socket -> socket.covers(listener.address))) {
        continue;
      }
      try (Socket socket = new Socket()) {
        socket.setReuseAddress(true);
        socket.bind(listener.address);
      } catch (IOException e) {
        throw new UserError(
            UserError.OTHER, listener.failure(NettyLoops.whyNotBound(e) + listener.advice));
      }
    }
  }
}
