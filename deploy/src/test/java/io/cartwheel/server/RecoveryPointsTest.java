package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ServerUrl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Recovery points of members in this process, on RocksDB. */
@Tag("slow")
@Timeout(300)
class RecoveryPointsTest extends GatewayFixture {
  private static final int CLIENTS = 2;
  private static final int ACCOUNTS = 12;

  /** A client's transfers are numbered, so that one in doubt can be sent again. */
  private static final String TRANSFER =
      """
      if tonumber(redis.call('GET', KEYS[1]) or 0) < tonumber(ARGV[1]) then
        redis.call('DECRBY', KEYS[2], ARGV[1])
        redis.call('HINCRBY', KEYS[3], 'received', ARGV[1])
        redis.call('SET', KEYS[1], ARGV[1])
      end
      """;

  /** The numbers of the transfers that were acknowledged before a point, and begun by its end. */
  private record Taken(Instant time, List<Integer> atLeast, List<Integer> atMost) {}

  private final List<Integer> ports =
      Stream.generate(OneNode::freePort).distinct().limit(4).toList();
  private final Map<Integer, OneNode> members = new ConcurrentHashMap<>();
  private final AtomicIntegerArray acknowledged = new AtomicIntegerArray(CLIENTS);
  private final List<Taken> taken = new ArrayList<>();
  private volatile boolean isLoaded = true;

  @AfterEach
  void stopMembers() {
    isLoaded = false;
    members.values().forEach(OneNode::close);
  }

  private void start(int index) {
    Map<String, String> settings = new HashMap<>();
    settings.put("resp.port", ports.get(index).toString());
    settings.put(
        "cluster.seeds",
        ports.stream()
            .limit(3)
            .map(port -> "127.0.0.1:" + (port + 10_000))
            .collect(Collectors.joining(",")));
    settings.putAll(
        Map.of(
            "storage.engine", "rocksdb",
            "node.loops", "1",
            "node.min-free-disk", "1MB",
            "cluster.partitions", "8",
            "cluster.auto-join", "yes",
            "heartbeat.timeout", "10s",
            "keyspaces.default.consistency", "transactional",
            "recovery-points.enabled", "yes",
            "recovery-points.max-pause", "5s"));
    members.put(index, new OneNode(directory.resolve("member-" + index), settings));
  }

  private void awaitAll() throws Exception {
    for (OneNode member : members.values()) {
      await(() -> ask(serving(member), "INFO ring"), "ring_partitions_not_current:0");
    }
  }

  private void restart(int index) throws Exception {
    members.remove(index).close();
    start(index);
    awaitAll();
  }

  private CliRun tool(String words, Object... more) throws Exception {
    return CliRun.of(
        words.replaceFirst("^(backup \\S+|restore)", "$0 --port " + ports.get(0)), more);
  }

  private RedisConnection connect(int index) throws IOException {
    return RedisConnection.open(new ServerUrl("127.0.0.1", ports.get(index), null));
  }

  private static String payer(int client, int number) {
    return "bank:from" + (number + client) % ACCOUNTS;
  }

  private static String payee(int number) {
    return "bank:to" + number * 7 % ACCOUNTS;
  }

  private void transfer(int client) {
    try (RedisConnection member = connect(client)) {
      while (isLoaded) {
        int number = acknowledged.get(client) + 1;
        Reply reply =
            member.ask(
                "EVAL",
                TRANSFER,
                3,
                "bank:last" + client,
                payer(client, number),
                payee(number),
                number);
        acknowledged.set(client, reply instanceof Reply.Error ? number - 1 : number);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<Integer> numbers(int ahead) {
    return IntStream.range(0, CLIENTS)
        .mapToObj(client -> acknowledged.get(client) + ahead)
        .toList();
  }

  private void takePoint() throws Exception {
    int wanted = acknowledged.get(0) + 30;
    await(() -> "" + (acknowledged.get(0) >= wanted), "true");
    List<Integer> atLeast = numbers(0);
    CliRun run = tool("backup point --wait 60");
    assertEquals(0, run.code(), run.err());
    String time = run.out().lines().findFirst().orElseThrow().replace("recovery point: ", "");
    taken.add(new Taken(Instant.parse(time), atLeast, numbers(1)));
  }

  private void compact() throws Exception {
    for (OneNode member : members.values()) {
      ask(member, "RING COMPACT");
      await(() -> ask(member, "INFO ring"), "storage_compacting:0");
    }
  }

  @Test
  void eachListedPoint_hasEveryEarlierWrite_andNoHalfOfATransfer() throws Exception {
    IntStream.range(0, 3).forEach(this::start);
    awaitAll();
    try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
      List<Future<?>> clients =
          IntStream.range(0, CLIENTS)
              .<Future<?>>mapToObj(client -> threads.submit(() -> transfer(client)))
              .toList();
      try {
        takePoint();
        takePoint();
        compact();
        takePoint();
        restart(2);
        start(3);
        await(() -> ask(members.get(0), "RING NODES"), ports.get(3) + ".* owned=6 should-own=6");
        awaitAll();
        takePoint();
      } finally {
        isLoaded = false;
      }
      for (Future<?> client : clients) {
        client.get();
      }
    }
    assertEquals("OK", ask(members.get(0), "FLUSHALL"));
    compact();

    for (Taken point : taken) {
      assertRestores(point);
    }
    assertFinds(
        "latest recovery point: \\d+ s ago", CliRun.of("doctor --port " + ports.get(0)).out());
    assertFinds(
        "\ncartwheel_recovery_points_age_seconds \\d",
        HttpCall.get(members.get(0).httpPort(), "/metrics").body());

    Path saved = directory.resolve("saved");
    Instant first = taken.getFirst().time().plusMillis(1);
    tool("backup create --point-before " + first, saved).text();
    assertFinds("needs an empty place", tool("backup create --point-before " + first, saved).err());

    // The first three points have now lost two of their three members.
    restart(1);
    assertFinds("no recovery point is from before", tool("restore --point-before " + first).err());
    assertRestores(taken.getLast());
    tool("restore --prefix bank: --into-db 9 --replace", saved).text();
    assertInDatabaseNine(taken.getFirst());

    assertFinds("recovery points dropped: [1-9]", tool("backup drop-points").text());
    assertFalse(
        tool("backup points").text().contains(taken.getLast().time().toString().replace("Z", "")));
  }

  private void assertRestores(Taken point) throws Exception {
    String time = point.time().toString().replace("Z", "");
    assertTrue(tool("backup points").text().contains(time), time);
    String said =
        tool("restore --prefix bank: --into-db 9 --replace --point-before "
                + point.time().plusMillis(1))
            .text();
    assertFinds("taking recovery point " + time, said);
    assertInDatabaseNine(point);
  }

  private void assertInDatabaseNine(Taken point) throws IOException {
    try (RedisConnection member = connect(0)) {
      member.select(9);
      Map<String, Long> expected = new TreeMap<>();
      for (int client = 0; client < CLIENTS; client++) {
        Reply stored = member.call("GET", "bank:last" + client);
        long last = Replies.isNull(stored) ? 0 : Replies.number(stored);
        assertTrue(
            last >= point.atLeast().get(client) && last <= point.atMost().get(client),
            last + " in " + point);
        for (int number = 1; number <= last; number++) {
          expected.merge(payer(client, number), (long) -number, Long::sum);
          expected.merge(payee(number), (long) number, Long::sum);
        }
      }
      Map<String, Long> restored = new TreeMap<>();
      for (int i = 0; i < ACCOUNTS; i++) {
        restored.put("bank:from" + i, Replies.number(member.call("GET", "bank:from" + i)));
        restored.put("bank:to" + i, Replies.number(member.call("HGET", "bank:to" + i, "received")));
      }
      assertEquals(expected, restored);
    }
  }

  @ParameterizedTest
  @CsvSource({"no, recovery-points.enabled is no", "yes, they need rocksdb alone"})
  void memberThatCannotKeepPoints_saysWhy(String enabled, String reason) throws Exception {
    OneNode member = member("recovery-points.enabled=" + enabled);

    assertFinds(reason, CliRun.of("backup point --wait 0 --port " + member.port()).err());
    assertFinds(
        "has no recovery point",
        CliRun.of("restore --port " + member.port() + " --point-before", "1m ago").err());
    assertEquals(2, CliRun.of("restore somewhere --point-before", "1m ago").code());
  }
}
