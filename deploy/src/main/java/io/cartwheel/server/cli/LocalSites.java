package io.cartwheel.server.cli;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Links the clusters of {@code cartwheel local --sites}, with the commands that an operator would
 * send.
 *
 * @param first the first node of the first site
 * @param nodes of each site
 */
record LocalSites(ServerUrl first, int sites, int nodes) {
  static final int MAX = 4;

  /** From the ports of one site to those of the next. */
  static final int STRIDE = 10;

  /** From a node's port to its site port. */
  static final int PORT_OFFSET = 11_000;

  private static final long LINK_SECONDS = 120;

  static String name(int site) {
    return "site-" + (site + 1);
  }

  static List<String> overrides(int site, int port, boolean usesTls) {
    return List.of(
        "-Dcartwheel.site.name=" + name(site),
        "-Dcartwheel.site.port=" + (port + PORT_OFFSET),
        "-Dcartwheel.site.tls=" + (usesTls ? "yes" : "no"));
  }

  /** Returns once all nodes serve as part of a site. */
  void link() {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LINK_SECONDS);
    while (true) {
      String problem = "RING SITE STATUS says why";
      try {
        if (advance()) {
          return;
        }
      } catch (IOException e) {
        if (e instanceof ErrorReplyException error && LocalNode.isLockedOut(error)) {
          return;
        }
        problem = e.getMessage();
      }
      if (System.nanoTime() - deadline > 0) {
        throw new UserError(
            UserError.OTHER, "the sites are not linked after " + LINK_SECONDS + " s: " + problem);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(250));
    }
  }

  /** Takes the next step, which can be repeated; returns true if none is left. */
  private boolean advance() throws IOException {
    for (int site = 1; site < sites; site++) {
      for (int node = site * STRIDE; node < site * STRIDE + nodes; node++) {
        Map<String, String> own =
            Replies.pairs(ask(node, "RING", "SITE", "STATUS").lines().findFirst().orElseThrow())
                .get(0);
        if ("unlinked".equals(own.get("state"))) {
          ask(0, "RING", "SITE", "ADD", name(site), own.getOrDefault("id", ""), seeds(site));
          ask(node, "RING", "SITE", "JOIN", seeds(0));
          return false;
        } else if ("joining".equals(own.get("state"))) {
          return false;
        }
      }
    }
    return true;
  }

  private String seeds(int site) {
    return IntStream.range(0, nodes)
        .mapToObj(node -> first.host() + ":" + (first.port() + site * STRIDE + node + PORT_OFFSET))
        .collect(Collectors.joining(","));
  }

  private String ask(int node, String... words) throws IOException {
    try (NodeClient client = NodeClient.connect(first.at(first.host(), first.port() + node))) {
      return client.text(words);
    }
  }
}
