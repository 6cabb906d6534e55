package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.DEBIAN;
import static io.cartwheel.conformance.migration.MigrationKit.WAIT_MILLIS;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An import destroys neither its copy nor what is the cluster's own. */
@Tag("long")
@Tag("migration")
@MigrationFixture.OneNode
class ImportSafeguardsTest extends SourceFixture {
  private static final String LIBRARY =
      "#!lua name=%1$s\nredis.register_function('%1$s', function() return %2$d end)";

  private static void restart(RealRedis source) throws IOException, InterruptedException {
    source.restart();
    Await.until("the source", WAIT_MILLIS, () -> answers(source));
  }

  private static boolean answers(RealRedis source) {
    try (RawClient client = new RawClient(source.port())) {
      return client.ask("PING").equals("+PONG");
    } catch (IOException e) {
      return false;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " MODE SCAN MATCH ?"})
  void sourceThatRestartsEmpty_stallsTheImport_untilTheOperatorResumes(String options)
      throws Exception {
    try (RealRedis source = source(DEBIAN, "--notify-keyspace-events", "EA")) {
      ask(source.port(), "MSET a 9 b 9 c 9");
      follow(source, options);
      try (RawClient client = new RawClient(cluster.node(0).port())) {
        assertTrue(client.ask("RING", "IMPORT", "RESUME").startsWith("-ERR no import waits"));
      }

      restart(source);
      ask(source.port(), "INCR a");
      control.await("the hold", line -> line.has("held"));
      ask(source.port(), "MSET d 1 e 1 f 1");
      control.await("the stall", line -> line.text("state").equals("stalled") && line.has("held"));
      assertEquals("*4 $1 9 $1 9 $1 9 $-1", here("MGET a b c d"));

      here("RING IMPORT RESUME");
      control.await("the new copy", line -> line.number("deleted") == 2);
      control.cutOver(0);
      assertEquals("*4 $1 1 $-1 $-1 $1 1", here("MGET a b c d"));
    }
  }

  @Test
  void sourceThatRestartsWithMostOfItsKeys_isFollowed() throws Exception {
    try (RealRedis source = source(DEBIAN)) {
      ask(source.port(), "MSET a 1 b 1", "SAVE", "SET c 1");
      follow(source, "");

      restart(source);

      control.await("the new copy", line -> line.number("deleted") == 1);
      control.cutOver(0);
      assertEquals(List.of(), control.differencesFrom(source));
    }
  }

  @Test
  void flushAndSnapshot_removeOnlyImportedLibraries() throws Exception {
    try (RealRedis source = source(DEBIAN);
        RawClient there = new RawClient(source.port());
        RawClient client = new RawClient(cluster.node(0).port())) {
      for (String name : List.of("own", "both")) {
        client.ask("FUNCTION", "LOAD", LIBRARY.formatted(name, 1));
      }
      for (String name : List.of("saved", "both", "adopted")) {
        there.ask("FUNCTION", "LOAD", LIBRARY.formatted(name, 1));
      }
      follow(source, "");
      client.ask("FUNCTION", "LOAD", "REPLACE", LIBRARY.formatted("adopted", 2));

      there.ask("FUNCTION", "LOAD", LIBRARY.formatted("streamed", 1));
      there.ask("FUNCTION", "FLUSH");
      there.ask("FUNCTION", "LOAD", LIBRARY.formatted("missed", 1));
      assertEquals(":1", there.ask("WAIT", "1", "50000"));
      assertEquals(List.of("own", "both", "adopted", "missed"), libraries());

      ask(
          source.port(),
          "MULTI",
          "CLIENT KILL TYPE replica",
          "DEBUG CHANGE-REPL-ID",
          "FUNCTION DELETE missed",
          "EXEC");
      control.cutOver(0);
      assertEquals(List.of("own", "both", "adopted"), libraries());
    } finally {
      here("FUNCTION FLUSH");
    }
  }

  private List<String> libraries() throws IOException {
    String all = here("FUNCTION LIST");
    return List.of("own", "both", "adopted", "saved", "streamed", "missed").stream()
        .filter(all::contains)
        .toList();
  }

  @Test
  void evictedKeys_thatTheSourceChanges_comeBackWhole() throws Exception {
    here("RING KEYSPACE SET cache: MAX-SIZE 64kb");
    try (RealRedis source = source(DEBIAN)) {
      ask(source.port(), "HSET cache:hash a 1 b 2", "SET cache:n 41");
      follow(source, "");
      int[] filled = {0};
      Await.until(
          "the eviction",
          WAIT_MILLIS,
          () -> {
            here("SET cache:filler" + filled[0]++ + " " + "x".repeat(3_000));
            // A look-up would count as a use.
            return here("KEYS cache:[hn]*").equals("*0");
          });
      here("RING KEYSPACE SET cache: MAX-SIZE 64mb");

      ask(
          source.port(),
          "HSET cache:hash c 3",
          "INCR cache:n",
          "RPUSH cache:new x",
          "EXPIRE cache:new 500");
      assertEquals(":1", ask(source.port(), "WAIT 1 50000"));
      assertTrue(here("HLEN cache:hash").matches(":[03]"));
      control.cutOver(0);

      assertEquals(":3", here("HLEN cache:hash"));
      assertEquals("$2 42", here("GET cache:n"));
      assertEquals(ask(source.port(), "PEXPIRETIME cache:new"), here("PEXPIRETIME cache:new"));
    } finally {
      here("RING KEYSPACE DEL cache:");
    }
  }
}
