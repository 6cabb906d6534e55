package io.cartwheel.server.cli;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ReportedGateways;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What {@code cartwheel ring status} prints: the members and gateways as a table, and what moves.
 */
final class RingStatus {
  /** What {@code RING NODES} calls a column, and what people read above it. */
  private record Column(String field, String heading) {}

  private static final List<Column> COLUMNS =
      List.of(
          new Column("name", "NODE"),
          new Column("status", "STATUS"),
          new Column("reachable", "REACHABLE"),
          new Column("owned", "PARTITIONS"),
          new Column("should-own", "SHARE"),
          new Column("keys", "KEYS"),
          new Column("bytes", "BYTES"),
          new Column("requests-per-second", "REQUESTS/S"));

  private RingStatus() {}

  /**
   * @param withMoves whether the text is wanted, for which the node is also asked what moves
   */
  static RingAnswer ask(NodeClient client, boolean withMoves) throws IOException {
    List<Map<String, String>> nodes = new ArrayList<>(Replies.pairs(client.text("RING", "NODES")));
    List<String> notes = new ArrayList<>();
    if (!nodes.isEmpty() && nodes.stream().noneMatch(node -> "yes".equals(node.get("self")))) {
      notes.add("only a member lists the gateways and their requests");
    }
    try {
      nodes.addAll(gateways(client));
    } catch (ErrorReplyException e) {
      notes.add("the gateways and their requests are missing: " + e.text());
    }
    return new RingAnswer(text(nodes, withMoves ? describeMoves(client) : ""), nodes, notes);
  }

  /** A request counts only at the node that its client is connected to. */
  private static Collection<Map<String, String>> gateways(NodeClient client) throws IOException {
    List<Map<String, String>> lines =
        new ArrayList<>(ReportedGateways.listed(client.text("INFO", "gateways")));
    lines.addAll(ReportedGateways.lost(Replies.infoFields(client.text("INFO", "ring"))));
    Map<String, Map<String, String>> byName = new TreeMap<>();
    for (Map<String, String> line : lines) {
      byName
          .computeIfAbsent(
              line.getOrDefault("name", ""),
              _ -> new HashMap<>(Map.of("status", "gateway", "reachable", "no")))
          .putAll(line);
    }
    return byName.values();
  }

  private static String describeMoves(NodeClient client) throws IOException {
    Moves moves = Moves.of(client.text("RING", "TRANSFERS"));
    return moves.haveEnded() ? "nothing moves" : moves.text();
  }

  /**
   * @param nodes the fields of each member, waiting node and gateway
   * @param moves what is left to move, in words
   */
  static String text(List<Map<String, String>> nodes, String moves) {
    List<List<String>> rows = new ArrayList<>();
    for (Map<String, String> node : nodes) {
      rows.add(COLUMNS.stream().map(column -> node.getOrDefault(column.field, "-")).toList());
    }
    return TextTable.of(COLUMNS.stream().map(Column::heading).toList(), rows) + "\n" + moves;
  }
}
