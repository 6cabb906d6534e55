package io.cartwheel.server.settings;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An address to listen on, as Redis's {@code bind} has them.
 *
 * @param written name or number, IPv4 or IPv6, {@code *} or {@code ::*} for all; with {@code -} in
 *     front it is skipped if this machine has no such address
 */
public record BindAddress(String written) {
  private static final Pattern FORM = Pattern.compile("-?([\\w.:%][\\w.:%-]*|\\*|::\\*)");

  /** Every address of this machine, of IPv4 as well. */
  private static final String ALL = "::";

  /** The address that a text means, or null. */
  static @Nullable BindAddress parse(String text) {
    return FORM.matcher(text).matches() ? new BindAddress(text) : null;
  }

  boolean isOptional() {
    return written.startsWith("-");
  }

  String host() {
    String host = isOptional() ? written.substring(1) : written;
    return host.equals("*") ? "0.0.0.0" : host.equals("::*") ? ALL : host;
  }

  /**
   * The hosts to listen on, without optional ones that this machine lacks; only {@code ::} if that
   * is among them, because it takes the port for all the others.
   */
  static List<String> hosts(List<BindAddress> addresses) {
    List<String> hosts = new ArrayList<>();
    for (BindAddress address : addresses) {
      if (!address.isOptional() || address.isThere()) {
        hosts.add(address.host());
      }
    }
    return hosts.contains(ALL) ? List.of(ALL) : hosts;
  }

  /**
   * Whether only this machine can connect to it; a name that does not resolve counts as reachable
   * by others.
   */
  public boolean isLoopback() {
    InetAddress address = resolve();
    return address != null && address.isLoopbackAddress();
  }

  /** Whether it stands for every interface. */
  boolean isWildcard() {
    InetAddress address = resolve();
    return address != null && address.isAnyLocalAddress();
  }

  private boolean isThere() {
    InetAddress address = resolve();
    if (address == null) {
      return false;
    }
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(address, 0));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private @Nullable InetAddress resolve() {
    try {
      return InetAddress.getByName(host());
    } catch (UnknownHostException e) {
      return null;
    }
  }

  @Override
  public String toString() {
    return written;
  }

  /** Whether two sockets could not be bound to these addresses at once. */
  public static boolean overlap(InetSocketAddress one, InetSocketAddress other) {
    return one.getPort() == other.getPort()
        && (one.equals(other) || isWildcard(one) || isWildcard(other));
  }

  private static boolean isWildcard(InetSocketAddress address) {
    return !address.isUnresolved() && address.getAddress().isAnyLocalAddress();
  }
}
