package io.cartwheel.cluster.coordinate.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.cartwheel.cluster.kit.CoordinatorCluster;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.request.Failure;
import org.junit.jupiter.api.Test;

/** A read-modify-write that changes nothing has only read: it answers as a read would. */
class UnchangedTest {
  private final CoordinatorCluster cluster = new CoordinatorCluster(1, 3, 3, 2, 2);

  @Test
  void nodeByItself_doesNotAnswerFromItsOwnRowAlone() {
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.part(1, 2);
    cluster.part(1, 3);
    cluster.awaitReply(cluster.write(2, "k", Kind.READ_MODIFY_WRITE, "DEL"));
    assertInstanceOf(Failure.NoQuorum.class, cluster.await(cluster.get(1, "k")).failure());
    var late = cluster.await(cluster.write(1, "k", Kind.READ_MODIFY_WRITE, "SETNX w"));
    assertInstanceOf(Failure.NoQuorum.class, late.failure());
  }

  @Test
  void twoOfThree_areEnough() {
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.part(1, 2);
    assertEquals("0", cluster.awaitReply(cluster.write(1, "k", Kind.READ_MODIFY_WRITE, "SETNX w")));
  }

  @Test
  void slowDiskOfItsOwn_isWaitedFor() {
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.node(1).rows.syncMillis = 2_000;
    assertEquals("0", cluster.awaitReply(cluster.write(1, "k", Kind.READ_MODIFY_WRITE, "SETNX w")));
  }

  /** Its own disk is slow to say that nothing has changed, and by then something has. */
  @Test
  void deleteThatFindsTheValueOnlyElsewhere_isAnsweredWhenThatIsDeleted() {
    cluster.awaitReply(cluster.set(1, "k", "v"));
    cluster.settle();
    cluster.makeCurrent();
    cluster.disks.get(cluster.names.get(0)).clear();
    cluster.node(1).rows.syncMillis = 50;
    cluster.lost = sent -> sent.is(MergeMessages.Merge.class);
    var deleted = cluster.await(cluster.write(1, "k", Kind.PLAIN, "DEL"));
    assertInstanceOf(Failure.NoQuorum.class, deleted.failure());
  }
}
