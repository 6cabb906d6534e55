package io.cartwheel.cluster.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Free ports of loopback for test nodes. They lie below those of outgoing connections, one of which
 * could otherwise take a port before its node listens.
 */
final class PeerPorts {
  /** For each of two test JVMs, between the ports of the other modules' tests. */
  private static final int COUNT = 500;

  private static final int FIRST = 9_500 + COUNT * (Integer.getInteger("test.fork", 0) % 2);
  private static final AtomicInteger TAKEN = new AtomicInteger();

  private PeerPorts() {}

  static int next() {
    for (int tries = 1; ; tries++) {
      int port = FIRST + TAKEN.getAndIncrement() % COUNT;
      try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return probe.getLocalPort();
      } catch (IOException inUse) {
        if (tries == COUNT) {
          throw new UncheckedIOException(inUse);
        }
      }
    }
  }
}
