package io.cartwheel.server.setup;

import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import io.netty.util.NetUtil;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A member or gateway that is to run on some host.
 *
 * @param host a lower-case name, or an IP address in its canonical form
 * @param port the port for clients, from which the others follow
 * @param rack empty for none
 */
public record PlannedNode(Role role, String host, int port, String rack) {
  /** What a node does, and the names that follow from that. */
  public enum Role {
    /** It stores data. Redis's usual port for TLS leaves 6379 to a gateway on the same machine. */
    MEMBER(6380, "server", "cartwheel.conf", "cartwheel"),
    /** It serves the applications of its machine. */
    GATEWAY(6379, "gateway", "gateway.conf", "cartwheel-gateway");

    final int defaultPort;
    final String subcommand;
    final String settingsFile;
    final String service;

    Role(int defaultPort, String subcommand, String settingsFile, String service) {
      this.defaultPort = defaultPort;
      this.subcommand = subcommand;
      this.settingsFile = settingsFile;
      this.service = service;
    }

    /** The word after {@code cartwheel} that starts such a node. */
    public String subcommand() {
      return subcommand;
    }

    public String settingsFile() {
      return settingsFile;
    }

    /** The name of the package's systemd units, without their suffix. */
    public String service() {
      return service;
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Members never connect to a gateway, so this one's files work on any machine. */
  public static final PlannedNode ANY_GATEWAY =
      new PlannedNode(Role.GATEWAY, "localhost", Role.GATEWAY.defaultPort, "");

  static final String LOOPBACK = "127.0.0.1";

  private static final String ALL_ADDRESSES = "0.0.0.0 -::";
  private static final int CLUSTER_OFFSET = 1_000;
  private static final int HTTP_OFFSET = 2_000;
  static final int PEER_OFFSET = 10_000;

  /** Leaves room for the suffix of a gateway's node name. */
  private static final int MAX_HOST_LENGTH = 240;

  private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
  private static final Pattern HOST_NAME = Pattern.compile("(" + LABEL + "\\.)*(?!\\d+$)" + LABEL);
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(?:\\[([0-9a-f:.]+)]|([a-z0-9.-]+))(?::(\\d{1,9}))?");

  /**
   * @param text {@code HOST} or {@code HOST:PORT}, with an IPv6 address in brackets
   * @throws UserError if it is neither
   */
  public static PlannedNode parse(Role role, String text, String rack) {
    Matcher parts = HOST_AND_PORT.matcher(text.strip().toLowerCase(Locale.ROOT));
    String forms = "HOST or HOST:PORT, such as db1.example.com, 10.0.0.1:7000 or [fd00::1]";
    if (!parts.matches()) {
      throw refused(role, text, forms);
    }
    String host = parts.group(1) != null ? parts.group(1) : parts.group(2);
    var address = NetUtil.createInetAddressFromIpAddressString(host);
    if (address == null) {
      if (host.length() > MAX_HOST_LENGTH || !HOST_NAME.matcher(host).matches()) {
        throw refused(role, text, forms);
      }
    } else if (address.isAnyLocalAddress() || address.isMulticastAddress()) {
      throw refused(role, text, "the address of one machine");
    } else {
      host = NetUtil.toAddressString(address);
    }
    int port = parts.group(3) == null ? role.defaultPort : Integer.parseInt(parts.group(3));
    int offset = role == Role.MEMBER ? PEER_OFFSET : HTTP_OFFSET;
    if (port < 1 || port + offset > 65_535) {
      throw refused(
          role,
          text,
          "a port from 1 to %d, because it also uses its port + %d"
              .formatted(65_535 - offset, offset));
    }
    return new PlannedNode(role, host, port, rack);
  }

  private static UserError refused(Role role, String text, String allowed) {
    // A pasted URL may hold a password.
    String shown = text.replaceFirst("(?s).*@", "...@").replaceAll("\\p{C}", "?");
    return UserError.usage("a %s is '%s'; allowed: %s".formatted(role.word(), shown, allowed));
  }

  public boolean isMember() {
    return role == Role.MEMBER;
  }

  boolean hasRack() {
    return !rack.isEmpty();
  }

  boolean hasIpAddress() {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
  }

  boolean isLoopback() {
    return host.equals("localhost")
        || host.equals("::1")
        || (hasIpAddress() && host.startsWith("127."));
  }

  /** The name of the machine's folder. On loopback, each port stands for a machine. */
  public String folder() {
    if (equals(ANY_GATEWAY)) {
      return "any-gateway";
    }
    return host.replace(':', '_') + (isLoopback() && port != role.defaultPort ? "-" + port : "");
  }

  /**
   * Where the node listens. A member does not bind to its name, because Debian resolves a machine's
   * own name to a loopback address.
   */
  String bind() {
    if (hasIpAddress() && (isMember() || isLoopback())) {
      return host;
    }
    return isMember() && !isLoopback() ? ALL_ADDRESSES : LOOPBACK;
  }

  /** A gateway also serves on {@code ::1}, because some clients try only that for localhost. */
  List<String> clientBinds() {
    return !isMember() && bind().equals(LOOPBACK) ? List.of(LOOPBACK, "-::1") : List.of(bind());
  }

  public Address address() {
    return new Address(host, port);
  }

  public Address peerAddress() {
    return new Address(host, port + PEER_OFFSET);
  }

  /** The peer address of the member that serves tools at an address; empty for another text. */
  static String seedOf(String address) {
    Address parsed = Address.parse(address);
    return parsed == null ? "" : new Address(parsed.host(), parsed.port() + PEER_OFFSET).toString();
  }

  int httpPort() {
    return port + HTTP_OFFSET;
  }

  /** An address that the machine lacks, as behind NAT, must not keep a gateway from starting. */
  String gatewayHttpsBind() {
    return hasIpAddress() ? LOOPBACK + " -" + host : ALL_ADDRESSES;
  }

  boolean usesHttpPortOf(PlannedNode that) {
    return !equals(that) && host.equals(that.host) && ports().contains(that.httpPort());
  }

  boolean sharesAPortWith(PlannedNode that) {
    boolean isSameMachine = host.equals(that.host) || (isLoopback() && that.isLoopback());
    boolean isSameAddress =
        !Collections.disjoint(addresses(), that.addresses())
            || List.of(bind(), that.bind()).contains(ALL_ADDRESSES);
    return isSameMachine && isSameAddress && !Collections.disjoint(ports(), that.ports());
  }

  private List<String> addresses() {
    return clientBinds().stream().map(bind -> bind.replaceFirst("^-", "")).toList();
  }

  private List<Integer> ports() {
    return isMember()
        ? List.of(port, port + CLUSTER_OFFSET, httpPort(), port + PEER_OFFSET)
        : List.of(port, httpPort());
  }

  @Override
  public String toString() {
    return role.word() + " " + address();
  }
}
