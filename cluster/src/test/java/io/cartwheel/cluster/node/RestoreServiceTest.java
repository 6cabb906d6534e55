package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.kit.TestUpdates.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.FirstWrite;
import io.cartwheel.cluster.collection.ListPosition;
import io.cartwheel.cluster.kit.TestLists;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.restore.RestoreService;
import io.cartwheel.cluster.restore.RestoreService.Outcome;
import io.cartwheel.cluster.restore.RestoreService.Step;
import io.cartwheel.cluster.restore.RestoredKey;
import io.cartwheel.cluster.restore.UnsyncedPages;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test plays the restore's tool, and stops between the steps that it would pipeline. */
class RestoreServiceTest extends TransactionCluster {
  private final List<TransactionRun<List<String>>> runs = new ArrayList<>();
  private FirstWrite write;
  private long fingerprint;

  @BeforeEach
  void askForThePlacement() {
    start(3);
    for (Machine member : running()) {
      assertNull(service(member).obstacle());
      fingerprint = service(member).placement().fingerprint();
    }
    write = new FirstWrite(4711, cluster.time.wallMillis());
  }

  private static RestoreService service(Machine at) {
    return at.node.ring().admin().restores();
  }

  private static RestoredKey string(String key) {
    return new RestoredKey(
        0, TestUpdates.key(key), Sibling.STRING, bytes("restored"), Sibling.NO_EXPIRY, List.of());
  }

  /** A list of the numbers from 0 on. */
  private static RestoredKey numbers(String key, int count) {
    List<byte[]> names = ListPosition.between(null, null, new RequestId(1, 1), 0, count);
    List<Element> items =
        IntStream.range(0, count)
            .mapToObj(i -> new Element(ElementKind.ITEM.stored(names.get(i)), bytes("" + i)))
            .toList();
    return new RestoredKey(
        0, TestUpdates.key(key), Sibling.LIST, Element.NO_VALUE, Sibling.NO_EXPIRY, items);
  }

  private List<Outcome> send(Machine to, Step step, RestoredKey key) {
    List<Outcome> answer = new ArrayList<>();
    service(to).store(step, fingerprint, write, List.of(key), answer::add);
    return answer;
  }

  private Outcome outcome(List<Outcome> answer) {
    cluster.await(() -> !answer.isEmpty(), "answer");
    return answer.get(0);
  }

  private boolean needsCommand(List<Outcome> answer) {
    assertNull(outcome(answer).refusal());
    return answer.get(0).left().get(0);
  }

  private boolean needsCommand(Machine at, Step step, RestoredKey key) {
    return needsCommand(send(at, step, key));
  }

  @Test
  void collections_thatArriveTwice_areStoredOnce_packedOrNot() {
    for (int count : new int[] {3, 60, 500}) {
      String key = "list" + count;
      assertFalse(needsCommand(owner(key, 0), Step.CREATE, numbers(key, count)));
      for (int place = 0; place < 3; place++) {
        assertFalse(needsCommand(owner(key, place), Step.COPY, numbers(key, count)));
        assertFalse(needsCommand(owner(key, place), Step.SETTLE, numbers(key, count)));
      }

      String expected =
          IntStream.range(0, count).mapToObj(Integer::toString).collect(Collectors.joining(" "));
      running().forEach(member -> assertEquals(expected, list(member.index, key)));
      running().forEach(member -> assertEquals(owner(key, 0).row(key), member.row(key)));
    }
    assertEquals(0, count("antientropy.bytes"));
    for (Machine member : running()) {
      member.node.ring().scrub();
      cluster.awaitLasting(() -> member.count("scrub.rounds") > 0, "end of the scrub");
      assertEquals(0, ClusterWithRows.gauge(member, "scrub.findings"));
    }
  }

  @Test
  void firstOwner_declinesAKeyWithARowOrALock_andOthersDeclineAll() {
    cluster.set(0, "written", "client");
    List<Result<List<String>>> answer = beginAndHold(0, runs, push("locked", "client"));

    assertTrue(needsCommand(owner("written", 0), Step.CREATE, string("written")));
    assertTrue(needsCommand(owner("locked", 0), Step.CREATE, numbers("locked", 3)));
    assertTrue(needsCommand(owner("free", 1), Step.CREATE, string("free")));

    runs.get(0).commit(List.of());
    valueOf(answer);
    assertEquals(List.of("client"), cluster.values(0, "written"));
    assertEquals("client", list(0, "locked"));
    running().forEach(member -> assertTrue(member.row("free").isEmpty()));
  }

  @Test
  void transactionAfterTheFirstOwner_seesTheKey_andIsNoConflict_evenWhileItHoldsTheLock() {
    assertFalse(needsCommand(owner("a", 0), Step.CREATE, numbers("a", 2)));
    List<Result<List<String>>> answer = beginAndHold(owner("a", 2).index, runs, move("a", "b"));

    List<Outcome> second = send(owner("a", 1), Step.COPY, numbers("a", 2));
    List<Outcome> third = send(owner("a", 2), Step.COPY, numbers("a", 2));
    cluster.time.advanceMillis(100);
    runs.get(0).commit(List.of());
    valueOf(answer);

    assertFalse(needsCommand(second) || needsCommand(third));
    assertEquals("1", list(0, "a"));
    assertEquals("0", list(0, "b"));
  }

  /** Creates a key at its first owner, which the others then cannot reach. */
  private void createAndCutOff(RestoredKey key, String name) {
    assertFalse(needsCommand(owner(name, 0), Step.CREATE, key));
    cluster.network.cut(owner(name, 0).address(), owner(name, 1).address());
    cluster.network.cut(owner(name, 0).address(), owner(name, 2).address());
    cluster.time.advanceMillis(6_000);
  }

  @Test
  void transactionThatPassesTheFirstOwnerOver_isReported_whenItsLockEnds() {
    createAndCutOff(numbers("a", 2), "a");
    List<Result<List<String>>> answer =
        beginAndHold(owner("a", 1).index, runs, push("a", "client"));

    List<Outcome> copy = send(owner("a", 1), Step.COPY, numbers("a", 2));
    cluster.time.advanceMillis(100);
    assertEquals(List.of(), copy);
    runs.get(0).commit(List.of());
    valueOf(answer);

    assertTrue(needsCommand(copy));
  }

  @Test
  void concurrentWrite_isReported_afterALaterWriteHasCoveredBoth() {
    createAndCutOff(numbers("a", 2), "a");
    run(owner("a", 1).index, push("a", "concurrent"));
    cluster.network.heal();
    cluster.awaitLasting(() -> owner("a", 1).row("a").count() == 2, "repair");
    run(owner("a", 1).index, new TestLists.Step(keys("a"), drafts -> TestLists.pop(drafts.get(0))));
    cluster.await(() -> owner("a", 1).row("a").count() == 1, "the later write");

    assertTrue(needsCommand(owner("a", 1), Step.COPY, numbers("a", 2)));
  }

  @Test
  void keyAtALostFirstOwner_staysAsASibling_unlessItIsSettled() {
    Machine lost = owner("{k}settled", 0);
    Machine survivor = owner("{k}settled", 1);
    assertFalse(needsCommand(lost, Step.CREATE, string("{k}settled")));
    assertFalse(needsCommand(lost, Step.CREATE, string("{k}unsettled")));
    assertNull(
        cluster.<Outcome>call(done -> service(lost).sync(fingerprint, done), "sync").refusal());
    lost.kill();
    cluster.time.advanceMillis(6_000);
    assertEquals("a member is down", service(survivor).obstacle());

    running().forEach(member -> outcome(send(member, Step.SETTLE, string("{k}settled"))));
    assertNull(cluster.set(survivor.index, "{k}settled", "command").failure());
    assertNull(cluster.set(survivor.index, "{k}unsettled", "command").failure());
    lost.start();

    cluster.awaitLasting(() -> survivor.row("{k}unsettled").count() == 2, "repair");
    cluster.awaitLasting(() -> lost.row("{k}settled").equals(survivor.row("{k}settled")), "hint");
    assertEquals(List.of("command"), cluster.values(lost.index, "{k}settled"));
  }

  @Test
  void keyOfAToolThatFallsSilent_reachesTheOtherOwners_beforeTheRoutineExchange() {
    cluster.time.advanceMillis(5_000);
    assertFalse(needsCommand(owner("a", 0), Step.CREATE, string("a")));
    new UnsyncedPages(service(owner("a", 0))).onCreated(List.of(string("a")));

    cluster.time.advanceMillis(2_500);
    assertTrue(owner("a", 1).row("a").isEmpty());
    cluster.time.advanceMillis(1_500);
    running().forEach(member -> assertFalse(member.row("a").isEmpty()));
  }

  @Test
  void changeOfTheRing_failsPagesAndTheSync() {
    Machine first = owner("a", 0);
    cluster.add().start();
    RingAdmin admin = first.node.ring().admin();
    cluster.awaitLasting(() -> admin.seats().size() == 4, "newcomer");
    admin.seats().forEach(seat -> admin.say(seat.plan(MemberState.Status.MEMBER, 1), () -> {}));
    admin.commit(() -> {});
    cluster.awaitLasting(() -> "partitions are moving".equals(service(first).obstacle()), "moves");

    assertNotNull(outcome(send(first, Step.CREATE, string("a"))).refusal());
    assertNotNull(
        cluster.<Outcome>call(done -> service(first).sync(fingerprint, done), "sync").refusal());
    assertTrue(first.row("a").isEmpty());
  }

  @Test
  void writeFromTheFuture_isRefused() {
    write = new FirstWrite(1, cluster.time.wallMillis() + 3_600_000);

    assertNotNull(outcome(send(owner("a", 0), Step.CREATE, string("a"))).refusal());
    assertTrue(owner("a", 0).row("a").isEmpty());
  }
}
