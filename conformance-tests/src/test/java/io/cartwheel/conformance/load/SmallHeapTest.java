package io.cartwheel.conformance.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Whatever clients send or do not read, nodes with small heaps live, serve the others, and bring
 * what is within the limits to its end.
 */
@ParameterizedClass
@EnumSource(Topology.class)
@Tag("long")
@Tag("load")
class SmallHeapTest {
  private static final int MIB = 1 << 20;

  private static TestCluster cluster;
  private static List<TestNode> servers;
  private static ExecutorService threads;

  private final List<AutoCloseable> open = new ArrayList<>();

  @Parameter Topology topology;

  @BeforeParameterizedClassInvocation
  static void start(Topology topology) throws IOException {
    threads = Executors.newCachedThreadPool();
    cluster =
        topology == Topology.GATEWAYS
            ? TestCluster.prepare(3)
            : TestCluster.prepare(
                3,
                "cartwheel.keyspaces.\"one:\".n=1",
                "cartwheel.keyspaces.\"one:\".r=1",
                "cartwheel.keyspaces.\"one:\".w=1");
    servers = topology.start(cluster, 320);
    try (RawClient client = new RawClient(servers.get(0).port())) {
      for (int i = 0; i < 8; i++) {
        assertEquals("+OK", client.ask("SET", "large:" + i, "v".repeat(MIB)));
      }
      assertEquals("+OK", client.ask("SET", "larger", "v".repeat(4 * MIB)));
      assertEquals("+OK", client.ask("SET", "largest", "v".repeat(8 * MIB)));
      assertEquals("+OK", client.ask("SET", "small", "v".repeat(100)));
    }
  }

  @AfterParameterizedClassInvocation(injectArguments = false)
  static void stop() {
    threads.shutdownNow();
    cluster.close();
  }

  @AfterEach
  void everyNodeLivesAndServes() throws Exception {
    for (AutoCloseable one : open) {
      one.close();
    }
    for (TestNode node : cluster.nodes()) {
      assertFalse(node.hasEndedByItself(), "node " + node.port() + " has ended\n" + node.log());
      assertOthersAreServed(node);
    }
  }

  private static void assertOthersAreServed(TestNode node) throws IOException {
    try (RawClient client = new RawClient(node.port())) {
      assertEquals("+OK", client.ask("SET", "other", "v"));
      assertEquals("$1 v", client.ask("GET", "other"));
    }
  }

  private RawClient client(int node) throws IOException {
    RawClient client = new RawClient(servers.get(node).port(), 40_000);
    open.add(client);
    return client;
  }

  private static byte[] repeated(int times, String... words) {
    byte[] one = RawClient.encode(words);
    ByteArrayOutputStream all = new ByteArrayOutputStream(times * one.length);
    for (int i = 0; i < times; i++) {
      all.writeBytes(one);
    }
    return all.toByteArray();
  }

  private static <T> List<T> together(List<Callable<T>> tasks) throws Exception {
    List<T> results = new ArrayList<>();
    for (Future<T> future : threads.invokeAll(tasks, 50, TimeUnit.SECONDS)) {
      results.add(future.get());
    }
    return results;
  }

  @Test
  void aMillionGets_writtenBeforeTheFirstReplyIsRead_areAnswered() throws Exception {
    RawClient client = client(0);
    byte[] gets = repeated(100_000, "GET", "small");
    for (int i = 0; i < 10; i++) {
      client.sendRaw(gets);
    }
    client.skip(1_000_000L * "$100\r\n".length() + 1_000_000L * 102);
    assertEquals("+PONG", client.ask("PING"));
  }

  @Test
  void largeValues_pipelined_areReadToTheEndByWhoReadsThem() throws Exception {
    RawClient client = client(0);
    for (String[] load :
        new String[][] {{"large:0", "200", "1"}, {"larger", "50", "4"}, {"largest", "20", "8"}}) {
      int times = Integer.parseInt(load[1]);
      int size = Integer.parseInt(load[2]) * MIB;
      client.sendRaw(repeated(times, "GET", load[0]));
      client.skip(times * (("$" + size).length() + 4L + size));
    }
    assertEquals("+PONG", client.ask("PING"));
  }

  @Test
  void largeValues_pipelinedByManyWhoDoNotRead_hurtNobody() throws Exception {
    List<RawClient> deaf = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      deaf.add(client(0));
      deaf.get(i).sendRaw(repeated(100, "GET", "large:" + i % 8));
    }
    for (int i = 0; i < 20; i++) {
      assertOthersAreServed(servers.get(0));
    }
    deaf.get(7).skip(100L * ("$1048576\r\n".length() + MIB + 2));
    assertEquals("+PONG", deaf.get(7).ask("PING"));
  }

  @Test
  void manyLargeValuesOfOneCommand_leaveAsTheyAreTaken() throws Exception {
    String[] mget = new String[141];
    mget[0] = "MGET";
    for (int i = 1; i < mget.length; i++) {
      mget[i] = "large:" + i % 8;
    }
    List<Callable<String>> clients = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      RawClient client = client(0);
      clients.add(() -> {
        for (int times = 0; times < 3; times++) {
          client.send(mget);
          client.send("PING");
          client.skip("*140\r\n".length() + 140L * ("$1048576\r\n".length() + MIB + 2));
          assertEquals("+PONG", RawClient.shown(client.read()));
        }
        return "";
      });
    }
    together(clients);
  }

  @Test
  void uploadsThatStop_keepNobodyElseFromUploading() throws Exception {
    byte[] most =
        new String(RawClient.encode("SET", "stopped", "v".repeat(15 * MIB + 9)), ISO_8859_1)
            .substring(0, 15 * MIB)
            .getBytes(ISO_8859_1);
    for (int i = 0; i < 30; i++) {
      RawClient client = client(0);
      threads.submit(() -> {
        client.sendRaw(most);
        return null;
      });
    }
    assertOthersAreServed(servers.get(0));
    assertEquals("+OK", client(0).ask("SET", "upload", "v".repeat(8 * MIB)));
    String evicted = RawClient.text(client(0).call("INFO", "stats"));
    assertTrue(evicted.matches("(?s).*evicted_clients:[1-9].*"), evicted);
  }

  @Test
  void hundredsOfUploadsAtOnce_allEnd() throws Exception {
    byte[] upload = RawClient.encode("SET", "one:upload", "v".repeat(1_000_000));
    List<Callable<String>> uploads = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      RawClient client = client(0);
      uploads.add(() -> {
        client.sendRaw(upload);
        return RawClient.shown(client.read());
      });
    }
    for (String reply : together(uploads)) {
      assertEquals("+OK", reply);
    }
  }

  @Test
  void shortCommandOnManyLongValuesOfOneSlot_runsAsATransaction() throws IOException {
    RawClient client = client(0);
    List<String> words = new ArrayList<>(List.of("MSET"));
    for (int i = 0; i < 80; i++) {
      assertEquals("+OK", client.ask("SET", "one:{long}" + i, "v".repeat(MIB)));
      words.addAll(List.of("one:{long}" + i, "x"));
    }
    words.set(0, "MSETNX");
    assertEquals(":0", client.ask(words.toArray(String[]::new)));
    assertEquals(":" + MIB, client.ask("STRLEN", "one:{long}79"));
    words.set(0, "MSET");
    assertEquals("+OK", client.ask(words.toArray(String[]::new)));
    assertEquals(":1", client.ask("STRLEN", "one:{long}79"));
  }

  @Test
  @Timeout(600)
  void aLargeHash_isListedThroughEveryNodeAtOnce_asItWasBeforeItsDeletion() throws Exception {
    int fields = Tier.size(20_000, 200_000, 1_000_000);
    RawClient writer = client(0);
    for (int from = 0; from < fields; from += 1_000) {
      List<String> words = new ArrayList<>(List.of("HSET", "hash"));
      for (int i = from; i < from + 1_000; i++) {
        words.addAll(List.of(Integer.toString(i), "the value of " + i));
      }
      assertEquals(":1000", writer.ask(words.toArray(String[]::new)));
    }
    List<Callable<Integer>> readers = new ArrayList<>();
    for (int node = 0; node < 3; node++) {
      RawClient reader = client(node);
      reader.send("HGETALL", "hash");
      reader.skip(("*" + 2 * fields + "\r\n").length());
      readers.add(() -> {
        BitSet seen = new BitSet();
        for (int i = 0; i < fields; i++) {
          int name = Integer.parseInt(RawClient.text(reader.read()));
          assertEquals("the value of " + name, RawClient.text(reader.read()));
          seen.set(name);
        }
        return seen.cardinality();
      });
    }
    assertEquals(":1", writer.ask("DEL", "hash"));
    for (Future<Integer> seen : threads.invokeAll(readers)) {
      assertEquals(fields, seen.get());
    }
  }
}
