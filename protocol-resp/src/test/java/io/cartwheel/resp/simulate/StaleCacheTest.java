package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.MergeAll;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replies that go out of date without another client's write to their key, under virtual time. */
@Tag("slow")
class StaleCacheTest {
  /** So many that each node is the first owner of some. */
  private static final List<String> KEYS = IntStream.range(0, 20).mapToObj(i -> "k" + i).toList();

  private Simulation simulation;
  private Connection client;

  /** The replies that {@link #client} has got since the latest invalidation of their keys. */
  private final Map<String, List<String>> cache = new HashMap<>();

  private long replicationDelayMillis;

  @BeforeEach
  void start(@TempDir Path directory) {
    simulation = Simulation.start(new Setup(1, 5, 1, Set.of(), true), directory);
    simulation.network.setWeather((from, to, message, delayNanos) -> {
      boolean isLate = replicationDelayMillis > 0 && isReplication(message);
      long lateMillis = replicationDelayMillis + 20L * Math.floorMod(to.hashCode(), 5);
      return new VirtualNetwork.Passage(
          List.of(isLate ? lateMillis * 1_000_000 : delayNanos), isLate);
    });
    simulation.time.advanceMillis(5_000);
    client = connect(0);
    client.onInvalidation =
        keys -> cache.keySet().removeIf(key -> keys.isEmpty() || keys.contains(key));
  }

  private static boolean isReplication(Message message) {
    return message instanceof MergeMessages.Merge || message instanceof MergeAll;
  }

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  private Connection connect(int node) {
    return new Connection(simulation, simulation.nodes.get(node));
  }

  /** Commands are separated by semicolons, and {@code @} stands for the key. */
  private static List<Call> calls(String pipeline, String key) {
    return Stream.of(pipeline.replace("@", key).split(";", -1))
        .map(command -> new Call(List.of(command.split(" ", -1))).orError("NOQUORUM"))
        .toList();
  }

  private Call ask(Connection connection, String pipeline, String key) {
    List<Call> calls = calls(pipeline, key);
    connection.send(calls, () -> {});
    simulation.time.runUntil(() -> Call.last(calls).reply != null, 10_000);
    return Call.last(calls);
  }

  private void askForAllKeys(Connection connection, String pipeline) {
    KEYS.forEach(key -> assertTrue(ask(connection, pipeline, key).isAcknowledged(), pipeline));
  }

  /** Caches the last reply. */
  private void read(String pipeline, String key) {
    List<Call> calls = calls(pipeline, key);
    Call last = Call.last(calls);
    client.send(calls, () -> cache.put(key, last.texts()));
    simulation.time.runUntil(() -> last.reply != null, 10_000);
    assertTrue(last.isAcknowledged(), last.toString());
  }

  private void assertNoneIsStale(String read) {
    List<String> stale = new ArrayList<>();
    Map.copyOf(cache)
        .forEach((key, cached) -> {
          if (!cached.equals(ask(connect(0), read, key).texts())) {
            stale.add(key);
          }
        });
    assertEquals(List.of(), stale);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ON", "ON BCAST"})
  void fieldThatExpires_isInvalidated_alsoWithoutTheNodeThatWasToRemoveIt(String mode) {
    askForAllKeys(connect(1), "HSET @ a 1 b 2;HPEXPIRE @ 4000 FIELDS 1 a");
    simulation.time.advanceMillis(100);
    simulation.expectLastingFault();
    simulation.nodes.get(2).kill();
    simulation.time.advanceMillis(2_000);
    ask(client, "CLIENT TRACKING " + mode, "");
    KEYS.forEach(key -> read("HGET @ a", key));
    simulation.time.advanceMillis(1_000);
    assertEquals(Set.copyOf(KEYS), cache.keySet());

    simulation.time.advanceMillis(1_200);
    assertEquals(Set.of(), cache.keySet());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SORT_RO @ GET @:*",
        "MULTI;SORT_RO @ GET @:*;EXEC",
        "EVAL return(redis.call('SORT_RO',KEYS[1],'GET',ARGV[1])) 1 @ @:*"
      })
  void sortWithAPattern_doesNotStayCached(String read) {
    askForAllKeys(connect(1), "RPUSH @ 1;SET @:1 old");
    ask(client, "CLIENT TRACKING ON", "");
    KEYS.forEach(key -> read(read, key));

    askForAllKeys(connect(1), "SET @:1 new");
    simulation.time.advanceMillis(200);
    assertNoneIsStale(read);
  }

  @ParameterizedTest
  @CsvSource({
    "R 1 W 1, SET @ own, GET @",
    "R 2 W 2, SET @ own W 1, GET @",
    "R 2 W 2, SET @ own, GET @ R 1"
  })
  void withNoLoop_aReadThatOvertakesAnOwnWrite_doesNotStayCached(
      String keyspace, String write, String read) {
    simulation.setKeyspace("default", List.of(keyspace.split(" ", -1)));
    ask(client, "CLIENT TRACKING ON NOLOOP", "");
    replicationDelayMillis = 30;
    KEYS.forEach(key -> read(write + ";" + read, key));
    simulation.time.advanceMillis(200);
    assertNoneIsStale(read);

    askForAllKeys(connect(1), "SET @ foreign");
    simulation.time.advanceMillis(200);
    assertEquals(Map.of(), cache);
  }

  @Test
  void withNoLoop_aWriteThatTakesEffectAfterItsError_isInvalidated() {
    ask(client, "CLIENT TRACKING ON NOLOOP", "");
    simulation.expectLastingFault();
    replicationDelayMillis = 15_000;
    List<Call> writes = KEYS.stream().flatMap(key -> calls("SET @ own", key).stream()).toList();
    client.send(writes, () -> {});
    simulation.time.runUntil(() -> Call.last(writes).reply != null, 14_000);
    writes.forEach(write -> assertTrue(write.isUnknown(), write.toString()));
    KEYS.forEach(key -> read("GET @", key));
    replicationDelayMillis = 0;
    simulation.time.advanceMillis(16_000);
    assertTrue(cache.size() < KEYS.size(), "no late write was told");
    assertNoneIsStale("GET @");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MULTI;INCR {@}n;HGET @ b;EXEC",
        "EVAL return(redis.call('HGET',KEYS[1],'b')) 1 @"
      })
  void withNoLoop_aReadThatRemovesExpiredFields_isStillTracked(String read) {
    askForAllKeys(connect(1), "HSET @ a 1 b 2;HPEXPIRE @ 1000 FIELDS 1 a");
    simulation.time.advanceMillis(100);
    simulation.expectLastingFault();
    simulation.nodes.get(2).kill();
    simulation.time.advanceMillis(2_000);
    ask(client, "CLIENT TRACKING ON NOLOOP", "");
    KEYS.forEach(key -> read(read, key));
    simulation.time.advanceMillis(200);

    askForAllKeys(connect(1), "HSET @ b 3");
    simulation.time.advanceMillis(200);
    assertEquals(Map.of(), cache);
  }
}
