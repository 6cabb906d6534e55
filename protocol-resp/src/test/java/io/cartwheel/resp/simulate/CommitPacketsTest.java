package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.message.BulkMessages.AppliedAll;
import io.cartwheel.cluster.message.FetchMessages.LockAndFetch;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.AboutAttempt;
import io.cartwheel.cluster.message.TransactionMessages.Apply;
import io.cartwheel.cluster.message.TransactionMessages.ForgetRecord;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Share;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages of a gateway's commit share packets, and none waits long for that. */
@Tag("slow")
class CommitPacketsTest extends WiretapFixture {
  @Test
  void sequentialWrite_takesElevenPackets() {
    InlineClient client = startTapped().expect("SET {k}0 1", "+OK");
    traffic.clear();

    for (int i = 1; i <= 4; i++) {
      client.expect("SET {k}" + i + " 1", "+OK");
    }

    assertEquals(4 * 11, packetsWith(Message.class).size());
    assertEquals(packetsWith(StoreRecord.class), packetsWith(ForgetRecord.class));
    assertTrue(packetsWith(Verdict.class).containsAll(packetsWith(AppliedAll.class)));
  }

  @Test
  void thirdOwnerOfAnIdleGateway_getsItsRowsSoon() {
    startTapped().expect("SET k 1", "+OK");
    assertEquals(List.of(), sent(Apply.class));

    pass(2);

    assertEquals(1, sent(Apply.class).size());
  }

  @Test
  void writesThatArriveDuringALockRound_sendTheirClaimsWithItsRecord() {
    startTapped().send("SET a 1");
    simulation.time.runUntil(() -> !sent(LockAndFetch.class).isEmpty(), 10);
    InlineClient second = at(gateway).send("SET b 1");
    pass(1);
    InlineClient third = at(gateway).send("SET c 1");

    assertEquals(List.of("+OK", "+OK"), List.of(second.reply(), third.reply()));
    assertEquals(4, sent(StoreRecord.class).size());
    assertTrue(
        packetsWith(LockAndFetch.class).containsAll(packetsWith(StoreRecord.class).subList(0, 2)));
  }

  @Test
  void lastRecordOfAnIdleGateway_isForgottenSoon_andNotDeliveredAgain() {
    startTapped().expect("SET k 1", "+OK");

    pass(25);

    assertEquals(2, sent(ForgetRecord.class).size());
    assertNoRecordIsLeft();
  }

  @Test
  void largeRecord_isForgottenAtOnce() {
    startTapped().expect("SETRANGE k 99999 x", ":100000");

    pass(3);

    assertEquals(2, sent(ForgetRecord.class).size());
  }

  @Test
  void gatewayThatStops_leavesNoRecordBehind() {
    startTapped().expect("SET k 1", "+OK");
    pass(3);
    assertEquals(List.of(), sent(ForgetRecord.class));
    assertNotNull(NodeProbe.leftovers(gateway.process().node()), "a stop would not wait");

    AtomicBoolean isStopped = new AtomicBoolean();
    gateway.process().node().stop(() -> isStopped.set(true));
    simulation.await("the stop", isStopped::get);
    gateway.kill();

    assertEquals(2, sent(ForgetRecord.class).size());
    assertNoRecordIsLeft();
  }

  @Test
  void witnessWhoseMergeIsHeldUp_stillConfirmsTheRecord() {
    InlineClient client = startTapped().expect("SET k 1", "+OK");
    int loops = simulation.setup.loops();
    int ofRecords = AboutAttempt.shardOf(sent(StoreRecord.class).get(0).attemptId(), loops);
    String key =
        IntStream.range(0, 100)
            .mapToObj(i -> "k" + i)
            .filter(name -> Share.shardOf(partitionOf(name), loops) != ofRecords)
            .findFirst()
            .orElseThrow();
    pass(100);
    traffic.clear();
    client.send("SET " + key + " 2");
    pass(2);
    int ofKey = Share.shardOf(partitionOf(key), loops);
    simulation.nodes.forEach(member -> member.process().loops().get(ofKey).pause());

    pass(5);

    assertEquals(List.of(), sent(AppliedAll.class));
    assertEquals(2, sent(Verdict.class).size());
    simulation.nodes.forEach(member -> member.process().loops().get(ofKey).resume());
    assertEquals("+OK", client.reply());
  }

  private int partitionOf(String key) {
    return NodeProbe.ownersOf(member(0).process().node(), new Key(key.getBytes(UTF_8))).partition();
  }

  private void assertNoRecordIsLeft() {
    pass(2);
    simulation.nodes.forEach(member -> assertNull(NodeProbe.leftovers(member.process().node())));
    pass(10_000);
    assertEquals(0, countAtMembers("transaction.recovered"));
  }

  private List<Long> packetsWith(Class<? extends Message> type) {
    return traffic.stream()
        .filter(sent -> type.isInstance(sent.message()))
        .map(Sent::packet)
        .distinct()
        .toList();
  }
}
