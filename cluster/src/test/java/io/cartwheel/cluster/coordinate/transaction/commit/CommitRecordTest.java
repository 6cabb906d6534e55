package io.cartwheel.cluster.coordinate.transaction.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.TransactionMessages.Slice;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.version.Row;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CommitRecordTest {
  private static final List<NodeName> MEMBERS =
      Stream.of("a", "b", "c", "d", "e").map(NodeName::new).toList();

  @Test
  void share_keepsItsQuorum_whileItHasAllItsOwners() {
    assertEquals(new Quorum(4), quorumOfFourOfFive(5, 3));
  }

  @Test
  void share_stillToleratesAFailedOwner_afterNWasLowered() {
    assertEquals(new Quorum(2), quorumOfFourOfFive(3, 2));
  }

  /** What a share that was recorded for four of five owners needs under this n and majority. */
  private static Quorum quorumOfFourOfFive(int n, int majority) {
    Keyspace keyspace =
        new Keyspace(
            "", n, majority, majority, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.EVERYSEC);
    Keyspaces keyspaces = new Keyspaces(List.of(keyspace));
    FakeRing ring =
        new FakeRing(MEMBERS.get(0), FakeRing.table(1, MEMBERS.subList(0, n)), keyspaces);
    ring.members = MEMBERS;
    KeyedRow row = new KeyedRow(new Key(new byte[] {'k'}), Row.EMPTY);
    Slice slice = new Slice(5, null, List.of(row), List.of(), true);
    return new CommitRecord.Share(0, 4, List.of(slice)).quorum(keyspaces, ring.owners(0, 5));
  }
}
