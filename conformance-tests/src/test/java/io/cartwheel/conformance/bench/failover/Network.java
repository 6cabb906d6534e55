package io.cartwheel.conformance.bench.failover;

import io.cartwheel.conformance.injection.LinkProxy;
import io.cartwheel.conformance.injection.LinkProxy.Flow;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * The network between three machines. Each has a server and a Sentinel, which others reach only
 * through proxies. A proxy tells by a connection's source address which machine has dialled.
 */
final class Network implements AutoCloseable {
  /** From a server's own port. {@code FreePorts} has checked all of these. */
  private static final int SENTINEL_OFFSET = 3_000;

  private static final int PUBLIC_SENTINEL_OFFSET = 4_000;
  private static final int PUBLIC_SERVER_OFFSET = 5_000;

  /** The machines are 127.78.0.1 and so on. */
  private static final int SUBNET = 78;

  private final List<Integer> ports;
  private final List<LinkProxy> proxies = new ArrayList<>();

  /**
   * A client library cannot choose its source address. So it dials its own machine's address, where
   * these proxies pass it on.
   */
  private final List<LinkProxy> uplinks = new ArrayList<>();

  /**
   * @param ports of the servers, from {@code FreePorts}
   */
  Network(List<Integer> ports) {
    this.ports = ports;
    for (int machine = 0; machine < ports.size(); machine++) {
      proxies.add(new LinkProxy(local(publicServerPort(machine)), local(serverPort(machine))));
      proxies.add(new LinkProxy(local(publicSentinelPort(machine)), local(sentinelPort(machine))));
    }
    for (int machine = 0; machine < ports.size(); machine++) {
      InetAddress own = address(machine);
      for (LinkProxy proxy : proxies) {
        uplinks.add(
            new LinkProxy(new InetSocketAddress(own, proxy.port()), local(proxy.port()), own));
      }
    }
  }

  /** Where the machine's connections must come from. */
  static InetAddress address(int machine) {
    return LinkProxy.loopback(SUBNET, 0, machine + 1);
  }

  int serverPort(int machine) {
    return ports.get(machine);
  }

  int sentinelPort(int machine) {
    return serverPort(machine) + SENTINEL_OFFSET;
  }

  int publicServerPort(int machine) {
    return serverPort(machine) + PUBLIC_SERVER_OFFSET;
  }

  int publicSentinelPort(int machine) {
    return serverPort(machine) + PUBLIC_SENTINEL_OFFSET;
  }

  int machineOf(int publicPort) {
    return Math.max(
        ports.indexOf(publicPort - PUBLIC_SERVER_OFFSET),
        ports.indexOf(publicPort - PUBLIC_SENTINEL_OFFSET));
  }

  /** Silently drops all traffic between this machine and the others. */
  void isolate(int machine) {

    for (LinkProxy proxy : proxies) {
      boolean isInside = machineOf(proxy.port()) == machine;
      proxy.affectOnly(dialer -> dialer.equals(address(machine)) != isInside);
      proxy.outward(Flow.LOST);
      proxy.inward(Flow.LOST);
    }
  }

  void heal() {
    proxies.forEach(LinkProxy::heal);
  }

  @Override
  public void close() {
    uplinks.forEach(LinkProxy::close);
    proxies.forEach(LinkProxy::close);
  }

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }
}
