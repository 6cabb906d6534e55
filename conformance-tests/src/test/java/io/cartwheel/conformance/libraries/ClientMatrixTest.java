package io.cartwheel.conformance.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.clients.Driver;
import io.cartwheel.conformance.clients.Driver.Topic;
import io.cartwheel.conformance.clients.Library;
import io.cartwheel.conformance.clients.Structures;
import io.cartwheel.conformance.clients.Structures.Event;
import io.cartwheel.conformance.clients.Structures.Standing;
import io.cartwheel.conformance.clients.Target;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every client library does what applications do with Redis: plain and as a client of Redis
 * Cluster, in RESP2 and in RESP3. It is given the address of the first node. Bare connections to
 * all nodes play the rest of the world, and look at what it has done.
 */
@ParameterizedClass(name = "{0}, cluster {1}, RESP{2}")
@MethodSource("matrix")
@ExtendWith(SharedCluster.class)
@Timeout(120)
@Tag("compatibility")
@Tag("slow")
class ClientMatrixTest {
  private static final Duration SHORT = Duration.ofMinutes(10);
  private static final Duration LONG = Duration.ofHours(1);
  private static final long PATIENCE_MILLIS = 20_000;

  private static final List<RawClient> nodes = new ArrayList<>();
  private static RawClient other;
  private static Target target;
  private static Driver client;

  private final Library library;
  private final boolean clusterMode;
  private final int protocol;
  private final String key = "matrix:" + UUID.randomUUID();

  ClientMatrixTest(Library library, boolean clusterMode, int protocol) {
    this.library = library;
    this.clusterMode = clusterMode;
    this.protocol = protocol;
  }

  static List<Arguments> matrix() {
    List<Arguments> cells = new ArrayList<>();
    for (Library library : Library.values()) {
      for (boolean clusterMode : List.of(false, true)) {
        for (int protocol = 2; protocol <= library.latestProtocol(); protocol++) {
          cells.add(Arguments.of(library, clusterMode, protocol));
        }
      }
    }
    return cells;
  }

  @BeforeParameterizedClassInvocation
  static void connect(Library library, boolean clusterMode, int protocol, TestCluster cluster)
      throws IOException {
    for (TestNode node : cluster.nodes()) {
      nodes.add(new RawClient(node.port()));
    }
    other = nodes.get(1);
    String name = library + (clusterMode ? "-cluster-" : "-plain-") + protocol;
    target = new Target("127.0.0.1", cluster.node(0).port(), clusterMode, protocol, name);
    client = library.connect(target);
  }

  @AfterParameterizedClassInvocation(injectArguments = false)
  static void disconnect() throws IOException {
    while (!nodes.isEmpty()) {
      nodes.remove(0).close();
    }
    if (client != null) {
      client.close();
      client = null;
    }
  }

  @Test
  void commands_goToTheFirstOwnerInClusterMode_inTheProtocolThatWasChosen(TestCluster cluster)
      throws IOException {
    for (int owner = 0; owner < nodes.size(); owner++) {
      RawClient expected = nodes.get(clusterMode ? owner : 0);
      long before = calls(expected, "getex");

      assertNull(client.getAndRenew(keyOf(cluster.node(owner)), SHORT));

      assertEquals(before + 1, calls(expected, "getex"));
      String connections = expected.call("CLIENT", "LIST");
      assertTrue(
          connections
              .lines()
              .anyMatch(line ->
                  line.contains(" name=" + target.name()) && line.contains(" resp=" + protocol)),
          connections);
    }
  }

  @Test
  void cache_isFilledReadListedAndEvicted() throws IOException {
    List<String> keys = IntStream.range(10, 40).mapToObj(i -> key + i).toList();
    List<String> values = keys.stream().map(each -> "caf\u00e9\r\n" + each).toList();
    assertEquals(Collections.nCopies(keys.size(), null), client.getAll(keys));

    for (int i = 0; i < keys.size(); i++) {
      client.put(keys.get(i), values.get(i), SHORT);
    }

    assertEquals(values, client.getAll(keys));
    // A scan goes through all that other tests have left in the cluster.
    if ((clusterMode && protocol == library.latestProtocol()) || Tier.isLong()) {
      assertEquals(keys, client.scan(key + "*").stream().sorted().toList());
    }
    assertLives(SHORT, keys.get(0));
    assertTrue(client.delete(keys.get(0)));
    assertFalse(client.delete(keys.get(0)));
    assertEquals(Arrays.asList(null, values.get(1)), client.getAll(keys.subList(0, 2)));
  }

  @Test
  void session_isSharedRenewedAndExpires() throws IOException {
    client.put(key, "ada", SHORT);
    assertEquals("$3 ada", other.ask("SET", key, "ada,book", "KEEPTTL", "GET"));

    assertEquals("ada,book", client.getAndRenew(key, LONG));
    assertLives(LONG, key);

    client.getAndRenew(key, Duration.ofMillis(10));
    await("the session expires", () -> client.getAll(List.of(key)).get(0) == null);
  }

  @Test
  void lock_hasOneHolder_untilItIsReleasedOrItsLeaseEnds() throws IOException {
    assertTrue(client.lock(key, "mine", SHORT));
    assertLives(SHORT, key);
    assertEquals("$-1", other.ask("SET", key, "theirs", "NX"));

    assertTrue(client.delete(key));
    assertEquals("+OK", other.ask("SET", key, "theirs", "NX"));
    assertFalse(client.lock(key, "mine", SHORT));

    assertEquals(":1", other.ask("PEXPIRE", key, "10"));
    await("the lease ends", () -> client.lock(key, "mine", SHORT));
    assertEquals("$4 mine", other.ask("GET", key));
  }

  @Test
  void rateLimiter_countsForAllClients_andBeginsAnewAfterItsWindow() throws IOException {
    long before = calls("exec");
    assertEquals(1, client.count(key, SHORT));
    assertEquals(library.hasTransactions(target) ? before + 1 : before, calls("exec"));
    assertLives(SHORT, key);
    assertEquals(":2", other.ask("INCR", key));
    assertEquals(3, client.count(key, SHORT));

    assertEquals(":1", other.ask("PEXPIRE", key, "10"));
    await("the window ends", () -> client.getAll(List.of(key)).get(0) == null);
    assertEquals(1, client.count(key, SHORT));
  }

  @Test
  void map_hasTheFieldsOfAllClients() throws IOException {
    Structures maps = client.structures();
    assertEquals(Map.of(), maps.fields(key));

    maps.putFields(key, Map.of("name", "ada", "visits", "1"));
    assertEquals(":2", other.ask("HINCRBY", key, "visits", "1"));

    assertEquals(Map.of("name", "ada", "visits", "2"), maps.fields(key));
  }

  @Test
  void set_hasEachMemberOnce() throws IOException {
    Structures sets = client.structures();

    assertTrue(sets.addMember(key, "red"));
    assertEquals(":1", other.ask("SADD", key, "red", "green"));
    assertFalse(sets.addMember(key, "green"));

    assertEquals(Set.of("red", "green"), sets.members(key));
  }

  @Test
  void queue_keepsItsOrder_andWakesAWorker() throws Exception {
    Structures queues = client.structures();
    queues.enqueue(key, "first");
    queues.enqueue(key, "second");
    assertEquals("first", queues.take(key));
    assertEquals("$6 second", other.ask("LPOP", key));

    FutureTask<String> worker = new FutureTask<>(() -> queues.take(key));
    new Thread(worker, "worker").start();
    await("the worker waits", ClientMatrixTest::isBlocked);
    assertEquals(":1", other.ask("RPUSH", key, "third"));

    assertEquals("third", worker.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS));
  }

  @Test
  void leaderboard_addsUpPoints_andShowsTheBest() throws IOException {
    Structures boards = client.structures();
    assertEquals(":3", other.ask("ZADD", key, "1", "ada", "2", "bob", "3", "eve"));

    assertEquals(3.5, boards.addPoints(key, "ada", 2.5));

    assertEquals(List.of(new Standing("ada", 3.5), new Standing("eve", 3)), boards.best(key, 2));
  }

  @Test
  void stream_givesEachEntryToOneConsumerOfAGroup() throws IOException {
    Structures streams = client.structures();
    streams.createGroup(key, "billing");

    for (String consumer : List.of("ada", "bob")) {
      Map<String, String> order = Map.of("item", "book", "for", consumer);
      String id = streams.append(key, order);

      assertEquals(List.of(new Event(id, order)), streams.readGroup(key, "billing", consumer));
      assertEquals(1, streams.acknowledge(key, "billing", id));
    }
    assertEquals("*0", other.ask("XPENDING", key, "billing", "-", "+", "10"));
  }

  @ParameterizedTest
  @EnumSource
  void subscriber_hearsWhatIsPublishedAtEveryNode(Topic topic) throws Exception {
    assumeTrue(topic != Topic.SHARD || library.hasShardChannels(target), "not in this library");
    BlockingQueue<String> inbox = new LinkedBlockingQueue<>();
    Runnable unsubscribe =
        client.subscribe(topic, topic == Topic.PATTERN ? key + "*" : key, inbox::add);
    try {
      await("it has subscribed", this::isSubscribed);

      for (int i = 0; i < nodes.size(); i++) {
        nodes.get(i).call(topic == Topic.SHARD ? "SPUBLISH" : "PUBLISH", key, "from " + i);
        assertEquals("from " + i, inbox.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS));
      }
      client.publish(topic, key, "its own");
      assertEquals("its own", inbox.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS));
    } finally {
      // NUMPAT counts all patterns, so one that is left would fail this test for all later clients.
      unsubscribe.run();
    }
    await("it has unsubscribed", () -> !isSubscribed());
    assertEquals(List.of(), List.copyOf(inbox));
  }

  @Test
  void clientSideCache_sparesTheServer_andLearnsOfWritesAtEveryNode() throws IOException {
    assumeTrue(library.hasCache(target), "not in this library");
    for (int i = 0; i < nodes.size(); i++) {
      String value = "from " + i;
      assertEquals("+OK", nodes.get(i).ask("SET", key, value, "W", "3"));

      await(
          "the value is read from the cache",
          () -> {
            long before = calls("get");
            return value.equals(client.getCached(key)) && calls("get") == before;
          });
    }
  }

  /** A key whose first owner this is. */
  private String keyOf(TestNode node) throws IOException {
    for (int i = 0; i < 1000; i++) {
      if (other.call("RING", "WHERE", key + i).contains("owners=127.0.0.1:" + node.port())) {
        return key + i;
      }
    }
    throw new AssertionError("no key of " + node.port());
  }

  private static boolean isBlocked() throws IOException {
    for (RawClient node : nodes) {
      if (!node.call("INFO", "clients").contains("blocked_clients:0")) {
        return true;
      }
    }
    return false;
  }

  private boolean isSubscribed() throws IOException {
    for (RawClient node : nodes) {
      if (!node.ask("PUBSUB", "CHANNELS", key).equals("*0")
          || !node.ask("PUBSUB", "SHARDCHANNELS", key).equals("*0")
          || !node.ask("PUBSUB", "NUMPAT").equals(":0")) {
        return true;
      }
    }
    return false;
  }

  private static long calls(String command) throws IOException {
    long sum = 0;
    for (RawClient node : nodes) {
      sum += calls(node, command);
    }
    return sum;
  }

  private static long calls(RawClient node, String command) throws IOException {
    Matcher calls =
        Pattern.compile("cmdstat_" + command + ":calls=(\\d+)")
            .matcher(node.call("INFO", "commandstats"));
    return calls.find() ? Long.parseLong(calls.group(1)) : 0;
  }

  private static void assertLives(Duration life, String key) throws IOException {
    long seconds = Long.parseLong(other.ask("TTL", key).substring(1));
    assertTrue(seconds > life.toSeconds() / 2 && seconds <= life.toSeconds() + 1, seconds + " s");
  }

  private static void await(String what, Await.Condition condition) {
    Await.quietly(target.name() + ": " + what, PATIENCE_MILLIS, condition);
  }
}
