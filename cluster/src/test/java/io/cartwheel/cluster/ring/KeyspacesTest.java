package io.cartwheel.cluster.ring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Keyspace.Conflicts;
import io.cartwheel.cluster.ring.Keyspace.Fsync;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyspacesTest {

  @Test
  void aKey_belongsToTheLongestPrefix() {
    Keyspaces keyspaces =
        new Keyspaces(List.of(keyspace("a", 1), keyspace("", 3), keyspace("ab", 5)));
    assertEquals("ab", keyspaces.of(new Key("abc".getBytes(UTF_8))).prefix());
    assertEquals("ab", keyspaces.of(new Key("ab".getBytes(UTF_8))).prefix());
    assertEquals("a", keyspaces.of(new Key("ac".getBytes(UTF_8))).prefix());
    assertEquals("", keyspaces.of(new Key("b".getBytes(UTF_8))).prefix());
    assertEquals("", keyspaces.of(new Key(new byte[0])).prefix());
    assertEquals(5, keyspaces.greatestN());
  }

  @Test
  void keyspacesThatCannotBe_areRefused() {
    assertThrows(IllegalArgumentException.class, () -> new Keyspaces(List.of(keyspace("a", 1))));
    assertThrows(
        IllegalArgumentException.class,
        () -> new Keyspaces(List.of(keyspace("", 1), keyspace("", 2))));
    assertThrows(IllegalArgumentException.class, () -> keyspace("", 0));
    assertThrows(
        IllegalArgumentException.class,
        () -> new Keyspace("", 3, 4, 2, Conflicts.SIBLINGS, 0, Fsync.NO));
    assertThrows(
        IllegalArgumentException.class,
        () -> new Keyspace("", 3, 2, 0, Conflicts.SIBLINGS, 0, Fsync.NO));
  }

  private static Keyspace keyspace(String prefix, int n) {
    return new Keyspace(prefix, n, 1, 1, Conflicts.SIBLINGS, 0, Fsync.EVERYSEC);
  }

  private static Keyspace keyspace(int database, String prefix, int n) {
    return new Keyspace(database, prefix, n, 1, 1, Conflicts.SIBLINGS, 0, Fsync.EVERYSEC);
  }

  @Test
  void keyspaceOfOneDatabase_winsThereOverTheSamePrefix_butNotOverALongerOne() {
    Keyspaces keyspaces =
        new Keyspaces(
            List.of(keyspace(1, "", 1), keyspace("", 3), keyspace("a", 3), keyspace(0, "a", 2)));

    assertEquals("db1.default", keyspaces.of(new Key(1, new byte[] {'b'})).name());
    assertEquals("default", keyspaces.of(new Key(0, new byte[] {'b'})).name());
    assertEquals("a", keyspaces.of(new Key(1, new byte[] {'a'})).name());
    assertEquals("db0.a", keyspaces.of(new Key(0, new byte[] {'a'})).name());
    assertEquals("a", keyspaces.inAllDatabases(new byte[] {'a'}).name());
    // "a" is like the default, but not like that of database 1.
    assertEquals(keyspaces.all(), keyspaces.clusterWide());
    assertThrows(IllegalArgumentException.class, () -> new Keyspaces(List.of(keyspace(1, "", 1))));
  }

  @Test
  void keyspaceThatOnlyMattersToItsNode_isNotForAllToKnow() {
    Keyspaces keyspaces =
        new Keyspaces(
            List.of(
                keyspace("", 3),
                keyspace("a", 3),
                keyspace("b", 5),
                keyspace("ba", 5),
                keyspace("bb", 3)));
    assertEquals(
        List.of("bb", "b", ""), keyspaces.clusterWide().stream().map(Keyspace::prefix).toList());
  }

  @Test
  void onlyEventualKeys_canBeACache() {
    Keyspace cache =
        new Keyspace("", 3, 2, 2, Keyspace.Conflicts.NEWEST, 0, Keyspace.Fsync.NO)
            .with(KeyspaceOptions.DEFAULTS.with(Map.of("max-size", "1gb")));

    assertNull(KeyspaceCheck.ofLevel(cache));
    assertTrue(
        KeyspaceCheck.ofLevel(cache.atLevel(Consistency.TRANSACTIONAL)).contains("max-size 0"));
  }
}
