package io.cartwheel.server.doctor;

import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ReportedState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What one node says about itself.
 *
 * @param hints the lines of {@code RING HINTS}
 * @param gateways those of {@code INFO gateways}
 */
record NodeReport(Fields info, Fields settings, List<Fields> hints, List<Fields> gateways) {
  static NodeReport read(NodeClient node) throws IOException {
    Map<String, String> info =
        Replies.infoFields(node.text("INFO", "server", "clients", "memory", "ring"));
    Map<String, String> settings = new TreeMap<>();
    List<String> items = node.items("CONFIG", "GET", "*");
    for (int i = 0; i + 1 < items.size(); i += 2) {
      settings.put(items.get(i), items.get(i + 1));
    }
    return new NodeReport(
        new Fields(info),
        new Fields(settings),
        readHints(node),
        linesOf(node.text("INFO", "gateways")));
  }

  /** Release 1.0.0 has only RING HINTS, whose right also allows changes. */
  private static List<Fields> readHints(NodeClient node) throws IOException {
    String section = node.text("INFO", "hints");
    return section.isEmpty() ? lines(node, "HINTS") : linesOf(section);
  }

  private static List<Fields> linesOf(String section) {
    return section
        .lines()
        .skip(1)
        .map(line -> Fields.ofInfoValue(line.substring(line.indexOf(':') + 1)))
        .toList();
  }

  static List<Fields> lines(NodeClient node, String subcommand) throws IOException {
    return Replies.pairs(node.text("RING", subcommand)).stream().map(Fields::new).toList();
  }

  String name() {
    return info.text("node_name");
  }

  boolean isGateway() {
    return settings.text("node.role").equals("gateway");
  }

  NodeState state() {
    return ReportedState.ofInfo(info.values());
  }
}
