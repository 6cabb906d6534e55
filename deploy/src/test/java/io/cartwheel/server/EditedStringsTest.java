package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.client.RedisConnection;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A large string that is stored in blocks, on real engines and in backups. */
class EditedStringsTest extends BackupFixture {
  private final StringBuilder expected = new StringBuilder();

  EditedStringsTest() {
    new Random(1).ints(1 << 20, '!', '~').forEach(expected::appendCodePoint);
  }

  @ParameterizedTest
  @Tag("long")
  @Tag("storage")
  @ValueSource(strings = {"rocksdb", "bdb", "mvstore", "jdbc", "memory-log"})
  void everyEngine_keepsTheEditsAcrossRestarts(String engine) throws IOException {
    Map<String, String> settings =
        Map.of("storage.engine", engine, "resp.port", "" + OneNode.freePort());
    for (int start = 0; start < 3; start++) {
      try (OneNode node = new OneNode(temporary.resolve(engine), settings);
          OneNode.Connection client = node.connectWhenServing()) {
        if (start == 0) {
          client.ask("SET", "k", expected.toString());
        }
        assertTrue(client.line("GET k").endsWith(" " + expected), "after start " + start);
        client.line("SETRANGE k " + (4_094 << start) + " edit");
        client.line("APPEND k " + start);
        expected.replace(4_094 << start, (4_094 << start) + 4, "edit").append(start);
      }
    }
  }

  @Test
  @Tag("long")
  @Tag("backup")
  void backup_andAnIncrementalOne_restoreTheEdits() throws IOException {
    RedisConnection node = node();
    node.call("SET", "k", expected.toString());
    run(node, "SETRANGE k 5000 first", "EXPIRE k 100000");
    expected.replace(5_000, 5_005, "first");
    create(node);
    assertRestored();

    run(node, "SETRANGE k 900000 again", "APPEND k end");
    expected.replace(900_000, 900_005, "again").append("end");

    assertEquals(List.of(), problems(create(node).id()));
    assertRestored();
  }

  private void assertRestored() throws IOException {
    RedisConnection target = node();
    restore(target, Mode.EMPTY);
    assertTrue(ask(target, "GET k").contentEquals(expected));
    assertEquals("1", ask(target, "DBSIZE"));
    assertTrue(Long.parseLong(ask(target, "TTL k")) > 0);
  }
}
