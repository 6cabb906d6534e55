package io.cartwheel.cluster.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The formulas against counting, for every N, R and W that small clusters can have. */
class QuorumPolicyTest {
  private static final int MOST = 5;

  /** What to do with the numbers of one keyspace. */
  private interface Check {
    void of(Keyspace keyspace, int owners);
  }

  private static void forAll(Check check) {
    for (int n = 1; n <= MOST; n++) {
      for (int r = 1; r <= n; r++) {
        for (int w = 1; w <= n; w++) {
          for (int owners = 1; owners <= MOST; owners++) {
            check.of(
                new Keyspace("", n, r, w, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.NO),
                owners);
          }
        }
      }
    }
  }

  /** Counts this many owners of a keyspace, or as many as there are. */
  private static int counted(int wanted, Keyspace keyspace, int owners) {
    return (int) IntStream.range(0, owners).limit(keyspace.n()).limit(wanted).count();
  }

  @Test
  void aSmallCluster_needsNoMoreReplicasThanItHas() {
    forAll((keyspace, owners) -> {
      QuorumPolicy quorums = keyspace.quorums(owners);
      assertEquals(counted(MOST, keyspace, owners), quorums.n());
      assertEquals(counted(keyspace.r(), keyspace, owners), quorums.r());
      assertEquals(counted(keyspace.w(), keyspace, owners), quorums.w());
    });
  }

  @Test
  void aRequest_getsWhatItAsksForOrElseWhatTheKeyspaceSays() {
    forAll((keyspace, owners) -> {
      QuorumPolicy quorums = keyspace.quorums(owners);
      assertEquals(quorums.r(), quorums.read(0).size());
      assertEquals(quorums.w(), quorums.write(0).size());
      for (int asked = 1; asked <= MOST; asked++) {
        assertEquals(counted(asked, keyspace, owners), quorums.read(asked).size());
        assertEquals(counted(asked, keyspace, owners), quorums.write(asked).size());
      }
    });
  }

  @Test
  void overlap_isTheFewestReplicasThatMeetEveryWriteQuorum() {
    forAll((keyspace, owners) -> {
      QuorumPolicy quorums = keyspace.quorums(owners);
      int fewest = 1;
      while (!meetAll(fewest, quorums.w(), quorums.n())) {
        fewest++;
      }
      assertEquals(fewest, quorums.overlap().size(), quorums.toString());
      assertEquals(Math.max(fewest, quorums.r()), quorums.strictRead().size(), quorums.toString());
    });
  }

  @Test
  void aRecordFromBeforeALowerN_stillToleratesAFailedOwner() {
    QuorumPolicy lowered = new QuorumPolicy(3, 2, 2, 2, 0, false);

    assertEquals(new Quorum(4), lowered.recordedUnderHigherN(4, 5, 5));
    assertEquals(new Quorum(3), lowered.recordedUnderHigherN(4, 5, 4));
    assertEquals(new Quorum(2), lowered.recordedUnderHigherN(4, 5, 3));
  }

  @Test
  void aRecordFromBeforeALowerN_missesNoMoreOwnersThanItOrANewWriteMay() {
    forAll((keyspace, owners) -> {
      QuorumPolicy now = keyspace.quorums(owners);
      for (int former = owners; former <= MOST; former++) {
        for (int w = 1; w <= former; w++) {
          int size = now.recordedUnderHigherN(w, former, owners).size();
          int missed = owners - size;
          assertTrue(size >= 1 && size <= w && missed >= 0);
          assertTrue(size == w || (missed <= former - w && now.n() - missed >= now.w()));
        }
      }
    });
  }

  /** Whether any {@code some} of n replicas have one in common with any {@code others} of them. */
  private static boolean meetAll(int some, int others, int n) {
    for (int a = 0; a < 1 << n; a++) {
      for (int b = 0; b < 1 << n; b++) {
        if (Integer.bitCount(a) == some && Integer.bitCount(b) == others && (a & b) == 0) {
          return false;
        }
      }
    }
    return true;
  }
}
