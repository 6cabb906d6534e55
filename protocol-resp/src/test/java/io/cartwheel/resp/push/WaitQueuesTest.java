package io.cartwheel.resp.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.server.flow.ClientBudget;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** All clients wait for three keys of different slots, whose places get the tickets 1, 2 and 3. */
class WaitQueuesTest {
  private static final List<BlockingQueues.Line> LINES =
      Stream.of("a", "b", "c")
          .map(key -> new BlockingQueues.Line(new Key(key.getBytes(UTF_8)), Sibling.LIST, ""))
          .toList();
  private static final Waiter.Needs POP = new Waiter.Needs(true, false, 1);

  private final ClientBudget memory = new ClientBudget(() -> 1 << 20, Unbounded.memory());
  private Instant now = Instant.ofEpochSecond(1_000_000);
  private final WaitQueues queues = new WaitQueues(() -> now.toEpochMilli() * 1_000, memory);

  /** The attempts of first passes and of calls, as a client's name and its keys. */
  private final List<String> attempts = new ArrayList<>();

  @Test
  void onlyTheFirstClientAsks_andOnlyTheLastReleasesThePlaces() {
    Waiter first = block("first");
    Waiter second = block("second");

    assertAttempts("first[0]", "first[1]", "first[2]");
    assertEquals(Map.of(), first.leave());
    assertEquals(Set.of(0, 1, 2), second.leave().keySet());
  }

  @Test
  void clientsThatArriveTogether_shareOneRequestForAKey() {
    Waiter first = queues.join(new NodeName("self"), LINES, POP, attempt -> {});
    Waiter second = queues.join(new NodeName("self"), LINES, POP, attempt -> {});
    first.nextOfFirstPass();

    assertTrue(second.firstPass().follows(() -> attempts.add("resumed")));
    assertAttempts();
    first.onAnswered(true, new BitSet());

    assertAttempts("resumed");
    assertEquals(List.of(1), second.nextOfFirstPass().keys());
  }

  @Test
  void callsForDifferentKeys_goToDifferentClientsAtOnce_theOldestFirst() {
    Stream.of("first", "second", "third").forEach(this::block);
    attempts.clear();

    queues.call(List.of(3L));
    queues.call(List.of(1L));

    assertAttempts("first[2]", "second[0]");
  }

  @Test
  void clientOnThreeKeys_countsAsAThirdAtEach() {
    Stream.of("u", "v", "w", "x", "y", "z").forEach(this::block);
    Waiter single = queues.join(new NodeName("self"), LINES.subList(0, 1), POP, attempt -> {});

    assertEquals(2, single.nextOfFirstPass().claims().get(0).othersWaiting());
  }

  @Test
  void readerOfOneSlot_asksForAllKeys_whicheverIsCalled() {
    List<BlockingQueues.Line> streams =
        Stream.of("{s}a", "{s}b")
            .map(key -> new BlockingQueues.Line(new Key(key.getBytes(UTF_8)), Sibling.STREAM, "g"))
            .toList();
    Waiter reader =
        queues.join(
            new NodeName("self"),
            streams,
            new Waiter.Needs(true, true, 1),
            attempt -> attempts.add("called" + attempt.keys()));
    assertEquals(List.of(0, 1), reader.nextOfFirstPass().keys());
    reader.onAnswered(true, new BitSet());
    reader.park();

    queues.call(List.of(2L));

    assertAttempts("called[0, 1]");
  }

  @Test
  void scoutThatFindsElementsWhileItsClientIsBusy_callsThatClientLater() {
    Waiter client = block("client");
    attempts.clear();
    now = now.plusMillis(BlockingQueues.RENEWAL_MILLIS);
    Waiter scout = client.scout(2, false);
    queues.call(List.of(1L));

    scout.leave();
    client.onAnswered(true, new BitSet());
    client.park();

    assertAttempts("client[0]", "client[2]");
  }

  @Test
  void queues_countInTheClientsMemory_onceForAllClientsOfAKey() {
    Waiter first = block("first");
    long aloneBytes = memory.takenBytes();
    Waiter second = block("second");

    assertTrue(aloneBytes < memory.takenBytes() && memory.takenBytes() < aloneBytes * 3 / 2);
    first.leave();
    second.leave();
    assertEquals(0, memory.takenBytes());
  }

  @Test
  void callOfAClientThatFails_goesToTheNext() {
    Waiter first = block("first");
    block("second");
    attempts.clear();

    queues.call(List.of(2L));
    first.leave();

    assertAttempts("first[1]", "second[1]");
  }

  @Test
  void callWhileAllAreBusy_goesToANewcomer() {
    block("first");
    queues.call(List.of(3L));
    queues.call(List.of(1L));
    attempts.clear();

    block("second");

    // The first has taken the place of the third key along, to give it up if it is served.
    assertAttempts("second[0]", "second[2]");
  }

  @Test
  void placeThatIsAboutToBeGivenUp_isNotJoined() {
    Waiter first = block("first");
    queues.call(List.of(1L));
    Waiter second = block("second");

    first.onAnswered(false, new BitSet());

    assertEquals(Map.of(), first.leave());
    assertNotEquals(1, second.leave().get(0).ticket());
  }

  @Test
  void newcomer_asksForAKeyWithPlenty() {
    Waiter first = block("first");
    block("second");
    queues.call(List.of(2L));
    first.onAnswered(false, BitSet.valueOf(new long[] {1}));
    first.leave();
    attempts.clear();

    block("third");

    assertAttempts("third[1]");
  }

  @Test
  void placesAreRenewedOnce_howeverManyWait() {
    List<Waiter> members = Stream.of("w", "x", "y", "z").map(this::block).toList();
    attempts.clear();
    now = now.plusMillis(BlockingQueues.RENEWAL_MILLIS);

    members.get(0).renew();
    for (Waiter member : members.subList(0, 3)) {
      member.onAnswered(true, new BitSet());
      member.park();
    }
    members.forEach(Waiter::renew);

    assertAttempts("w[0]", "x[1]", "y[2]");
  }

  /** A client whose first pass finds nothing. */
  private Waiter block(String name) {
    Waiter member =
        queues.join(
            new NodeName("self"), LINES, POP, attempt -> attempts.add(name + attempt.keys()));
    for (var next = member.nextOfFirstPass(); next != null; next = member.nextOfFirstPass()) {
      attempts.add(name + next.keys());
      member.onAnswered(true, new BitSet());
    }
    member.park();
    return member;
  }

  private void assertAttempts(String... expected) {
    assertEquals(List.of(expected), attempts);
  }
}
