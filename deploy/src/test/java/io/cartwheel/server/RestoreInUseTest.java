package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.client.RedisConnection;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A backup is older than what its target has since revoked or made safer. */
@Tag("slow")
class RestoreInUseTest extends BackupFixture {
  private CliRun restore(RedisConnection node, String options) throws Exception {
    return CliRun.of("restore --port " + node.url().port() + " " + options, directory());
  }

  private static void setKeyspace(RedisConnection node, String words) throws Exception {
    run(node, "RING KEYSPACE SET " + words);
    GatewayFixture.await(() -> ask(node, "RING KEYSPACE STATUS"), "change=\\d+ step=done");
  }

  @Test
  void revokedUser_andLowerLevel_returnOnlyIfAskedFor() throws Exception {
    RedisConnection node = node();
    setKeyspace(node, "default consistency eventual");
    run(node, "ACL SETUSER leaver on >pw ~* +@all", "SET k old");
    create(node);
    run(node, "ACL DELUSER leaver", "SET k new");
    setKeyspace(node, "default consistency transactional");

    String output = restore(node, "--replace").text();

    assertTrue(output.contains("--also users") && output.contains("--also levels"), output);
    assertEquals("old", ask(node, "GET k"));
    assertEquals("[default]", ask(node, "ACL USERS"));
    assertTrue(ask(node, "RING POLICY k").contains("transactional"));

    restore(node, "--replace --also users,levels").text();

    assertEquals("[default, leaver]", ask(node, "ACL USERS"));
    assertTrue(ask(node, "RING POLICY k").contains("eventual"));
  }

  @Test
  void unusedCluster_getsEverything() throws Exception {
    RedisConnection source = node();
    setKeyspace(source, "default consistency eventual");
    run(source, "ACL SETUSER shop on >pw ~* +@all", "SET k v");
    create(source);
    RedisConnection target = node();

    restore(target, Mode.EMPTY);

    assertEquals("[default, shop]", ask(target, "ACL USERS"));
    assertTrue(ask(target, "RING POLICY k").contains("eventual"));
  }

  @Test
  void siblingsThatTheKeptLevelWouldDrop_stopTheRestore_beforeItWrites() throws Exception {
    RedisConnection node = node();
    setKeyspace(node, "default consistency eventual conflicts siblings");
    addSiblings(node, "cart");
    create(node);
    setKeyspace(node, "default consistency transactional conflicts newest");
    run(node, "SET cart new", "SET other new");

    assertFails("nothing was restored, because", () -> restore(node, Mode.REPLACE));
    assertEquals("[new, new]", ask(node, "MGET cart other"));

    setKeyspace(node, "default conflicts tokens");
    restore(node, Mode.REPLACE);
    assertEquals(Set.of("x", "y"), siblings(node, "cart"));
    assertTrue(ask(node, "RING POLICY cart").contains("transactional"));
  }
}
