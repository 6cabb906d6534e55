package io.cartwheel.conformance.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.KeyspaceAdmin;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.StrictLoad;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Further clients for a {@link StrictLoad}: tickets, transactions and JSON documents at every
 * consistency level, and a cache that overflows. The clients of all nodes and loads share their
 * keys.
 */
final class KeyspaceClients {
  private static final List<String> LEVELS = List.of("eventual", "transactional", "linearizable");
  static final List<String> PREFIXES = LEVELS.stream().map(level -> level + ":").toList();

  /** Of each kind and level, so that all nodes coordinate some. */
  private static final int KEYS = 4;

  private static final String CACHE = "lru:";
  private static final int PAGE_BYTES = 4_096;
  private static final int PAGES_THAT_FIT = 50;
  private static final int PAGES = 3 * PAGES_THAT_FIT;

  /** By the common prefix of a counter, a journal and a document. */
  private final Map<String, Integer> sales = new ConcurrentHashMap<>();

  private final Set<String> tickets = ConcurrentHashMap.newKeySet();
  private final AtomicInteger nextPage = new AtomicInteger();

  static void createKeyspaces(TestCluster cluster) {
    for (String level : LEVELS) {
      KeyspaceAdmin.set(cluster.nodes(), level + ":", "CONSISTENCY", level);
    }
    KeyspaceAdmin.set(
        cluster.nodes(), CACHE, "MAX-SIZE", Integer.toString(PAGES_THAT_FIT * PAGE_BYTES));
  }

  /** Creates the documents. */
  KeyspaceClients(TestNode node) {
    for (String prefix : PREFIXES) {
      for (int i = 0; i < KEYS; i++) {
        assertEquals("+OK", node.ask("JSON.SET", prefix + i + ":document", "$", "{\"sold\":0}"));
      }
    }
  }

  void addTo(StrictLoad load, TestNode node) {
    for (String prefix : PREFIXES) {
      load.add(node, KEYS, (client, round) -> sell(client, prefix + round % KEYS));
    }
    load.add(node, KEYS, (client, round) -> cachePage(client));
  }

  private void sell(RawClient client, String prefix) throws IOException {
    String ticket = RawClient.text(StrictLoad.call(client, "INCR", prefix + ":tickets"));
    assertTrue(tickets.add(prefix + " " + ticket), prefix + " repeats the ticket " + ticket);
    StrictLoad.call(client, "MULTI");
    StrictLoad.call(client, "RPUSH", prefix + ":journal", ticket);
    StrictLoad.call(client, "JSON.NUMINCRBY", prefix + ":document", ".sold", "1");
    List<String> counts = RawClient.elements(StrictLoad.call(client, "EXEC"));
    assertEquals(RawClient.text(counts.get(0)), RawClient.text(counts.get(1)), prefix);
    sales.merge(prefix, 1, Integer::sum);
  }

  private void cachePage(RawClient client) throws IOException {
    StrictLoad.call(
        client, "SET", CACHE + nextPage.getAndIncrement() % PAGES, "x".repeat(PAGE_BYTES));
  }

  /** The acknowledged sales so far. Exact while no load runs. */
  Map<String, Integer> sales() {
    assertEquals(PREFIXES.size() * KEYS, sales.size());
    return Map.copyOf(sales);
  }

  static void assertSales(Map<String, Integer> sales, TestNode node) {
    sales.forEach((prefix, count) -> {
      String bulk = "$" + count.toString().length() + " " + count;
      assertEquals(bulk, node.ask("GET", prefix + ":tickets"), prefix);
      assertEquals(":" + count, node.ask("LLEN", prefix + ":journal"), prefix);
      assertEquals(bulk, node.ask("JSON.GET", prefix + ":document", ".sold"), prefix);
    });
  }

  /** Writes three times the limit. */
  void assertCacheEvicts(TestNode node) throws IOException {
    List<String> exists = new ArrayList<>(List.of("EXISTS"));
    try (RawClient client = new RawClient(node.port())) {
      for (int i = 0; i < PAGES; i++) {
        cachePage(client);
        exists.add(CACHE + i);
      }
    }
    Await.until(
        "the cache is within its limit, and not empty",
        60_000,
        () -> {
          int left = Integer.parseInt(node.ask(exists.toArray(String[]::new)).substring(1));
          return left > 0 && left <= PAGES_THAT_FIT;
        });
  }

  static void assertLevels(TestNode node) {
    String listed = node.ask("RING", "KEYSPACE", "LIST");
    for (String level : List.of("transactional", "linearizable")) {
      assertTrue(listed.matches("(?s).*" + level + ":[^\\n]* consistency=" + level + ".*"), listed);
    }
  }
}
