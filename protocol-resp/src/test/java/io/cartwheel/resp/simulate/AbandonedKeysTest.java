package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.EventMessages;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Owners forget the tracked keys of clients that have left, and no others. */
@Tag("slow")
class AbandonedKeysTest {
  private static final int KEYS = 200;

  /** Within {@code replica-timeout}, and long enough for a client to read all its keys. */
  private static final long LATE_NANOS = 80_000_000;

  /** What happens to the answers that name abandoned keys. */
  enum Answers {
    PROMPT,
    LATE,
    LOST
  }

  @TempDir Path directory;
  private Simulation simulation;
  private final Set<String> invalidated = new HashSet<>();
  private final Set<String> abandoned = new HashSet<>();
  private Answers answers = Answers.PROMPT;

  @BeforeEach
  void start() {
    simulation = Simulation.start(new Setup(1, 3, 1, Set.of(), true), directory);
    simulation.network.setWeather((from, to, message, delayNanos) -> {
      if (!(message instanceof EventMessages.Abandoned answer)) {
        return new VirtualNetwork.Passage(List.of(delayNanos), false);
      }
      answer.entries().forEach(entry -> abandoned.add(new String(entry.key(), UTF_8)));
      return switch (answers) {
        case PROMPT -> new VirtualNetwork.Passage(List.of(delayNanos), false);
        case LATE -> new VirtualNetwork.Passage(List.of(LATE_NANOS, 2 * LATE_NANOS), true);
        case LOST -> new VirtualNetwork.Passage(List.of(), true);
      };
    });
    simulation.time.advanceMillis(5_000);
  }

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  @Test
  void clientsThatComeAndGo_leaveLittleAtTheOwners_andDisturbNobody() {
    List<String> kept = keys("kept:");
    var _ = track(0, kept);
    simulation.time.advanceMillis(200);
    long bytesOfOneClient = trackedBytesAt(2);

    for (int visit = 0; visit < 20; visit++) {
      Connection visitor = track(visit % 2, keys(visit + ":"));
      ask(visitor, new Call("MGET", kept.subList(0, 10)));
      leave(visitor);
    }

    assertTrue(trackedBytesAt(2) < 6 * bytesOfOneClient, trackedBytesAt(2) + " bytes");
    assertEquals(Set.of(), invalidated);
    assertAllAreInvalidated(kept);
  }

  @Test
  void keysThatAreTrackedAgain_whileAnAnswerIsLate_stayTracked() {
    trackAgainDuringASweep(Answers.LATE);
  }

  @Test
  void keysThatAreTrackedAgain_afterAnAnswerIsLost_stayTracked() {
    trackAgainDuringASweep(Answers.LOST);
  }

  /** Each key has one owner, so no other one can make up for its mistake. */
  private void trackAgainDuringASweep(Answers fate) {
    ask(connect(0), new Call("RING", "KEYSPACE", "SET", "one:", "N", 1, "R", 1, "W", 1));
    simulation.time.advanceMillis(5_000);
    List<String> keys = keys("one:{a}");
    answers = fate;
    int races = 0;
    // The owner's answers to itself take no time.
    for (int node = 0; node < simulation.nodes.size(); node++) {
      leave(track(node, keys));
      Connection reader = track(node, List.of("unrelated"));
      abandoned.clear();
      for (int i = 0; i < 5 * KEYS && !abandoned.contains(keys.get(0)); i++) {
        ask(reader, new Call("GET", "one:{a}other" + node + ":" + i));
      }
      races += abandoned.contains(keys.get(0)) ? 1 : 0;
      ask(reader, new Call("MGET", keys));
      simulation.time.advanceMillis(2_000);

      assertAllAreInvalidated(keys);
      leave(reader);
    }
    assertTrue(races > 0);
  }

  private void assertAllAreInvalidated(List<String> keys) {
    invalidated.clear();
    ask(connect(1), new Call("MSET", keys.stream().flatMap(key -> Stream.of(key, "v")).toList()));
    simulation.time.advanceMillis(200);
    assertEquals(Set.copyOf(keys), invalidated);
  }

  private static List<String> keys(String prefix) {
    return IntStream.range(0, KEYS).mapToObj(i -> prefix + i).toList();
  }

  private Connection connect(int node) {
    return new Connection(simulation, simulation.nodes.get(node));
  }

  private Connection track(int node, List<String> keys) {
    Connection connection = connect(node);
    connection.onInvalidation = invalidated::addAll;
    ask(connection, new Call("CLIENT", "TRACKING", "ON"));
    ask(connection, new Call("MGET", keys));
    return connection;
  }

  private void leave(Connection connection) {
    connection.reset();
    simulation.time.advanceMillis(200);
  }

  private void ask(Connection connection, Call call) {
    connection.send(call, () -> {});
    simulation.time.runUntil(() -> call.reply != null, 10_000);
    assertTrue(call.isAcknowledged(), call.toString());
  }

  private long trackedBytesAt(int node) {
    return simulation.nodes.get(node).gauge("memory.tracking.used");
  }
}
