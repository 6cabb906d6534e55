package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.site.Site;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Links two clusters, and judges whether they end up with the same keys. */
record LinkedSites(Simulation first, Simulation second) {
  void link() {
    SimulatedNode old = first.nodes.get(0);
    SimulatedNode added = second.nodes.get(0);
    first.await(
        "ADD", () -> accepts(first, "ADD", added.siteName(), idOf(second), added.siteAddress()));
    second.await("JOIN", () -> accepts(second, "JOIN", old.siteAddress()));
    second.await(
        "filled site",
        () ->
            second.nodes.stream()
                .allMatch(node -> node.admin().sites().status().state() == Site.State.ACTIVE));
  }

  private static String idOf(Simulation site) {
    return HexFormat.of().toHexDigits(site.nodes.get(0).admin().sites().status().id());
  }

  private static boolean accepts(Simulation site, Object... words) {
    return site.query(List.of(new Call("RING", "SITE", List.of(words), "SIBLINGS").orError("ERR")))
        .isAcknowledged();
  }

  void awaitEqualRows() {
    first.await("equal rows at both sites", () -> roots(first).equals(roots(second)));
  }

  private static List<Long> roots(Simulation site) {
    return IntStream.range(0, SimulatedNode.PARTITIONS)
        .mapToObj(partition -> NodeProbe.rootAtFirstOwner(site.servers().toList(), partition))
        .toList();
  }

  /** Equal rows are not enough, because each site builds its own indexes. */
  void checkEqualReplies() {
    assertEquals(contents(first), contents(second), "the keys of database " + first.database);
  }

  static Map<String, List<String>> contents(Simulation site) {
    List<String> keys = site.query("KEYS", "*").texts();
    List<Call> types = all(site, keys.stream().map(key -> new Call("TYPE", key)).toList());
    List<Call> reads = new ArrayList<>();
    types.forEach(type -> reads.add(reading(type.texts().get(0), type.words.get(1))));
    Map<String, List<String>> contents = new TreeMap<>();
    for (Call read : all(site, reads)) {
      boolean isOrdered = read.words.get(0).endsWith("RANGE");
      // Siblings come after a token, which may also cover writes that no replica has any more.
      boolean hasToken = read.words.get(0).equals("GET") && read.reply instanceof Reply.Array;
      contents.put(
          read.words.get(1),
          isOrdered
              ? read.texts()
              : read.texts().stream().skip(hasToken ? 1 : 0).sorted().toList());
    }
    return contents;
  }

  static List<Call> all(Simulation site, List<Call> calls) {
    if (!calls.isEmpty()) {
      site.query(calls);
    }
    return calls;
  }

  private static Call reading(String type, String key) {
    return switch (type) {
      case "hash" -> new Call("HGETALL", key);
      case "set" -> new Call("SMEMBERS", key);
      case "zset" -> new Call("ZRANGE", key, 0, -1);
      case "list" -> new Call("LRANGE", key, 0, -1);
      case "stream" -> new Call("XRANGE", key, "-", "+");
      case "ReJSON-RL" -> new Call("JSON.GET", key);
      case "MBbloom--" -> new Call("DUMP", key);
      default -> new Call("GET", key);
    };
  }
}
