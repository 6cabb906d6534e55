package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.backup.KeyPart;
import io.cartwheel.server.backup.Counts;
import io.cartwheel.server.backup.Manifest;
import io.cartwheel.server.backup.Pruner;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ServerUrl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups and restores between nodes in this process. */
@Tag("slow")
class BackupTest extends BackupFixture {
  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('seven', function() return 7 end)";

  @Test
  void restore_bringsBackEveryTypeWithSiblingsExpiriesAndDefinitions() throws IOException {
    RedisConnection source = node();
    run(source, "RING KEYSPACE SET tmp: default-ttl 1h", "SET plain v", "SET gone v", "DEL gone");
    run(source, "SET expiring v PXAT 9000000000000", "INCRBY counter 41", "SADD set a b");
    run(source, "HSET hash a 1 b 2 c 3", "HDEL hash c", "HPEXPIREAT hash 9000000000000 FIELDS 1 a");
    run(
        source,
        "ZADD zset 1.5 a -2 b",
        "RPUSH list a b c",
        "LPOP list",
        "EXPIREAT list 9000000000");
    run(source, "SADD reborn old", "DEL reborn", "SADD reborn new", "PERSIST plain");
    run(source, "XADD stream 1-1 f v", "XADD stream 2-1 f w", "XGROUP CREATE stream g 0");
    run(source, "XREADGROUP GROUP g c COUNT 1 STREAMS stream >", "XDEL stream 2-1");
    run(source, "SADD tmp:set a", "PERSIST tmp:set", "SET tmp:string v", "PERSIST tmp:string");
    addSiblings(source, "cart");
    run(source, "SELECT 3", "SET plain three", "SELECT 0");
    run(source, "ACL SETUSER ann on >pw ~app:* +get (+set ~other:*)");
    source.call("FUNCTION", "LOAD", LIBRARY);
    String sha = Replies.text(source.call("SCRIPT", "LOAD", "return 8"));
    RedisConnection target = node();

    Manifest backup = create(source);
    Counts counts = restore(target, Mode.EMPTY);

    assertEquals(Map.of(0, 12L, 3, 1L), backup.facts().keys());
    assertEquals(new Counts(13, 0, 0), counts);
    assertEquals(Set.of("x", "y"), siblings(target, "cart"));
    for (String query :
        List.of(
            "DBSIZE",
            "MGET plain gone expiring counter tmp:string",
            "PEXPIRETIME expiring",
            "HGETALL hash",
            "HPEXPIRETIME hash FIELDS 2 a b",
            "OBJECT ENCODING hash",
            "SMEMBERS set",
            "SMEMBERS reborn",
            "ZRANGE zset 0 -1 WITHSCORES",
            "LRANGE list 0 -1",
            "PEXPIRETIME list",
            "XINFO STREAM stream FULL",
            "TTL tmp:set",
            "TTL tmp:string",
            "ACL LIST",
            "RING KEYSPACE LIST",
            "FCALL seven 0",
            "EVALSHA " + sha + " 0",
            "INCR counter",
            "RPUSH list d",
            "LINDEX list -1",
            "XADD stream 2-1 f w",
            "SELECT 3",
            "GET plain")) {
      assertEquals(ask(source, query), ask(target, query), query);
    }
  }

  @Test
  void restore_bringsBackConcurrentJsonDocuments() throws IOException {
    RedisConnection source = node();
    run(source, "JSON.SET doc $ [1]");
    // A further part of a key is written as a concurrent value.
    source.call(
        "RESTORER",
        "LOAD",
        "doc",
        "REPLACE",
        new KeyPart(Sibling.JSON, false, true, Sibling.NO_EXPIRY, bytes("[2]"), List.of())
            .encode());
    RedisConnection target = node();

    create(source);
    restore(target, Mode.EMPTY);

    assertEquals("[2]", ask(target, "JSON.GET doc"));
    String all = ask(target, "JSON.GET doc CONTEXT");
    assertTrue(all.endsWith(", [2], [1]]"), all);
    run(target, "MULTI", "JSON.GET doc CONTEXT", "SADD other a");
    assertEquals("[" + all + ", 1]", ask(target, "EXEC"));
  }

  @Test
  void verify_findsAnyFlippedByteAndAnyMissingFile() throws IOException {
    RedisConnection source = node();
    run(source, "SET a 1", "HSET b f v");
    String id = create(source).id();
    List<Path> files = files().stream().filter(file -> !file.endsWith("LOCK")).toList();

    assertEquals(4, files.size());
    assertEquals(List.of(), problems(id));
    for (Path file : files) {
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
      byte[] intact = Files.readAllBytes(file);
      for (int at : List.of(0, intact.length / 2, intact.length - 1)) {
        byte[] flipped = intact.clone();
        flipped[at] ^= 1;
        Files.write(file, flipped);
        assertEquals(List.of(file + " is damaged: its checksum is wrong"), problems(id));
      }
      Files.delete(file);
      assertEquals(List.of(file + " is missing"), problems(id));
      assertFails("nothing was restored", () -> restore(source, Mode.REPLACE));
      Files.write(file, intact);
    }
    assertEquals("2", ask(source, "DBSIZE"));
  }

  @Test
  @Tag("long")
  @Tag("backup")
  void targetWithData_isRefusedMergedOrReplaced() throws IOException {
    RedisConnection node = node();
    run(
        node,
        "MSET a:1 old a:2 old b:1 old",
        "INCRBY a:n 5",
        "SELECT 1",
        "SET a:1 old",
        "SELECT 0");
    addSiblings(node, "a:cart");
    fill(node, "RPUSH", "a:list", 2_000);
    create(node);
    run(node, "DEL a:1 a:cart", "MSET a:2 new a:3 new b:1 new", "INCR a:n", "LTRIM a:list 0 0");

    assertFails("the target has data", () -> restore(node, Mode.EMPTY));

    assertEquals(new Counts(2, 5, 0), restore(node, Mode.MERGE));
    assertEquals("[old, new, new, new, 6]", ask(node, "MGET a:1 a:2 a:3 b:1 a:n"));
    assertEquals("1", ask(node, "LLEN a:list"));
    assertEquals(Set.of("x", "y"), siblings(node, "a:cart"));

    run(node, "SELECT 1", "SET a:1 new", "SELECT 0");
    restore(node, restoreOptions(Mode.REPLACE, bytes("a:"), only(0), Set.of(), false));
    assertEquals("[old, old, null, new, 5]", ask(node, "MGET a:1 a:2 a:3 b:1 a:n"));
    assertEquals("2000", ask(node, "LLEN a:list"));
    run(node, "SELECT 1");
    assertEquals("new", ask(node, "GET a:1"));
  }

  @Test
  @Tag("long")
  @Tag("backup")
  void restore_setsAndLiftsLimitsAsTheBackupHasThem() throws IOException {
    RedisConnection node = node();
    run(node, "RING KEYSPACE SET c: max-size 1mb", "RING KEYSPACE SET c:jobs: max-size 0");
    String before = ask(node, "RING KEYSPACE LIST");
    create(node);
    run(node, "RING KEYSPACE SET c: max-size 0", "RING KEYSPACE SET c:jobs: max-size 2mb");

    restore(node, Mode.REPLACE);

    assertTrue(before.contains("max-size=1048576"), before);
    assertEquals(before, ask(node, "RING KEYSPACE LIST"));
  }

  /** The tombstones of FLUSHALL cover the versions that the keys had at the backup. */
  @Test
  @Tag("long")
  @Tag("backup")
  void restoreAfterFlushall_supersedesTheTombstones() throws IOException {
    RedisConnection node = node();
    run(node, "RING KEYSPACE SET default conflicts newest");
    run(node, "SET string v", "INCRBY counter 5", "HSET hash f v");
    create(node);
    run(node, "INCR counter", "HSET hash g w", "FLUSHALL");

    restore(node, Mode.EMPTY);

    assertEquals("[v, 5]", ask(node, "MGET string counter"));
    assertEquals("[f, v]", ask(node, "HGETALL hash"));
  }

  @Test
  @Tag("long")
  @Tag("backup")
  void interruptedRestore_resumes_alsoWithinALargeKeyOfAMerge() throws IOException {
    RedisConnection source = node();
    fill(source, "RPUSH", "list", 5_000);
    source.call("SET", "large", new byte[16 << 20]);
    for (int i = 0; i < 4; i++) {
      source.call("SET", "key" + i, i);
    }
    create(source);

    for (Mode mode : Mode.values()) {
      RedisConnection target = node();
      int interruptions = 0;
      boolean wasWithinList = false;
      onRestoring = INTERRUPT;
      RestoreOptions resuming = restoreOptions(mode, bytes(""), only(), Set.of(), true);
      Counts counts = null;
      while (counts == null) {
        try {
          counts = restore(target, resuming);
        } catch (UncheckedIOException interrupted) {
          interruptions++;
          long length = Replies.number(target.call("LLEN", "list"));
          wasWithinList |= length > 0 && length < 5_000;
          assertFails("--resume continues", () -> restore(target, Mode.EMPTY));
        }
      }

      assertTrue(wasWithinList && interruptions > 4, interruptions + " interruptions");
      assertEquals(new Counts(6, 0, 0), counts);
      assertEquals(ask(source, "LRANGE list 0 -1"), ask(target, "LRANGE list 0 -1"));
      assertEquals(Integer.toString(16 << 20), ask(target, "STRLEN large"));
    }
  }

  @Test
  @Tag("long")
  @Tag("backup")
  void laterBackups_storeOnlyWhatChanged_andPruneKeepsWhatTheyShare() throws IOException {
    RedisConnection node = node();
    fill(node, "SADD", "set", 15_000);
    for (int i = 0; i < 200; i++) {
      node.call("SET", "key" + i, i);
    }
    Manifest first = create(node);
    assertEquals(0, create(node).facts().addedBytes());
    run(node, "SET key7 changed");
    Manifest third = create(node);
    assertTrue(third.facts().addedBytes() < first.bytes() / 50, third.toString());
    run(node, "SADD set member");
    Manifest fourth = create(node);
    assertTrue(fourth.facts().addedBytes() < first.bytes() / 50, fourth.toString());
    run(node, "DEL set");
    Manifest last = create(node);

    try (Repository repository = open(Store.Use.PRUNE)) {
      assertFails("is in use", () -> create(node));
      Pruner.Outcome pruned = Pruner.prune(repository, KEEP_ONE, listener);
      assertEquals(List.of(last.id()), repository.ids());
      assertEquals(4, pruned.deleted().size());
      assertTrue(pruned.freedBytes() > 0);
    }
    assertEquals(List.of(), problems(last.id()));
    assertEquals(
        last.bytes() + Files.size(last.file()), storedBytes(), "only its chunks and manifest");
  }

  @Test
  @Tag("long")
  @Tag("backup")
  void interruptedBackup_isNeverTakenForAWholeOne() throws IOException {
    RedisConnection node = node();
    run(node, "MSET a 1 b 2 c 3 d 4");
    onCopying = INTERRUPT;
    assertThrows(UncheckedIOException.class, () -> create(node));

    try (Repository repository = open(Store.Use.READ)) {
      assertEquals(List.of(), repository.ids());
      assertFails("has no finished backup", () -> repository.find(null));
      assertFails("was not finished", () -> repository.find(repository.unfinishedIds().get(0)));
    }

    onCopying = fraction -> {};
    assertEquals(4, create(node).facts().allKeys());
  }

  @Test
  @Tag("long")
  @Tag("backup")
  void prune_deletesNothingIfABackupThatWouldStayIsDamaged() throws IOException {
    RedisConnection node = node();
    create(node);
    Files.delete(create(node).file());

    try (Repository repository = open(Store.Use.PRUNE)) {
      assertFails("nothing was deleted", () -> Pruner.prune(repository, KEEP_ONE, listener));
      assertEquals(2, repository.ids().size());
    }
  }

  @Test
  @Tag("long")
  @Tag("backup")
  void restore_neverRemovesTheDefaultUsersPassword() throws IOException {
    RedisConnection source = node();
    run(source, "ACL SETUSER default -keys");
    create(source);
    RedisConnection target = node();
    run(target, "ACL SETUSER default >secret");
    ServerUrl url = target.url().withPassword("secret");

    try (RedisConnection signedIn = RedisConnection.open(url)) {
      restore(signedIn, Mode.REPLACE);
      assertFalse(ask(signedIn, "ACL LIST").contains("nopass"));
    }
    assertTrue(
        notes.stream().anyMatch(note -> note.startsWith("the default user stays")),
        notes.toString());
  }

  @Test
  @Tag("long")
  @Tag("backup")
  void backup_needsTheRightsThatTheManualNames() throws IOException {
    RedisConnection node = node();
    run(node, "SET a 1", "ACL SETUSER b on >pw +snapshot +ring|nodes +info +ping");

    try (RedisConnection user = RedisConnection.open(node.url().withUser("b").withPassword("pw"))) {
      assertFails("NOPERM", () -> create(user));
      run(node, "ACL SETUSER b %R~*");
      assertEquals(1, create(user).facts().allKeys());
    }
  }

  @Test
  @Tag("long")
  @Tag("backup")
  void backupOfALaterRelease_isNotCalledDamaged() throws Exception {
    Manifest backup = create(node());
    String text = "cartwheel-backup 99\n";
    byte[] checksum = MessageDigest.getInstance("SHA-256").digest(bytes(text));
    Files.writeString(backup.file(), text + "sha256 " + HexFormat.of().formatHex(checksum) + "\n");

    assertFails("use the release that wrote it", () -> problems(backup.id()));
  }
}
