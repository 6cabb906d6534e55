package io.cartwheel.conformance.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.bench.load.Burners;
import io.cartwheel.conformance.bench.load.ClosedLoop;
import io.cartwheel.conformance.bench.load.ClosedLoop.Result;
import io.cartwheel.conformance.bench.load.ClosedLoop.Shape;
import io.cartwheel.conformance.bench.load.ClosedLoop.Until;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A cluster in which nobody is dead, on a machine whose cores others burn, under more clients than
 * it can serve: it slows down, and does not fail.
 */
@Timeout(600)
@Tag("long")
@Tag("load")
class BusyMachineTest {
  private static final int SECONDS = Tier.size(3, 8, 30);

  private static TestCluster cluster;
  private static Burners burners;

  @BeforeAll
  static void start() throws IOException {
    cluster = TestCluster.start(3);
    burners = Burners.ofAllCores();
  }

  @AfterAll
  static void stop() {
    burners.close();
    cluster.close();
  }

  private static List<Integer> ports() {
    return cluster.nodes().stream().map(TestNode::port).toList();
  }

  private static void assertNoErrors(Result result) {
    assertEquals(Map.of(), result.errors(), "of " + result.replies() + " replies");
    assertTrue(result.replies() > 0);
  }

  @Test
  void keysOfTheirOwn_hundredsOfConnections_nothingFailsAndNothingIsMissing() throws IOException {
    Shape shape = new Shape(ports(), 500, 16);
    Result written =
        ClosedLoop.run(
            shape,
            (connection, number, out) ->
                out.command("SET", "busy:" + connection + ":" + number, "v" + number),
            Until.seconds(SECONDS));
    assertNoErrors(written);
    System.out.println(written.replies() + " SETs of 500 connections, 16 at a time");
    List<String> missing = new ArrayList<>();
    try (RawClient client = new RawClient(cluster.node(1).port())) {
      for (int connection = 0; connection < written.sent().size(); connection++) {
        long sent = written.sent().get(connection);
        for (long number = 0; number < sent; number++) {
          client.send("GET", "busy:" + connection + ":" + number);
        }
        for (long number = 0; number < sent; number++) {
          String value = RawClient.text(client.read());
          if (!("v" + number).equals(value)) {
            missing.add("busy:" + connection + ":" + number + " is " + value);
          }
        }
      }
    }
    assertEquals(List.of(), missing);
  }

  @Test
  void oneHotKey_thousandsOfConnections_nothingFails() throws IOException {
    Result result =
        ClosedLoop.run(
            new Shape(ports(), 2_000, 4),
            (connection, number, out) -> out.command("SET", "busy:hot", "v" + number),
            Until.seconds(SECONDS));
    assertNoErrors(result);
    System.out.println(result.replies() + " SETs of one key by 2,000 connections, 4 at a time");
  }

  @Test
  void counters_countWhatWasAcknowledged() throws IOException {
    int counters = 20;
    Result result =
        ClosedLoop.run(
            new Shape(ports(), 100, 16),
            (connection, number, out) ->
                out.command("INCR", "busy:counter:" + connection % counters),
            Until.seconds(SECONDS));
    assertNoErrors(result);
    System.out.println(result.replies() + " INCRs of 20 counters by 100 connections");
    long sum = 0;
    try (RawClient client = new RawClient(cluster.node(2).port())) {
      for (int i = 0; i < counters; i++) {
        sum += Long.parseLong(RawClient.text(client.call("GET", "busy:counter:" + i)));
      }
    }
    assertEquals(result.replies(), sum);
  }

  @Test
  void onePipelineOfHundreds_nothingFails() throws IOException {
    Result result =
        ClosedLoop.run(
            new Shape(ports().subList(0, 1), 1, 200),
            (connection, number, out) -> out.command("SET", "busy:" + number % 1_000, "v"),
            Until.seconds(SECONDS));
    assertNoErrors(result);
    System.out.println(result.replies() + " SETs of one connection, 200 at a time");
  }

  @Test
  void hotLargeString_takesEveryEdit_andGetsNoSibling() throws IOException {
    int bytes = 12_000_000;
    try (RawClient client = new RawClient(cluster.node(1).port())) {
      client.call("SETBIT", "busy:bitmap", "" + (8L * bytes - 1), "1");

      Result result =
          ClosedLoop.run(
              new Shape(ports(), 90, 7),
              (connection, number, out) -> {
                if (connection % 2 == 0) {
                  out.command("APPEND", "busy:bitmap", "x");
                } else {
                  out.command(
                      "SETBIT", "busy:bitmap", "" + (connection * 1_000_000L + number), "1");
                }
              },
              Until.seconds(SECONDS));

      assertNoErrors(result);
      long appended = IntStream.range(0, 45).mapToLong(i -> result.sent().get(2 * i)).sum();
      assertEquals("" + (bytes + appended), RawClient.text(client.call("STRLEN", "busy:bitmap")));
      client.call("DEL", "busy:bitmap");
    }
  }

  @Test
  void pipelinedExpiresOfLargeStrings_nothingFails() throws IOException {
    try (RawClient client = new RawClient(cluster.node(1).port())) {
      for (int i = 0; i < 100; i++) {
        client.call("SETRANGE", "busy:large:" + i, "1000000", "v");
      }
    }

    assertNoErrors(
        ClosedLoop.run(
            new Shape(ports().subList(0, 1), 1, 100),
            (connection, number, out) -> out.command("EXPIRE", "busy:large:" + number % 100, "60"),
            Until.seconds(1)));
  }

  @Test
  void pipelinedRestoresOfCollections_nothingFails() throws IOException {
    try (RawClient client = new RawClient(cluster.node(1).port())) {
      client.call(
          "EVAL",
          "for i = 1, 5000 do redis.call('ZADD', KEYS[1], i, 'member' .. i) end",
          "1",
          "busy:zset");
      byte[] payload = RawClient.text(client.call("DUMP", "busy:zset")).getBytes(ISO_8859_1);

      for (int i = 0; i < 2 * SECONDS; i++) {
        client.send(
            "RESTORE".getBytes(UTF_8),
            ("busy:zset:" + i).getBytes(UTF_8),
            new byte[] {'0'},
            payload);
      }

      for (int i = 0; i < 2 * SECONDS; i++) {
        assertEquals("OK", RawClient.text(client.read()));
      }
    }
  }

  @Test
  void hundredsOfNewClients_readOneLargeHash_whole() throws IOException {
    List<RawClient> readers = new ArrayList<>();
    try (RawClient client = new RawClient(cluster.node(1).port())) {
      client.call(
          "EVAL",
          "for i = 1, 5000 do redis.call('HSET', KEYS[1], i, ARGV[1]) end",
          "1",
          "busy:hash",
          "v".repeat(200));
      for (int i = 0; i < 400; i++) {
        readers.add(new RawClient(ports().get(i % 3), 120_000));
      }
      for (RawClient reader : readers) {
        reader.send("HGETALL", "busy:hash");
      }
      for (RawClient reader : readers) {
        assertEquals(10_000, RawClient.elements(reader.read()).size());
      }
    } finally {
      for (RawClient reader : readers) {
        reader.close();
      }
    }
  }
}
