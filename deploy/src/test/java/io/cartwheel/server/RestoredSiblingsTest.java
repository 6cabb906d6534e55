package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.backup.KeyPart;
import io.cartwheel.server.backup.Counts;
import io.cartwheel.server.backup.RestoreOptions.Kind;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Restores of keys with hidden siblings, or with more than clients can write.
 *
 * <p>Release 1.6.0 made {@code released-backup-after-partition} from five members. The default
 * keyspace is transactional, {@code cache:} shows the newest value, and {@code cart:} siblings. The
 * two sides of a partition wrote every key, first with the word "old" and then with "new". Each
 * gave {@code cart:many} 60 siblings. {@code types} is a set on one side, and a string on the
 * other.
 */
@Tag("slow")
class RestoredSiblingsTest extends BackupFixture {
  private static final String PARTITIONED = "released-backup-after-partition";

  @Test
  void releasedBackupAfterAPartition_restoresInEveryMode_andEachKeyReadsAsItDid()
      throws IOException {
    copyReleased(PARTITIONED);
    RedisConnection node = node();
    Set<String> many =
        Stream.of("old-", "new-")
            .flatMap(side -> IntStream.range(0, 60).mapToObj(i -> side + i))
            .collect(Collectors.toSet());

    for (Mode mode : Mode.values()) {
      if (mode == Mode.MERGE) {
        run(node, "FLUSHALL");
      }
      assertEquals(new Counts(9, 0, 0), restore(node, mode), mode.name());

      assertReadsAsAfterThePartition(node);
      assertEquals(many, siblings(node, "cart:many{1}"));
      assertEquals(2, siblings(node, "cart:visitors{1}").size());
    }
    run(node, "RING KEYSPACE SET cache: conflicts siblings");
    awaitKeyspaces(node);
    assertEquals(Set.of("old", "new"), siblings(node, "cache:page{1}"));
  }

  @Test
  void siblingsThatMoveToAHigherLevel_readAsIfTheLevelHadBeenRaised() throws IOException {
    copyReleased(PARTITIONED);
    RedisConnection node =
        connect(
            new OneNode(
                temporary.resolve("node"), Map.of("keyspaces.default.conflicts", "newest")));

    restore(node, restoreOptions(Mode.EMPTY, bytes(""), only(), Set.of(Kind.KEYSPACES), false));

    assertReadsAsAfterThePartition(node);
    assertEquals("new-59", ask(node, "GET cart:many{1}"));
    assertTrue(notes.contains("keys whose hidden siblings were left out: 6"), notes::toString);
  }

  @Test
  void hiddenSiblings_doNotAppearInAKeyspaceThatShowsSiblings() throws IOException {
    copyReleased(PARTITIONED);
    RedisConnection node = node();

    restore(node, restoreOptions(Mode.EMPTY, bytes(""), only(), Set.of(Kind.KEYSPACES), false));

    assertReadsAsAfterThePartition(node);
    assertEquals(120, siblings(node, "cart:many{1}").size());
  }

  private static void assertReadsAsAfterThePartition(RedisConnection node) throws IOException {
    assertEquals("[new, new, 10]", ask(node, "MGET session{1} cache:page{1} count{1}"));
    assertEquals("2", ask(node, "PFCOUNT visitors{1}"));
    assertEquals("2", ask(node, "PFCOUNT cart:visitors{1}"));
    assertEquals("[\"new\"]", ask(node, "JSON.GET document{1}"));
    assertEquals("[both, new, new, 1, old, 1]", ask(node, "HGETALL hash{1}"));
    assertEquals("[member]", ask(node, "SMEMBERS types{1}"));
  }

  @Test
  void siblingsThatARaisedLevelHides_restoreAsTheNewestValue() throws IOException {
    RedisConnection node = node();
    addSiblings(node, "cart");
    run(node, "RING KEYSPACE SET default conflicts newest");
    awaitKeyspaces(node);
    create(node);

    assertEquals(new Counts(1, 0, 0), restore(node, Mode.REPLACE));

    assertEquals("y", ask(node, "GET cart"));
  }

  @Test
  void equalSiblings_ofWhichOneWasComputed_stayTwo() throws IOException {
    RedisConnection node = node();
    String token = ask(node, "GET twins CONTEXT").replaceAll("[\\[\\]]", "");
    run(node, "APPEND twins v", "SET twins v CONTEXT " + token);
    assertTrue(ask(node, "GET twins").endsWith(", v, v]"));
    create(node);

    restore(node, Mode.REPLACE);

    assertEquals("[token, v, v]", ask(node, "GET twins").replaceFirst("\\[[^,]+", "[token"));
  }

  @Test
  void siblingsAsLongAsTwoSidesCanWrite_restore_butClientsStayLimited() throws IOException {
    RedisConnection node =
        connect(new OneNode(temporary.resolve("node"), Map.of("max-value-size", "1m")));
    for (int i = 0; i < 4; i++) {
      addMergedSibling(node, "long", Integer.toString(i).repeat(1_000_000));
    }
    Set<String> before = siblings(node, "long");
    create(node);

    assertEquals(new Counts(1, 0, 0), restore(node, Mode.REPLACE));

    assertEquals(4, before.size());
    assertTrue(before.equals(siblings(node, "long")));
    addMergedSibling(node, "long", "4".repeat(1_000_000));
    assertFails("concurrent values", () -> addMergedSibling(node, "long", "5".repeat(1_000_000)));
    assertFails("concurrent values", () -> addSiblingsBeside(node, "long"));
  }

  /** Writes with a token that has seen none of the present values. */
  private static void addSiblingsBeside(RedisConnection node, String key) throws IOException {
    run(node, "DEL " + key);
    String token = ask(node, "GET " + key + " CONTEXT").replaceAll("[\\[\\]]", "");
    for (int i = 0; i < 3; i++) {
      node.call("SET", key, Integer.toString(i).repeat(1_000_000), "CONTEXT", token);
    }
  }

  @Test
  void moreSiblingsThanTheLimit_restore_andHiddenOnesStayHidden() throws IOException {
    RedisConnection node = node();
    run(node, "RING KEYSPACE SET hidden consistency eventual conflicts newest");
    awaitKeyspaces(node);
    for (int i = 0; i < 101; i++) {
      addMergedSibling(node, "shown", "v" + i);
      addMergedSibling(node, "hidden", "v" + i);
    }
    create(node);

    assertEquals(new Counts(2, 0, 0), restore(node, Mode.REPLACE));
    assertEquals(101, siblings(node, "shown").size());
    assertEquals("v100", ask(node, "GET hidden"));
  }

  private static void addMergedSibling(RedisConnection node, String key, String value)
      throws IOException {
    KeyPart part =
        new KeyPart(Sibling.STRING, false, true, Sibling.NO_EXPIRY, bytes(value), List.of());
    node.call("RESTORER", "LOAD", key, "REPLACE", part.encode());
  }

  private static void awaitKeyspaces(RedisConnection node) throws IOException {
    while (!Replies.text(node.call("RING", "KEYSPACE", "STATUS"))
        .matches("(?s).*change=\\d+ step=done.*")) {
      Retries.sleep(10);
    }
  }
}
