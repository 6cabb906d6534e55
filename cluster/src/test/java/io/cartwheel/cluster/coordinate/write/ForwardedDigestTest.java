package io.cartwheel.cluster.coordinate.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.CoordinatorCluster;
import io.cartwheel.cluster.kit.CoordinatorCluster.Later;
import io.cartwheel.cluster.kit.CoordinatorCluster.Sent;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Forward;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.VersionVector;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * When a forwarder's digest replaces the read-check. In most tests another client holds a lock that
 * the first owner, n1, has not heard of, and SETNX must not grant it again.
 */
class ForwardedDigestTest {
  private static final String LOCK = "lock";

  private CoordinatorCluster cluster = inSync(3, 2, 2);

  private static CoordinatorCluster inSync(int size, int r, int w) {
    CoordinatorCluster cluster = new CoordinatorCluster(1, size, 3, r, w);
    cluster.makeCurrent();
    return cluster;
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void equalDigest_replacesTheReadCheck(int forwarder) {
    assertEquals("1", cluster.awaitReply(tryLock(forwarder)));
    assertEquals("0", cluster.awaitReply(tryLock(forwarder)));
    assertEquals(0, questions());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void digestThatDiffers_showsTheFirstOwnerWhatItHasMissed(int forwarder) {
    plantLock(2, 3);
    assertEquals("0", cluster.awaitReply(tryLock(forwarder)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void ownerThatIsNotInSync_doesNotCount(int node) {
    plantLock(2);
    cluster.node(node).freshness.current = false;
    assertEquals("0", cluster.awaitReply(tryLock(3)));
  }

  @Test
  void readQuorumOfThree_isStillAsked() {
    cluster = inSync(3, 3, 1);
    plantLock(2);
    assertEquals("0", cluster.awaitReply(tryLock(3)));
    assertEquals(List.of(Forward.NO_DIGEST), digests());
  }

  /** The two nodes can differ on the number of copies, while a keyspace changes. */
  @Test
  void digestOfANodeThatIsNoOwner_doesNotCount() {
    cluster = inSync(4, 2, 2);
    cluster.lost = sent -> sent.is(Forward.class);
    tryLock(3);
    cluster.time.advanceMillis(1);
    Sent forward = forwards().get(0);
    plantLock(2, 3);

    cluster.deliverNow(new Sent(cluster.names.get(3), forward.to(), forward.message()));
    cluster.time.advanceMillis(10);

    assertTrue(questions() > 0);
    assertEquals(List.of("other"), cluster.held(2, LOCK));
  }

  @Test
  void digestOfASlowForward_doesNotCount() {
    long slowMillis = cluster.settings.replicaTimeoutMillis();
    cluster.extraMillis = message -> message instanceof Forward ? slowMillis : 0;
    Later<Result<byte[]>> slow = tryLock(3);
    cluster.time.advanceMillis(1);
    plantLock(2, 3);
    assertEquals("0", cluster.awaitReply(slow));
  }

  @Test
  void digestOfOneWrite_doesNotCountForALaterOneOfItsGroup() {
    cluster.lost = sent -> sent.is(Forward.class);
    Later<Result<byte[]>> early = tryLock(3);
    cluster.time.advanceMillis(1);
    plantLock(2, 3);
    Later<Result<byte[]>> late = cluster.write(2, LOCK, Kind.READ_MODIFY_WRITE, "GETDEL");
    cluster.time.advanceMillis(1);

    forwards().forEach(cluster::deliverNow);

    assertEquals("0", cluster.awaitReply(early));
    assertEquals("other", cluster.awaitReply(late));
  }

  @Test
  void groupWhoseWritesAllBringTheDigest_asksNobody_andRunsADuplicateOnce() {
    cluster.lost = sent -> sent.is(Forward.class);
    List<Later<Result<byte[]>>> counts = List.of(cluster.incr(2, "n"), cluster.incr(3, "n"));
    cluster.time.advanceMillis(1);

    forwards().forEach(cluster::deliverNow);
    forwards().forEach(cluster::deliverNow);

    assertEquals(List.of("1", "2"), counts.stream().map(cluster::awaitReply).sorted().toList());
    assertEquals(0, questions());
    assertEquals(List.of("2"), cluster.read(1, "n"));
  }

  @Test
  void writeThatHasWaitedForItsTurn_asksAfresh() {
    cluster.extraMillis = message -> message instanceof ReadMessages.RowRead ? 10 : 0;
    cluster.write(1, LOCK, Kind.READ_MODIFY_WRITE, "GETDEL");
    Later<Result<byte[]>> queued = tryLock(3);
    cluster.time.advanceMillis(5);
    plantLock(2, 3);
    assertEquals("0", cluster.awaitReply(queued));
  }

  @Test
  void rowThatACrashCouldUndo_hasNoDigest() {
    Row row = lockRow();
    var forwarder = cluster.node(3);
    var request =
        WriteRequest.readModifyWrite(List.of(TestUpdates.key(LOCK)), TestUpdates.of("GETDEL"), 0);
    forwarder.loop.execute(() -> {
      forwarder.rows.replace(TestUpdates.key(LOCK), StoredRow.ABSENT, new StoredRow(row, null));
      forwarder.coordinator.write(request, result -> {});
    });
    cluster.settle();
    assertEquals(List.of(Forward.NO_DIGEST), digests());
  }

  @Test
  void writesThatCannotGain_haveNoDigest() {
    cluster = inSync(4, 2, 2);
    cluster.awaitReply(cluster.set(3, "{k}1", "blind"));
    cluster.awaitReply(cluster.incr(4, "from a node that is no owner"));
    cluster.awaitReply(
        cluster.write(
            3, List.of("{k}1", "{k}2"), Kind.READ_MODIFY_WRITE, "RENAME", VersionVector.EMPTY, 0));
    cluster.part(1, 2);
    cluster.part(1, 3);
    cluster.awaitReply(cluster.incr(3, "to a stand-in"));

    assertEquals(List.of(Forward.NO_DIGEST), digests().stream().distinct().toList());
  }

  private Later<Result<byte[]>> tryLock(int node) {
    return cluster.write(node, LOCK, Kind.READ_MODIFY_WRITE, "SETNX mine");
  }

  private void plantLock(int... nodes) {
    Row row = lockRow();
    for (int node : nodes) {
      cluster.node(node).rows.plant(TestUpdates.key(LOCK), row);
    }
  }

  private static Row lockRow() {
    CoordinatorCluster elsewhere = new CoordinatorCluster(2, 1, 1, 1, 1);
    elsewhere.awaitReply(elsewhere.set(1, LOCK, "other"));
    return elsewhere.row(1, LOCK).row();
  }

  private List<Sent> forwards() {
    return cluster.sent.stream().filter(sent -> sent.is(Forward.class)).toList();
  }

  private List<Long> digests() {
    return forwards().stream().map(sent -> ((Forward) sent.message()).digest()).toList();
  }

  private long questions() {
    return cluster.sentCount(
        sent -> sent.is(ReadMessages.CheckRow.class) || sent.is(ReadMessages.ReadRow.class));
  }
}
