package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.backup.Counts;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.client.RedisConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@Tag("backup")
class RestoreBesideFlushTest extends BackupFixture {
  private RedisConnection node;

  @BeforeEach
  void backUp() throws IOException {
    node =
        connect(
            new OneNode(temporary.resolve("node"), Map.of("keyspaces.\"jobs:\".flush", "keep")));
    run(node, "MSET a 1 b 2 jobs:1 3");
    create(node);
  }

  private void whileRestoring(String... commands) {
    onRestoring = fraction -> assertDoesNotThrow(() -> run(node, commands));
  }

  @Test
  void runningFlush_keepsTheRestoreFromStarting_untilItIsStopped() throws Exception {
    run(node, "RING KEYSPACE SET slow CONSISTENCY transactional", "SET slow 1");
    await("RING KEYSPACE STATUS", "step=done partitions-left=0 waiting-for=");
    try (RedisConnection flusher = RedisConnection.open(node.url())) {
      // A backup's pause holds the deletion of a transactional key.
      run(node, "SNAPSHOT HOLD pause 10000");
      flusher.send("FLUSHDB");
      flusher.flush();
      await("RING FLUSH STATUS", "running=0:1");

      assertFails(
          "nothing was restored, because a running FLUSHDB of database 0",
          () -> restore(node, Mode.MERGE));

      run(node, "SNAPSHOT CLOSE pause", "RING FLUSH STOP");
      restore(node, Mode.MERGE);
      assertEquals("[1, 2]", ask(node, "MGET a b"));
    }
  }

  private void await(String command, String text) throws IOException, InterruptedException {
    while (!ask(node, command).contains(text)) {
      Thread.sleep(10);
    }
  }

  @Test
  void flushMeanwhile_failsTheFinishedRestore_onlyIfItCanDeleteItsKeys() throws IOException {
    whileRestoring("FLUSHALL");
    assertFails(
        "has written its 3 keys, but a FLUSHALL at node", () -> restore(node, Mode.REPLACE));
    assertEquals("", ask(node, "RESTORER PROGRESS"));

    run(node, "SET jobs:2 4");
    restore(node, restoreOptions(Mode.REPLACE, bytes("jobs:"), only(), Set.of(), false));
    assertEquals("[jobs:1]", ask(node, "KEYS *"), "--replace deletes kept keys, a flush does not");

    whileRestoring("SELECT 1", "FLUSHDB");
    assertEquals(new Counts(3, 0, 0), restore(node, Mode.REPLACE));
    assertFalse(notes.toString().contains("unknown"), notes::toString);
  }

  @Test
  void resume_afterAFlush_startsOver_andTheSettingIsRestored() throws IOException {
    run(node, "RING KEYSPACE DEL jobs:");
    onRestoring = INTERRUPT;
    assertThrows(UncheckedIOException.class, () -> restore(node, Mode.REPLACE));
    whileRestoring();
    run(node, "FLUSHALL", "SET other 1");

    restore(node, restoreOptions(Mode.EMPTY, bytes(""), only(), Set.of(), true));

    assertEquals("[1, 2, 3]", ask(node, "MGET a b jobs:1"));
    assertTrue(ask(node, "RING POLICY jobs:1").contains(" flush=keep "));
  }
}
