package io.cartwheel.server.settings;

import io.cartwheel.cluster.ring.Member;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The typed value of each setting of a node, and the ports and addresses that follow from them. */
public abstract class SettingValues {
  private final Map<String, Object> values = new HashMap<>();

  /** Begins with the defaults. */
  SettingValues() {
    SettingTable.ALL.forEach(setting -> parse(setting, setting.defaultText()));
  }

  /** Only for the constructor of {@link Settings}; the values never change afterwards. */
  final void parse(Setting setting, String text) {
    values.put(setting.name(), setting.parse(text));
  }

  public String text(String name) {
    return (String) Setting.value(values, name);
  }

  public int number(String name) {
    return Math.toIntExact((Long) Setting.value(values, name));
  }

  public List<?> list(String name) {
    return (List<?>) Setting.value(values, name);
  }

  public long bytes(String name) {
    return (Long) Setting.value(values, name);
  }

  long millis(String name) {
    return (Long) Setting.value(values, name);
  }

  /** The parsed value as text, without a unit; empty for a number that is not set. */
  String valueText(String name) {
    Object value = values.get(name);
    return value instanceof List<?> items
        ? String.join(",", items.stream().map(String::valueOf).toList())
        : value == null ? "" : value.toString();
  }

  public Reserve minFreeDisk() {
    return (Reserve) Setting.value(values, "node.min-free-disk");
  }

  public boolean yes(String name) {
    return text(name).equals("yes");
  }

  /** Whether a number that may be left empty has a value. */
  public boolean isSet(String name) {
    return values.get(name) != null;
  }

  /** The port for clients from which the other ports and the node's name follow by default. */
  public int mainPort() {
    return hasPlainPort() ? number("resp.port") : number("tls-port");
  }

  boolean hasPlainPort() {
    return number("resp.port") != 0;
  }

  /** The TLS port for clients of Redis Cluster; 0 if they have none of their own. */
  public int tlsClusterPort() {
    return portBeside("tls-port", "tls-cluster-port");
  }

  private int portBeside(String main, String name) {
    if (number(main) == 0) {
      return 0;
    }
    return isSet(name) ? number(name) : number(main) + 1_000;
  }

  /** Without a plain port, {@code resp.announce} and {@code resp.cluster-announce} mean TLS. */
  public Member.TlsAddresses tlsAnnounce() {
    if (number("tls-port") == 0) {
      return Member.TlsAddresses.NONE;
    }
    String resp =
        announceBeside("tls-announce", respAnnounce(), hasPlainPort() ? number("tls-port") : 0);
    boolean isInherited = !hasPlainPort() && text("tls-cluster-announce").isEmpty();
    return new Member.TlsAddresses(
        resp,
        announceBeside(
            isInherited ? "resp.cluster-announce" : "tls-cluster-announce",
            resp,
            tlsClusterPort()));
  }

  /** The setting; if it is empty, the host of another address with this port, or its own for 0. */
  public String announceBeside(String name, String other, int port) {
    if (!text(name).isEmpty()) {
      return text(name);
    }
    return port == 0 ? other : other.substring(0, other.lastIndexOf(':') + 1) + port;
  }

  public boolean isGateway() {
    return text(GatewaySettings.ROLE).equals(GatewaySettings.GATEWAY);
  }

  /** 0 at a gateway, which listens for no peer. */
  public int peerPort() {
    if (isGateway()) {
      return 0;
    }
    int port = number("peer.port");
    return port != 0 ? port : mainPort() + 10_000;
  }

  /** Whether only this machine can reach the peer port. */
  public boolean peersAreLocal() {
    return bind("peer").stream().allMatch(BindAddress::isLoopback);
  }

  public String respAnnounce() {
    return announce("resp", mainPort());
  }

  public String peerAnnounce() {
    String address = announce("peer", peerPort());
    return isGateway() ? address.substring(0, address.lastIndexOf(':') + 1) + 0 : address;
  }

  /** The port for clients of Redis Cluster; 0 if they have none of their own. */
  public int clusterPort() {
    return portBeside("resp.port", "resp.cluster-port");
  }

  /** What clients of Redis Cluster are told. */
  public String clusterAnnounce() {
    return hasPlainPort()
        ? announceBeside("resp.cluster-announce", respAnnounce(), clusterPort())
        : tlsAnnounce().cluster();
  }

  /** The port for HTTP; 0 for none, also where the default is out of range or otherwise in use. */
  public int httpPort() {
    if (isSet("http.port")) {
      return number("http.port");
    }
    int port = mainPort() + 2_000;
    boolean isOwn =
        List.of(
                peerPort(),
                clusterPort(),
                number("sentinel.port"),
                number("site.port"),
                number("tls-port"),
                tlsClusterPort())
            .contains(port);
    return port > 65535 || isOwn ? 0 : port;
  }

  public String nodeName() {
    return text("node.name").isEmpty() ? respAnnounce() : text("node.name");
  }

  public int loops() {
    int loops = number("node.loops");
    return loops != 0 ? loops : Runtime.getRuntime().availableProcessors();
  }

  String announce(String side, int port) {
    String announce = text(side + ".announce");
    return announce.isEmpty() ? new Address(announced(side).host(), port).toString() : announce;
  }

  /** What others are told if nothing else is set: the first address that is not optional. */
  BindAddress announced(String side) {
    List<BindAddress> all = bind(side);
    return all.stream().filter(address -> !address.isOptional()).findFirst().orElse(all.get(0));
  }

  List<BindAddress> bind(String side) {
    return list(side + ".bind").stream().map(BindAddress.class::cast).toList();
  }

  /**
   * Where a side, {@code resp} or {@code peer}, listens; asks the machine what it has.
   *
   * @throws UserError if it has none of the addresses
   */
  public List<String> hosts(String side) {
    List<String> hosts = BindAddress.hosts(bind(side));
    if (hosts.isEmpty()) {
      throw wrong(side + ".bind", "at least one address that this machine has");
    }
    return hosts;
  }

  public UserError wrong(String name, String allowed) {
    String value = Setting.withoutCredentials(valueText(name));
    return UserError.usage(
        "setting cartwheel." + name + " is '" + value + "'; allowed: " + allowed);
  }
}
