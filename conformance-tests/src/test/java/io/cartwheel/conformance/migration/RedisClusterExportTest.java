package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.WAIT_MILLIS;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RealRedis;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A Redis Cluster as the target of an export. */
@Tag("long")
@Tag("migration")
@MigrationFixture.OneNode
class RedisClusterExportTest extends MigrationFixture {
  @Test
  void export_goesOnThroughAReshardingAndTheFailoverOfTheNamedMaster() throws Exception {
    String[] options = {"--cluster-node-timeout", "3000", "--repl-diskless-sync-delay", "0"};
    try (RedisCluster target = new RedisCluster(4, directory, options).assignSlots(true)) {
      RealRedis replica = target.server(3);
      ask(replica.port(), "CLUSTER REPLICATE " + target.idOf(0));
      for (String name : List.of("{b}large", "{c}large", "odd{}name", "}{")) {
        LargeKey.LIST.fill(cluster.node(0).port(), name);
      }
      for (int i = 0; i < 3; i++) {
        ask(target.server(i).port(), "SET " + RedisCluster.TAGS.get(i) + "extra 1");
      }
      loadLibrary("early");

      try (WayBack export = new WayBack(cluster.node(0), target.server(0), directory)) {
        export.awaitFollowing();
        int from = target.server(1).port();
        int to = target.server(2).port();
        ask(to, "CLUSTER SETSLOT 7365 IMPORTING " + target.idOf(1));
        ask(from, "CLUSTER SETSLOT 7365 MIGRATING " + target.idOf(2));
        here("RPUSH {c}large moving", "SET {c}new 1");
        export.awaitOutput("moving slots");
        ask(from, "MIGRATE 127.0.0.1 " + to + " {c}large 0 60000");
        for (int master : List.of(to, from)) {
          ask(master, "CLUSTER SETSLOT 7365 NODE " + target.idOf(2));
        }
        export.awaitFollowing();
        assertEquals("$6 moving", ask(to, "LINDEX {c}large -1"));

        Await.quietly(
            "the replica's link",
            WAIT_MILLIS,
            () -> ask(replica.port(), "ROLE").contains("connected"));
        target.server(0).close();
        here("RPUSH {b}large later", "DEL {c}new");
        Await.quietly(
            "the failover", WAIT_MILLIS, () -> ask(replica.port(), "ROLE").contains("master"));
        export.awaitFollowing();
        loadLibrary("late");
        export.finish(cluster.node(0), replica);
      }
      for (int i = 1; i < 4; i++) {
        assertEquals(":1", ask(target.server(i).port(), "FCALL early 0", "FCALL late 0"));
      }
    }
  }

  private static void loadLibrary(String name) {
    String code =
        "#!lua name=%s\nredis.register_function('%s', function() return 1 end)"
            .formatted(name, name);
    assertTrue(cluster.node(0).ask("FUNCTION", "LOAD", code).endsWith(name));
  }

  @Test
  void keyOutsideDatabaseZero_isRefusedBeforeAnyWrite() throws Exception {
    try (RedisCluster target = new RedisCluster(3, directory).assignSlots(true)) {
      RealRedis first = target.server(0);
      here("SET {b}zero 1", "SELECT 3", "SET three 1");

      String refusal = cartwheel("export " + url(first)).expect(1).err();

      assertTrue(refusal.contains("database 3 has keys"), refusal);
      assertEquals(":0", ask(first.port(), "DBSIZE"));
      cartwheel("export --db 0 " + url(first)).expect(0);
      assertEquals(":1", ask(first.port(), "DBSIZE"));
    }
  }
}
