package io.cartwheel.conformance.bench.failover;

import io.cartwheel.conformance.injection.LinkProxy;
import io.cartwheel.conformance.injection.LinkProxy.Flow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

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

  private static final int NONE = -1;

  private final List<Integer> ports;
  private final List<LinkProxy> proxies = new ArrayList<>();
  private volatile int isolated = NONE;

  /**
   * @param ports of the servers, from {@code FreePorts}
   */
  Network(List<Integer> ports) {
    this.ports = ports;
    for (int machine = 0; machine < ports.size(); machine++) {
      proxies.add(new LinkProxy(local(publicServerPort(machine)), local(serverPort(machine))));
      proxies.add(new LinkProxy(local(publicSentinelPort(machine)), local(sentinelPort(machine))));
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

  /** An unconnected socket for a client on one machine. Across a cut, it times out instead. */
  Socket socket(int from, int publicPort, int timeoutMillis) throws IOException {
    if ((from == isolated) != (machineOf(publicPort) == isolated)) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
      throw new SocketTimeoutException("no route to port " + publicPort);
    }
    Socket socket = new Socket();
    socket.bind(new InetSocketAddress(address(from), 0));
    return socket;
  }

  /** Silently drops all traffic between this machine and the others. */
  void isolate(int machine) {
    isolated = machine;
    for (LinkProxy proxy : proxies) {
      boolean isInside = machineOf(proxy.port()) == machine;
      proxy.affectOnly(dialer -> dialer.equals(address(machine)) != isInside);
      proxy.outward(Flow.LOST);
      proxy.inward(Flow.LOST);
    }
  }

  void heal() {
    proxies.forEach(LinkProxy::heal);
    isolated = NONE;
  }

  @Override
  public void close() {
    proxies.forEach(LinkProxy::close);
  }

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }
}
