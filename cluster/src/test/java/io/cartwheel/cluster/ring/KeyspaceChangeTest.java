package io.cartwheel.cluster.ring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.ring.KeyspaceChange.Step;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyspaceChangeTest {
  private static final int MOST = 4;

  private static Keyspace keyspace(int database, String prefix, int n, int r, int w) {
    return new Keyspace(
        database, prefix, n, r, w, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.EVERYSEC);
  }

  private static List<Keyspace> allQuorums() {
    List<Keyspace> all = new ArrayList<>();
    for (int n = 1; n <= MOST; n++) {
      for (int r = 1; r <= n; r++) {
        for (int w = 1; w <= n; w++) {
          all.add(keyspace(Database.ALL, "", n, r, w));
        }
      }
    }
    return all;
  }

  private static KeyspaceChange change(Keyspaces from, Keyspaces to) {
    return KeyspaceChange.initial(from).replacedBy(to, false, from, DataFormat.SUPPORTED.newest());
  }

  private static KeyspaceChange change(Keyspace from, Keyspace to) {
    return change(new Keyspaces(List.of(from)), new Keyspaces(List.of(to)));
  }

  private static List<Step> steps(KeyspaceChange change) {
    List<Step> steps = new ArrayList<>();
    for (KeyspaceChange at = change; at.isUnderWay(); at = at.next()) {
      steps.add(at.step());
    }
    return steps;
  }

  /** Over all sets of so many owners, the fewest that are among the first n. */
  private static int fewestAmongFirst(int n, int size, int owners) {
    int fewest = Integer.MAX_VALUE;
    for (int set = 0; set < 1 << owners; set++) {
      if (Integer.bitCount(set) == size) {
        fewest = Math.min(fewest, Integer.bitCount(set & ((1 << n) - 1)));
      }
    }
    return fewest;
  }

  @Test
  void jointQuorums_containThoseOfBothSides_andAreNoLargerThanThat() {
    for (Keyspace from : allQuorums()) {
      for (Keyspace to : allQuorums()) {
        for (int owners = 1; owners <= MOST; owners++) {
          QuorumPolicy joint = from.joint(to).quorums(owners);
          int spareReads = Integer.MAX_VALUE;
          int spareWrites = Integer.MAX_VALUE;
          for (QuorumPolicy side : List.of(from.quorums(owners), to.quorums(owners))) {
            int n = side.n();
            spareReads = Math.min(spareReads, fewestAmongFirst(n, joint.r(), joint.n()) - side.r());
            spareWrites =
                Math.min(spareWrites, fewestAmongFirst(n, joint.w(), joint.n()) - side.w());
            assertTrue(fewestAmongFirst(n, joint.overlap().size(), joint.n()) + side.w() > n);
            assertTrue(fewestAmongFirst(n, joint.read(1).size(), joint.n()) >= 1);
          }
          assertEquals(List.of(0, 0), List.of(spareReads, spareWrites), from + " to " + to);
        }
      }
    }
  }

  @Test
  void copy_isSkippedOnlyIfEveryOldWriteIsOnEnoughNewOwners() {
    for (Keyspace from : allQuorums()) {
      for (Keyspace to : allQuorums()) {
        if (!steps(change(from, to)).contains(Step.COPY)) {
          assertTrue(to.n() <= from.n(), from + " to " + to);
          assertTrue(fewestAmongFirst(to.n(), from.w(), from.n()) >= to.w(), from + " to " + to);
        }
      }
    }
    assertFalse(
        steps(change(keyspace(Database.ALL, "", 3, 1, 3), keyspace(Database.ALL, "", 3, 2, 2)))
            .contains(Step.COPY));
  }

  @Test
  void changeThatLeavesTheQuorums_appliesAtOnce() {
    Keyspace from = keyspace(Database.ALL, "", 3, 2, 2);
    Keyspace to = new Keyspace("", 3, 2, 2, Keyspace.Conflicts.NEWEST, 5, Keyspace.Fsync.ALWAYS);

    assertEquals(List.of(Step.RELEASE), steps(change(from, to)));
  }

  @Test
  void prefixOfOneSide_cutsADatabasesKeyspaceOfTheOther() {
    Keyspace all = keyspace(Database.ALL, "", 1, 1, 1);
    Keyspaces from = new Keyspaces(List.of(all, keyspace(1, "a", 3, 1, 3)));
    Keyspaces to = new Keyspaces(List.of(all, keyspace(Database.ALL, "ab", 2, 2, 1)));

    Keyspaces joint = change(from, to).next().inEffect(from);

    for (int database : List.of(0, 1, 2, Database.SYSTEM)) {
      for (String name : List.of("", "a", "ab", "abc", "b")) {
        Key key = new Key(database, name.getBytes(UTF_8));
        assertEquals(
            from.of(key).joint(to.of(key)).quorums(MOST),
            joint.of(key).quorums(MOST),
            database + " " + name);
      }
    }
  }

  @Test
  void merge_givesTheSameInAnyOrder() {
    Keyspace first = keyspace(Database.ALL, "", 3, 2, 2);
    KeyspaceChange one = change(first, keyspace(Database.ALL, "", 3, 1, 3));
    KeyspaceChange other = change(first, keyspace(Database.ALL, "", 2, 1, 2));
    List<KeyspaceChange> all =
        List.of(
            one,
            one.next(),
            one.forced(),
            other,
            one.replacedBy(one.from(), false, one.from(), DataFormat.SUPPORTED.newest()));

    for (KeyspaceChange a : all) {
      for (KeyspaceChange b : all) {
        assertEquals(a.merge(b), b.merge(a));
        all.forEach(c -> assertEquals(a.merge(b).merge(c), a.merge(b.merge(c))));
      }
    }
    assertEquals(one.next().forced(), one.forced().merge(one.next()));
  }
}
