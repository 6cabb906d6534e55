package io.cartwheel.server.cli;

import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The ports of a cluster on this machine.
 *
 * @param first of the first node; the others follow
 * @param gateway 0 for none
 * @param isGatewayGiven whether the user has chosen that port
 */
@NullMarked
record LocalPorts(
    int first, int nodes, int sites, boolean hasSentinel, int gateway, boolean isGatewayGiven) {
  /** The default in a node's settings. */
  static final int CLUSTER_OFFSET = 1_000;

  static final int SENTINEL_OFFSET = 20_000;
  private static final int HTTP_OFFSET = 2_000;
  private static final int PEER_OFFSET = 10_000;
  private static final int MAX_PORT = 65_535;

  /** How far each node's port is from the first. */
  private IntStream offsets() {
    return IntStream.range(0, sites * LocalSites.STRIDE).filter(i -> i % LocalSites.STRIDE < nodes);
  }

  /**
   * @throws UserError if some port would be beyond the last
   */
  void requireInRange() {
    int lastOffset =
        hasSentinel ? SENTINEL_OFFSET : sites > 1 ? LocalSites.PORT_OFFSET : PEER_OFFSET;
    int highest = MAX_PORT - lastOffset - offsets().max().orElseThrow();
    if (first > highest) {
      throw UserError.usage(
          "option --port is '%d'; allowed: up to %d, because each node also uses its port + %d"
              .formatted(first, highest, lastOffset));
    }
  }

  /**
   * @throws UserError if some port is taken
   */
  void requireFree() {
    for (int i : offsets().toArray()) {
      if (sites > 1) {
        requireFree(first + i + LocalSites.PORT_OFFSET);
      }
      for (int offset : new int[] {0, CLUSTER_OFFSET, PEER_OFFSET}) {
        requireFree(first + i + offset);
      }
      if (hasSentinel) {
        requireFree(first + i + SENTINEL_OFFSET);
      }
    }
    // Last, because another port for the gateway does not help where the whole cluster runs.
    if (gateway != 0 && !isFree(gateway)) {
      throw new UserError(
          UserError.OTHER, "port " + gateway + " is in use; give --gateway another");
    }
  }

  private void requireFree(int port) {
    if (port == gateway) {
      throw UserError.usage(
          isGatewayGiven
              ? "option --gateway is '" + port + "', a port that a node uses"
              : "a node uses port "
                  + port
                  + ", that of the recommended gateway; give --gateway another");
    }
    if (!isFree(port)) {
      throw new UserError(
          UserError.OTHER,
          "port " + port + " is in use; stop what uses it, or choose other ports with --port");
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Any node serves it, and one whose port is taken starts without. Ask before they start. */
  String consoleAddress(boolean usesTls) {
    for (int http = first + HTTP_OFFSET; http < first + HTTP_OFFSET + nodes; http++) {
      if (isFree(http)) {
        return (usesTls ? "https" : "http") + "://127.0.0.1:" + http + "/";
      }
    }
    return "none, because port " + (first + HTTP_OFFSET) + " is in use";
  }

  /** The peers' addresses of the site whose first node has this offset. */
  List<String> seeds(int firstNode) {
    return IntStream.range(0, nodes)
        .mapToObj(i -> "127.0.0.1:" + (first + firstNode + i + PEER_OFFSET))
        .toList();
  }
}
