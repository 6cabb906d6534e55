package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.DiskImage;
import io.cartwheel.cluster.kit.Salvages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.storage.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** For each rule of strict keys that are synced, the faults that make it necessary. */
abstract class StrictRules extends StrictScenario {
  @Test
  void fallbacks_answerNoRead() {
    kill(a, b, c);
    assertTrue(ask(executor, "EXISTS", key).startsWith("-NOQUORUM"));

    // Fallbacks are asked only once the owners can no longer be taken for paused.
    simulation.time.advanceMillis(LONG_MILLIS);
    assertTrue(ask(executor, "EXISTS", key).startsWith("-NOQUORUM"));
    assertTrue(ask(executor, "GET", "{" + key + "}string").startsWith("-NOQUORUM"));
  }

  @Test
  void fallbacks_acknowledgeNoWrite() {
    Call push = execute("RPUSH", key, "x");
    awaitSent("StoreRecord");
    kill(b, c);
    replyTo(push);
    assertTrue(push.isUnknown(), push.toString());
    assertNextPushSeesIt();
  }

  @Test
  void partition_leavesAKeyToTheSideWithTwoOwners() {
    for (SimulatedNode other : List.of(c, executor, witness, otherWitness)) {
      List.of(a, b).forEach(owner -> simulation.network.cut(owner.address, other.address));
    }
    simulation.time.advanceMillis(100);
    assertEquals("2", ask(a, "RPUSH", key, "x"));
    assertTrue(ask(c, "RPUSH", key, "y").startsWith("-NOQUORUM"));
    assertTrue(ask(executor, "LLEN", key).startsWith("-NOQUORUM"));
  }

  @Test
  void lock_outlastsAPowerLoss() {
    commitWithoutReaching(a, b, c);
    kill(a);
    losePower(b);
    assertNextPushSeesIt();
  }

  @Test
  void oldRecord_bringsNoRemovedMemberBack() {
    String set = "{" + key + "}set";
    lose("ForgetRecord", witness);
    replyTo(execute("SADD", set, "kept", "removed"));
    kill(witness);
    // Each start gives the member's row another actor.
    for (int i = 0; i < 5; i++) {
      losePower(a);
      simulation.time.advanceMillis(LONG_MILLIS / 5);
      ask(executor, "SADD", set, "removed");
      ask(executor, "SREM", set, "removed");
    }
    witness.start();
    simulation.time.advanceMillis(LONG_MILLIS / 5);
    assertEquals("kept", ask(executor, "SMEMBERS", set));
  }

  @Test
  void record_outlastsAPowerLoss() {
    commitWithoutReaching(a, b, c);
    losePower(executor, witness, otherWitness);
    assertNextPushSeesIt();
  }

  @Test
  void silence_breaksNoLock_norDoesTheOperator() {
    commitWithoutReaching(a, b, c);
    kill(executor, witness, otherWitness);
    simulation.await("blocked key", () -> a.count("transaction.blocked-keys") == 1);
    assertEquals("0", ask(a, "RING", "UNBLOCK"));
    String state = a.process().node().ring().state().reason(Condition.KEYS_BLOCKED);
    assertTrue(
        Stream.of(witness, otherWitness)
            .allMatch(node -> state.matches("(?s).*can decide: [n0-9, ]*" + node.name + ".*")),
        state);
    assertNextPushSeesIt();
    assertEquals(0, a.count("transaction.blocked-keys"));
  }

  @Test
  void oneDenial_breaksNoLock() {
    lose("StoreRecord", otherWitness);
    commitWithoutReaching(a, b, c);
    kill(executor, witness);
    assertNextPushSeesIt();
  }

  @Test
  void failedDelivery_breaksNoLock() {
    commitWithoutReaching(a, b, c);
    kill(executor);
    assertNextPushSeesIt();
  }

  @Test
  void restartedExecutor_breaksNoLock() {
    commitWithoutReaching(a, b, c);
    kill(witness, otherWitness);
    losePower(executor);
    assertNextPushSeesIt();
  }

  @Test
  void executorInDoubt_neitherUnlocksNorRunsAgain() {
    lose("Verdict", executor);
    lose(APPLY, c);
    Call push = execute("RPUSH", key, "x");
    awaitSent("StoreRecord");
    awaitSent("Verdict");
    kill(witness, otherWitness);
    replyTo(push);
    assertTrue(push.isUnknown(), push.toString());
    assertNextPushSeesIt();
  }

  @Test
  void fullDisk_breaksNoLock() {
    commitWithoutReaching(a, b, c);
    List.of(a, b).forEach(owner -> owner.isDiskLow = true);
    simulation.time.advanceMillis(1_500);
    losses.clear();
    lose(APPLY, c, witness, otherWitness);
    simulation.time.advanceMillis(2_000);
    kill(executor, witness, otherWitness);
    List.of(a, b).forEach(owner -> owner.isDiskLow = false);
    simulation.time.advanceMillis(2_000);
    assertNextPushSeesIt();
  }

  @Test
  void ownerThatMissedTheDelivery_repairsBeforeItUnlocks() {
    losses.add(new Loss(REPAIR, simulation.nodes, simulation.nodes));
    assertEquals("2", replyTo(commitWithoutReaching(a)));
    long broken = a.count("transaction.broken-locks");

    simulation.await("end of the lock", () -> a.count("transaction.broken-locks") > broken);
    assertNull(NodeProbe.treeDifference(List.of(a.process().node(), b.process().node())));
  }

  @Test
  void fence_outlastsAPowerLoss() {
    lose("StoreRecord", witness, otherWitness);
    execute("RPUSH", key, "x");
    Message late = awaitSent("StoreRecord");
    losePower(executor);
    losses.clear();
    assertEquals("2", ask(b, "RPUSH", key, "y"));
    losePower(witness);
    simulation.await("return of the witness", witness::reachesAll);
    simulation.network.inject(executor.address, witness.address, late);
    simulation.time.advanceMillis(3_000);
    assertEquals("0 y", ask(b, "LRANGE", key, 0, -1));
  }

  @Test
  void emptiedWitness_blocksTheKey_untilTheOperatorAcceptsTheLoss() {
    lose("StoreRecord", otherWitness);
    commitWithoutReaching(a, b, c);
    kill(executor);
    loseDisk(witness);
    Call push = begin(b, "RPUSH", key, "y");
    simulation.time.advanceMillis(5_000);
    assertNull(push.reply);
    assertTrue(Integer.parseInt(ask(c, "RING", "UNBLOCK")) >= 2, "the locks at a and b");
    assertEquals("2", replyTo(push));
  }

  @Test
  void reads_waitForLocks() {
    lose(APPLY, a, b);
    execute("SET", key, "new");
    awaitCommit();
    Call read = begin(witness, "GET", key);
    simulation.time.advanceMillis(500);
    assertNull(read.reply);
    losses.clear();
    assertEquals("new", replyTo(read));
  }

  @Test
  void query_isNotAnsweredFromACopyThatDiffers() {
    pushWithout(a);
    a.start();
    simulation.await("return of the owner", a::reachesAll);
    assertEquals("0 x", ask(a, "LRANGE", key, 0, -1));
  }

  @Test
  void emptiedOwner_doesNotCount() {
    pushWithout(c);
    kill(a);
    c.start();
    loseDisk(b);
    assertNextPushSeesIt();
  }

  @Test
  void salvagedOwner_doesNotCount() {
    pushWithout(c);
    kill(a);
    c.start();
    byte[] head = StorageKey.bytesOf(new Key(key.getBytes(StandardCharsets.UTF_8)));
    restart(disk -> Salvages.lose(disk, NodeStore.ROWS, KeyRange.closed(head, head)), b);
    assertNextPushSeesIt();
  }

  @Test
  void ownerOnAnOldSnapshot_doesNotCount() {
    DiskImage snapshot = DiskImage.of(b.disk());
    pushWithout(c);
    c.start();
    simulation.time.advanceMillis(3_000);
    kill(a);
    restart(snapshot::restoreTo, b);
    simulation.time.advanceMillis(2_000);
    assertNextPushSeesIt();
  }

  @Test
  void refill_waitsForOlderLocks() {
    commitWithoutReaching(a, b, c);
    kill(executor, witness, otherWitness);
    loseDisk(b);
    simulation.time.advanceMillis(5_000);
    kill(a);
    assertNextPushSeesIt();
  }

  @Test
  void lockThatNeedsAnEmptiedOwner_givesWayToItsRefill() {
    // Without comparisons the change stays at its joint quorums, which need both a and b.
    losses.clear();
    losses.add(new Loss("CompareRoots|AskVote", simulation.nodes, simulation.nodes));
    String lower = "RING KEYSPACE SET default CONSISTENCY eventual N 2 R 2 W 2";
    assertEquals("OK", ask(a, (Object[]) lower.split(" ", -1)));
    simulation.time.advanceMillis(2_000);
    loseDisk(b);
    simulation.time.advanceMillis(2_000);
    Call push = begin(executor, "RPUSH", key, "x");
    awaitSent("Lock");
    losses.clear();

    simulation.time.advanceMillis(2_000);
    assertTrue(push.isAcknowledged(), push.toString());
    assertEquals("0 x", ask(c, "LRANGE", key, 0, -1));
  }

  @Test
  void taker_inheritsTheVote() {
    losses.add(new Loss("CompareRoots", simulation.nodes, simulation.nodes));
    assertEquals("OK", ask(b, "RING", "LEAVE", a));
    assertEquals("OK", ask(b, "RING", "COMMIT"));
    simulation.await("end of the moves", () -> b.process().node().ring().members().size() == 5);
    simulation.time.advanceMillis(200);
    kill(a, b);
    assertEquals("2", ask(c, "RPUSH", key, "x"));
  }

  @Test
  void taker_inheritsTheVote_thoughTheOwnersHaveChangedTheirOrderSince() {
    Loss slowVote = new Loss("PassVote", List.of(a), simulation.nodes);
    losses.add(slowVote);
    losses.add(new Loss("CompareRoots", simulation.nodes, simulation.nodes));
    Node giver = a.process().node();
    assertEquals("OK", ask(b, "RING", "LEAVE", a));
    assertEquals("OK", ask(b, "RING", "COMMIT"));
    // The taker gets the first place from a, and a further step puts b there.
    Function<String, Owners> ownersOf =
        name -> NodeProbe.ownersOf(giver, new Key(name.getBytes(StandardCharsets.UTF_8)));
    NodeName next = b.process().node().ring().self();
    String moved =
        IntStream.range(0, 1_000)
            .mapToObj(i -> "m" + i)
            .filter(name -> ownersOf.apply(name).ownPlace() == 0)
            .filter(name -> ownersOf.apply(name).wanted().get(0).equals(next))
            .findFirst()
            .orElseThrow();
    simulation.await("new order", () -> ownersOf.apply(moved).first().equals(next));
    losses.remove(slowVote);
    simulation.time.advanceMillis(200);
    kill(b);
    assertEquals("1", ask(c, "RPUSH", moved, "x"));
  }

  @Test
  void lock_isGrantedOnlyOnceItIsSynced() {
    assertSyncedBeforeAnswering(b, "ElementsChecked|LockedAll");
  }

  @Test
  void parallelLocks_areGrantedOnlyOnceTheyAreSynced() {
    losses.clear();
    assertSyncedBeforeAnswering(c, "LockedAll");
  }

  private void assertSyncedBeforeAnswering(SimulatedNode owner, String answer) {
    simulation.await("an idle disk", () -> owner.disk().unsyncedBytes().isEmpty());
    long before = owner.disk().writtenBytes;
    List<Boolean> wereSynced = new ArrayList<>();
    simulation.observe((from, _, message, _) -> {
      if (from.toString().equals(owner.name) && FaultSchedule.isOfStep(message, answer)) {
        wereSynced.add(
            owner.disk().writtenBytes > before && owner.disk().unsyncedBytes().isEmpty());
      }
    });

    assertEquals("2", ask(executor, "RPUSH", key, "x"));

    assertTrue(wereSynced.getFirst());
  }

  @Test
  void parallelLocks_outlastAPowerLoss() {
    losses.clear();
    commitWithoutReaching(a, b, c);
    losePower(a, b, c);

    assertNextPushSeesIt();
  }

  @Test
  void streamIds_areThoseOfRedis_withoutTheFirstOwner() {
    losses.clear();
    kill(a);
    simulation.time.advanceMillis(LONG_MILLIS);

    assertEquals("5-0", ask(executor, "XADD", "{" + key + "}stream", "5-*", "job", "x"));
  }

  @Test
  void scansAndCounts_passOverNoKeyWithoutAMajority() {
    kill(a, b);

    for (String command : List.of("KEYS *", "SCAN 0 COUNT 100000", "DBSIZE")) {
      String reply = ask(c, List.of(command.split(" ", -1)));
      assertTrue(reply.startsWith("-NOQUORUM"), command + ": " + reply);
    }
  }

  @Test
  void scan_doesNotCountAnEmptiedOwner() {
    kill(c);
    losses.add(new Loss(REPAIR, simulation.nodes, simulation.nodes));
    assertEquals("OK", ask(b, "SET", "{" + key + "}new", "x"));
    kill(a);
    c.start();
    loseDisk(b);
    simulation.time.advanceMillis(2_000);

    String reply = ask(c, "KEYS", "{" + key + "}*");

    assertTrue(reply.startsWith("-NOQUORUM"), reply);
  }
}
