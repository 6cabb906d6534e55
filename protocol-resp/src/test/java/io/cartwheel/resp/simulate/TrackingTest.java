package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.resp.push.Trackers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** CLIENT TRACKING in a whole cluster, under virtual time. */
@Tag("slow")
class TrackingTest {
  private static final String READ_DECLARED = "return redis.call('GET', KEYS[1])";
  private static final String READ_UNDECLARED = "return redis.call('GET', ARGV[1])";
  private static final long SLOW_TRACKING_NANOS = 60_000_000;

  @TempDir Path directory;
  private Simulation simulation;

  /** The keys of each message that the tracking connections have got. */
  private final List<List<String>> invalidations = new ArrayList<>();

  private int trackRequests;
  private boolean isTrackingSlow;

  private void start(long seed, int nodes) {
    simulation = Simulation.start(new Setup(seed, nodes, 2, Set.of(), true), directory);
    simulation.network.setWeather((from, to, message, delayNanos) -> {
      boolean isTrack = message instanceof EventMessages.Track;
      trackRequests += isTrack ? 1 : 0;
      boolean isLate = isTrack && isTrackingSlow;
      return new VirtualNetwork.Passage(List.of(isLate ? SLOW_TRACKING_NANOS : delayNanos), isLate);
    });
    simulation.time.advanceMillis(5_000);
  }

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  private Connection connect(int node) {
    return new Connection(simulation, simulation.nodes.get(node));
  }

  private Connection tracking(int node, String... options) {
    Connection connection = connect(node);
    connection.onInvalidation = invalidations::add;
    ask(connection, new Call("CLIENT", "TRACKING", "ON", List.of(options)));
    return connection;
  }

  private List<String> ask(Connection connection, Call... pipeline) {
    return ask(connection, List.of(pipeline));
  }

  private List<String> ask(Connection connection, List<Call> pipeline) {
    connection.send(pipeline, () -> {});
    Call last = Call.last(pipeline);
    simulation.time.runUntil(() -> last.reply != null, 10_000);
    pipeline.forEach(call -> assertTrue(call.isAcknowledged(), call.toString()));
    return last.texts();
  }

  /** The messages since the last call, once nothing is on its way any more. */
  private List<List<String>> settled() {
    simulation.time.advanceMillis(200);
    List<List<String>> all = List.copyOf(invalidations);
    invalidations.clear();
    return all;
  }

  private static List<String> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + (1_000 + i)).toList();
  }

  private void setAll(List<String> keys) {
    ask(connect(1), new Call("MSET", keys.stream().flatMap(key -> Stream.of(key, "v")).toList()));
  }

  private Trackers trackersAt(int node) {
    return simulation.nodes.get(node).process().frontEnd().services().switchboard().trackers();
  }

  /** Five nodes, so that the client's node is the coordinator, another owner, and no owner. */
  @Test
  void keysThatAScriptReads_areTracked_howeverItRuns() {
    start(1, 5);
    Call declared = new Call("EVAL", READ_DECLARED, 2, "{k}read", "{k}unread");
    Call undeclared = new Call("EVAL_RO", READ_UNDECLARED, 1, "{k}unread", "{k}read");
    for (int node = 0; node < 5; node++) {
      for (Call script : List.of(declared, undeclared)) {
        for (String way : List.of("alone", "multi", "batch")) {
          List<Call> calls =
              Stream.generate(() -> new Call(script.words))
                  .limit(way.equals("batch") ? 8 : 1)
                  .toList();
          Connection reader = tracking(node);
          ask(reader, way.equals("multi") ? Call.transaction(calls) : calls);
          String what = script.words + " " + way + " at " + node;
          assertEquals(List.of(), settled(), what);

          setAll(List.of("{k}unread", "{k}read"));

          assertEquals(List.of(List.of("{k}read")), settled(), what);
          reader.reset();
        }
      }
    }
  }

  @Test
  void undeclaredKey_thatChangesOrExpiresBeforeItIsTracked_doesNotStayCached() {
    start(1, 5);
    isTrackingSlow = true;
    for (int node = 0; node < 5; node++) {
      for (boolean expires : List.of(false, true)) {
        String key = "k" + node + expires;
        Connection reader = tracking(node);
        Connection writer = connect((node + 1) % 5);
        ask(writer, new Call("SET", key, "old", "PX", expires ? 40 : 100_000, "W", 3));
        Call read = new Call("EVAL", READ_UNDECLARED, 0, key);
        int before = trackRequests;
        reader.send(read, () -> {});
        simulation.time.runUntil(() -> trackRequests > before, 1_000);

        if (!expires) {
          ask(writer, new Call("SET", key, "new"));
        }

        simulation.time.runUntil(() -> read.reply != null, 10_000);
        boolean isInvalidated = settled().contains(List.of(key));
        assertTrue(isInvalidated || !read.texts().equals(List.of("old")), read.toString());
      }
    }
  }

  @Test
  void ownScript_invalidatesWhatItHasWritten_beforeTheNextReply() {
    start(1, 3);
    Connection client = tracking(0);
    for (String key : keys("k", 12)) {
      for (Call script :
          List.of(
              new Call("EVAL", "return redis.call('INCR', KEYS[1])", 1, key),
              new Call("EVAL", "return redis.call('INCR', ARGV[1])", 0, key))) {
        ask(client, new Call("GET", key));
        List<List<String>> atNextReply = new ArrayList<>();

        client.send(List.of(script, new Call("PING")), () -> atNextReply.addAll(invalidations));

        assertEquals(List.of(List.of(key)), settled());
        assertEquals(List.of(List.of(key)), atNextReply);
      }
    }
  }

  @Test
  void withNoLoop_aReadAfterAnOwnWriteInOneRequest_doesNotStayCached() {
    start(1, 3);
    Connection client = tracking(0, "NOLOOP");
    String write = "redis.call('SET', KEYS[1], 'own') ";

    ask(client, Call.transaction(List.of(new Call("SET", "a", "own"), new Call("GET", "a"))));
    ask(client, new Call("EVAL", write + READ_DECLARED, 1, "b"));
    ask(client, new Call("EVAL", "redis.call('GET', KEYS[1]) " + write, 1, "c"));

    assertEquals(List.of(List.of("a"), List.of("b")), settled());
  }

  @Test
  void blockedRead_holdsBackNoInvalidation_andIsTracked() {
    start(1, 3);
    Connection client = tracking(0);
    ask(connect(1), new Call("XADD", "stream", "1-1", "f", "v"));
    ask(client, new Call("GET", "k"));
    Call blocked = new Call("XREAD", "BLOCK", 1_000, "STREAMS", "stream", "$");
    client.send(blocked, () -> {});
    assertEquals(List.of(), settled());

    setAll(List.of("k"));
    assertEquals(List.of(List.of("k")), settled());
    simulation.time.runUntil(() -> blocked.reply != null, 10_000);
    assertEquals(List.of(), settled());

    ask(connect(1), new Call("XADD", "stream", "2-1", "f", "v"));
    assertEquals(List.of(List.of("stream")), settled());
  }

  @Test
  void furtherReadersOfAKey_askNoOwner_andAreAllTold() {
    start(1, 3);
    List<String> keys = keys("k", 5);
    ask(tracking(0), new Call("MGET", keys));
    int ofFirstReader = trackRequests;

    for (int i = 0; i < 9; i++) {
      ask(tracking(0), new Call("MGET", keys));
    }

    assertEquals(ofFirstReader, trackRequests);
    assertEquals(new Trackers.Counts(10, 5, 50, 0), trackersAt(0).counts());
    setAll(keys.subList(0, 1));
    assertEquals(Stream.generate(() -> keys.subList(0, 1)).limit(10).toList(), settled());
  }

  @Test
  void readAfterAnOwnWriteWithNoLoop_asksTheOwnersAgain() {
    start(1, 3);
    Connection client = tracking(0, "NOLOOP");
    ask(client, new Call("GET", "k"), new Call("SET", "k", "own"));
    assertEquals(List.of(), settled());

    ask(client, new Call("GET", "k"));
    setAll(List.of("k"));

    assertEquals(List.of(List.of("k")), settled());
  }

  @Test
  void broadcast_namesTheKeysOfAnMsetOnOneSlot_inOneMessageForEachPrefix() {
    start(1, 5);
    for (int round = 0; round < 10; round++) {
      Connection client = tracking(round % 5, "BCAST", "PREFIX", "a", "PREFIX", "b");
      List<String> first = keys("a{" + round / 2 + "}", 30);
      List<String> second = keys("b{" + round / 2 + "}", 3);

      setAll(
          Stream.of(second, List.of("c{" + round / 2 + "}"), first).flatMap(List::stream).toList());

      assertEquals(List.of(first, second), settled());
      client.reset();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void flush_invalidatesEveryKeyPromptly_inFewMessages(boolean isBroadcast) {
    start(1, 3);
    List<String> keys = keys("k", 2_000);
    setAll(keys);
    simulation.time.advanceMillis(200);
    ask(isBroadcast ? tracking(0, "BCAST") : tracking(0), new Call("MGET", keys));

    ask(connect(2), new Call("FLUSHALL"));
    simulation.time.advanceMillis(25);

    assertEquals(keys, invalidations.stream().flatMap(List::stream).sorted().toList());
    assertTrue(invalidations.size() < keys.size() / 20, invalidations.size() + " messages");
  }

  /** Clients cache what they read in every way, and read it again as soon as it is invalidated. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void onceWritesStop_noCacheKeepsAnOldValue(long seed) {
    start(seed, 4);
    List<String> keys = keys("k", 4);
    List<CachingClient> clients =
        Stream.of("", "", "NOLOOP", "BCAST").map(CachingClient::new).toList();

    for (int round = 0; round < 25; round++) {
      for (int i = 0; i < 6; i++) {
        clients.forEach(client -> client.fill(keys));
        simulation.any(clients).write(simulation.any(keys), round + "." + i);
        simulation.time.advanceMillis(simulation.random.nextInt(4));
      }
      for (int i = 0; i < 10; i++) {
        clients.forEach(client -> client.fill(keys));
        simulation.time.advanceMillis(30);
      }

      for (String key : keys) {
        List<String> stored = ask(connect(0), new Call("GET", key));
        for (CachingClient client : clients) {
          assertFalse(client.isReading);
          assertEquals(stored, client.cache.get(key), key + " in round " + round);
        }
      }
    }
  }

  private final class CachingClient {
    private final Connection connection;
    private final Map<String, List<String>> cache = new HashMap<>();
    private boolean isReading;

    CachingClient(String option) {
      connection = option.isEmpty() ? tracking(0) : tracking(0, option);
      connection.onInvalidation =
          keys -> cache.keySet().removeIf(key -> keys.isEmpty() || keys.contains(key));
    }

    /** Drops the key itself, as a client with NOLOOP must. */
    void write(String key, String value) {
      connection.send(
          new Call("EVAL", "redis.call('SET', KEYS[1], ARGV[1])", 1, key, value),
          () -> cache.remove(key));
    }

    void fill(List<String> keys) {
      for (String key : isReading ? List.<String>of() : keys) {
        if (!cache.containsKey(key)) {
          isReading = true;
          Call read =
              simulation.any(
                  List.of(
                      new Call("GET", key),
                      new Call("EVAL", READ_DECLARED, 1, key),
                      new Call("EVAL", READ_UNDECLARED, 0, key)));
          connection.send(
              read,
              () -> {
                cache.put(key, read.texts());
                isReading = false;
              });
        }
      }
    }
  }
}
