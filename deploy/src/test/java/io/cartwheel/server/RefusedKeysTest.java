package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.backup.Counts;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreJob;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.RingPart;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a restore does about keys and definitions that its target does not take. */
@Tag("slow")
class RefusedKeysTest extends BackupFixture {
  private static final String LONG = "x".repeat(2_000);

  private RedisConnection smallNode() throws IOException {
    return connect(new OneNode(temporary.resolve("small"), Map.of("max-value-size", "1024")));
  }

  @Test
  void longValues_areFoundBeforeAnythingIsDestroyed_alsoByADryRun() throws IOException {
    RedisConnection source = node();
    run(source, "SET short v", "SET string " + LONG, "SET " + LONG + " v");
    run(source, "RPUSH list" + " short".repeat(1_000) + " " + LONG);
    create(source);
    RedisConnection target = smallNode();
    run(target, "MSET short live string live list live other live");

    for (Mode mode : List.of(Mode.REPLACE, Mode.OVERWRITE)) {
      notes.clear();
      assertFails("3 keys do not fit", () -> dryRun(target, mode));
      List<String> named = List.copyOf(notes);
      assertLinesMatch(
          List.of(
              "key 'list' of database 0 does not fit: it needs a max-value-size of 2000, .*",
              "key 'string' of database 0 does not fit: .*",
              "key 'x{100}'\\.\\.\\. of database 0 does not fit: .*"),
          named.stream().sorted().toList());
      notes.clear();
      assertFails("3 keys do not fit", () -> restore(target, mode));
      assertEquals(named, notes);
      assertEquals("[live, live, live, live]", ask(target, "MGET short string list other"));
    }

    assertEquals(new Counts(1, 0, 0, 3), restore(target, skippingUnfit(Mode.OVERWRITE)));
    assertEquals("[v, live, live, live]", ask(target, "MGET short string list other"));
    assertEquals(new Counts(1, 0, 0, 3), restore(target, skippingUnfit(Mode.REPLACE)));
    assertEquals("[short]", ask(target, "KEYS *"));

    run(target, "FLUSHALL");
    assertEquals(3, dryRun(target, Mode.EMPTY));
    assertEquals(new Counts(1, 0, 0, 3), restore(target, Mode.EMPTY));
    assertEquals(new Counts(0, 1, 0, 3), restore(target, Mode.MERGE));
    assertEquals("[short]", ask(target, "KEYS *"));
  }

  @Test
  void restoreThatSkipsUnfitKeys_resumesWithoutThatOption_alsoWhileItDeletes() throws IOException {
    RedisConnection source = node();
    run(source, "SET short v", "SET string " + LONG);
    create(source);
    RedisConnection target = smallNode();
    run(target, "SET other live");
    RestoreOptions resuming = restoreOptions(Mode.REPLACE, bytes(""), only(), Set.of(), true);
    assertFails("1 key does not fit", () -> restore(target, resuming));
    onDeleting = () -> INTERRUPT.accept(0);
    assertThrows(UncheckedIOException.class, () -> restore(target, skippingUnfit(Mode.REPLACE)));
    onDeleting = () -> {};

    assertEquals(new Counts(1, 0, 0, 1), restore(target, resuming));

    assertEquals("[short]", ask(target, "KEYS *"));
  }

  @Test
  void keyThatCannotBeDeleted_isNamed_andTheOthersAreReplaced() throws IOException {
    Path data = temporary.resolve("lowered");
    try (OneNode before =
            new OneNode(data, Map.of("storage.engine", "memory-log", "node.name", "a"));
        OneNode.Connection client = before.connectWhenServing()) {
      assertEquals("+OK", client.line("MSET a live b live c live " + LONG + " live"));
    }
    RedisConnection target =
        connect(
            new OneNode(
                data,
                Map.of(
                    "storage.engine", "memory-log", "node.name", "a", "max-value-size", "1024")));
    RedisConnection source = node();
    run(source, "SET a v");
    create(source);

    assertEquals(new Counts(1, 0, 0, 1), restore(target, Mode.REPLACE));

    assertEquals("[v, null, null]", ask(target, "MGET a b c"));
    assertTrue(notes.toString().contains("xxx'... of database 0 was not deleted"), notes::toString);
  }

  @Test
  void linearizableKeyspace_thatTheTargetCannotKeep_isFoundByADryRun() throws IOException {
    Map<String, String> strict =
        Map.of("storage.engine", "memory-log", "keyspaces.lock.consistency", "linearizable");
    create(connect(new OneNode(temporary.resolve("strict"), strict)));
    RedisConnection durable =
        connect(new OneNode(temporary.resolve("durable"), Map.of("storage.engine", "memory-log")));

    assertFails("outlasts a restart", () -> dryRun(node(), Mode.REPLACE));
    assertFails("at least 3 members; --skip keyspaces", () -> dryRun(durable, Mode.REPLACE));
  }

  @Test
  void fullDisk_isAnnouncedByADryRun_andStopsTheRestore() throws IOException {
    create(node());
    Map<String, String> full =
        Map.of("storage.engine", "memory-log", "node.min-free-disk", "1000000GB");
    RedisConnection target = connect(new OneNode(temporary.resolve("full"), full));
    while (!Replies.text(target.call("RING", "NODES")).contains("disk=low")) {
      Retries.sleep(20);
    }

    dryRun(target, Mode.REPLACE);

    assertTrue(notes.toString().contains("is nearly full"), notes::toString);
    assertFails("MISCONF", () -> restore(target, Mode.REPLACE));
  }

  @Test
  void keysAreReadForTheCheck_onlyIfTheManifestCannotShowThatTheyFit() throws IOException {
    RedisConnection source = node();
    RedisConnection target = smallNode();
    copyReleased("released-backup");
    dryRun(source, Mode.MERGE);
    assertTrue(stages.remove("checking"));

    run(source, "SET string " + LONG);
    create(source);
    dryRun(source, Mode.MERGE);
    assertFalse(stages.contains("checking"));
    assertEquals(1, dryRun(target, Mode.MERGE));
  }

  @Test
  void longValueThatHasExpired_holdsNothingUp() throws IOException {
    RedisConnection source = node();
    RedisConnection target = smallNode();
    // Each backup gets twice the time of the one that came too late.
    long keys = 0;
    for (long millis = 200; keys == 0; millis *= 2) {
      run(source, "SET string " + LONG + " PX " + millis);
      keys = create(source).facts().allKeys();
    }
    while (ask(source, "EXISTS string").equals("1")) {
      Retries.sleep(20);
    }

    assertEquals(new Counts(0, 0, 1), restore(target, Mode.REPLACE));
  }

  @Test
  void longLibraryAndMissingRight_areFoundBeforeAnythingIsDeleted() throws IOException {
    RedisConnection source = node();
    String library = "#!lua name=lib\nredis.register_function('f', function() return '%s' end)";
    source.call("FUNCTION", "LOAD", library.formatted(LONG));
    run(source, "SET key v", "ACL SETUSER partial on >pw ~* +@all -restorer|load");
    create(source);
    RedisConnection target = smallNode();
    target.call("FUNCTION", "LOAD", library.formatted("live"));

    assertFails("--skip functions", () -> dryRun(target, Mode.REPLACE));
    assertFails("--skip functions", () -> restore(target, Mode.REPLACE));
    assertEquals("live", ask(target, "FCALL f 0"));

    try (RedisConnection partial =
        RedisConnection.open(source.url().withUser("partial").withPassword("pw"))) {
      assertFails("NOPERM", () -> dryRun(partial, Mode.REPLACE));
      assertFails("NOPERM", () -> restore(partial, Mode.REPLACE));
    }
    assertEquals("v", ask(source, "GET key"));
  }

  @Test
  void errorOfOneKey_isNamedAndCounted_alsoAcrossAResume_andTheOthersAreRestored()
      throws IOException {
    RedisConnection source = node();
    fill(source, "RPUSH", "list", 6_000);
    for (int i = 0; i < 50; i++) {
      source.call("SET", "key" + i, i);
    }
    create(source);
    RedisConnection target = node();
    onRestoring =
        fraction -> {
          try {
            // A client takes the half-written key.
            if (ask(target, "TYPE list").contains("list")) {
              run(target, "DEL list", "SADD list member");
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          if (notes.toString().contains("was not restored") && hasCountedFailure(target)) {
            INTERRUPT.accept(fraction);
          }
        };
    assertThrows(UncheckedIOException.class, () -> restore(target, Mode.OVERWRITE));
    onRestoring = fraction -> {};

    Counts counts = restore(target, restoreOptions(Mode.EMPTY, bytes(""), only(), Set.of(), true));

    assertEquals(new Counts(50, 0, 0, 1), counts);
    assertEquals(
        List.of(
            "key 'list' of database 0 was not restored, or only in part: ERR the key was replaced while it was restored"),
        notes.stream().filter(note -> note.startsWith("key ")).toList());
    assertEquals("51", ask(target, "DBSIZE"));
    assertEquals("[member]", ask(target, "SMEMBERS list"));
  }

  private static boolean hasCountedFailure(RedisConnection target) {
    try {
      return Replies.text(target.call("RESTORER", "PROGRESS")).endsWith(" failed=1");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void errorOfAllKeys_stopsTheRestore_andItResumes() throws IOException {
    RedisConnection node = node();
    run(node, "MSET a 1 b 2 c 3 d 4");
    create(node);
    onRestoring =
        fraction -> {
          try {
            run(node, "ACL SETUSER default -restorer|load");
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };

    assertFails("--resume continues it", () -> restore(node, Mode.REPLACE));

    onRestoring = fraction -> {};
    run(node, "ACL SETUSER default +@all");
    assertEquals(
        new Counts(4, 0, 0),
        restore(node, restoreOptions(Mode.EMPTY, bytes(""), only(), Set.of(), true)));
  }

  private static RestoreOptions skippingUnfit(Mode mode) {
    return new RestoreOptions(
        mode, bytes(""), only(), Set.of(), false, RingPart.WHOLE, true, false);
  }

  private int dryRun(RedisConnection node, Mode mode) throws IOException {
    RestoreOptions options = restoreOptions(mode, bytes(""), only(), Set.of(), false);
    try (Repository repository = open(Store.Use.READ)) {
      return new RestoreJob(repository, node.url(), options, listener)
          .dryRun(repository.find(null))
          .unfit();
    }
  }
}
