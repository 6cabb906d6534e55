package io.cartwheel.server.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What {@code cartwheel ring status} prints: the nodes as a table, and what moves. */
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
   * @param nodes the fields of each line of {@code RING NODES}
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
