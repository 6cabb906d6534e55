package io.cartwheel.server.doctor;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The reports of the gateways, which members relay.
 *
 * @param unchecked why each of the other gateways gave no report, by name
 */
@NullMarked
record GatewaySurvey(List<NodeReport> reports, Map<String, String> unchecked) {
  static final GatewaySurvey NONE = new GatewaySurvey(List.of(), Map.of());

  /** Opens an authenticated connection to a node that has answered before. */
  @FunctionalInterface
  interface Connector {
    NodeClient connect(NodeReport node) throws IOException;
  }

  /** Asks a further member only if it reaches a gateway that the earlier ones do not. */
  static GatewaySurvey take(List<NodeReport> nodes, Connector connector) {
    Map<String, NodeReport> reports = new TreeMap<>();
    Map<String, String> unchecked = new TreeMap<>();
    nodes.stream().filter(NodeReport::isGateway).forEach(own -> reports.put(own.name(), own));
    for (NodeReport member : nodes) {
      List<String> wanted =
          member.reportingGateways().stream()
              .filter(name -> !reports.containsKey(name) && !unchecked.containsKey(name))
              .toList();
      if (wanted.isEmpty()) {
        continue;
      }
      String reason = "it did not answer";
      try (NodeClient client = connector.connect(member)) {
        for (Reply item : Replies.items(client.reply("RING", "GATEWAYS"))) {
          NodeReport report =
              new NodeReport(part(item, "info"), part(item, "settings"), List.of(), List.of());
          reports.put(report.name(), report);
        }
      } catch (IOException e) {
        reason = member.name() + ": " + e.getMessage();
      }
      for (String name : wanted) {
        unchecked.put(name, reason);
      }
    }
    unchecked.keySet().removeAll(reports.keySet());
    return new GatewaySurvey(List.copyOf(reports.values()), unchecked);
  }

  private static Fields part(Reply report, String name) throws IOException {
    Map<String, String> texts = new TreeMap<>();
    for (Map.Entry<String, Reply> field :
        Replies.fields(Replies.field(Replies.fields(report), name)).entrySet()) {
      texts.put(field.getKey(), Replies.text(field.getValue()));
    }
    return new Fields(texts);
  }
}
