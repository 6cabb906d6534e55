package io.cartwheel.conformance.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.RedisCli;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Users on real processes: what settings, disks, joins and the other ports add to them. */
@Tag("long")
@Tag("compatibility")
@Timeout(600)
class UsersTest {
  private static final long WAIT_MILLIS = 90_000;
  private static final String ADMIN = "AUTH admin pw";

  @TempDir private Path directory;

  /** Sends the commands on a new connection, and returns the last reply. */
  private static String ask(int port, String... lines) throws IOException {
    try (RawClient client = new RawClient(port)) {
      String reply = "";
      for (String line : lines) {
        reply = client.ask(line.split(" "));
      }
      return reply;
    }
  }

  private static void expect(String beginning, TestNode node, String... lines) throws IOException {
    String reply = ask(node.port(), lines);
    assertTrue(reply.startsWith(beginning), String.join(", ", lines) + " answers " + reply);
  }

  private static void await(String part, TestNode node, String... lines) {
    Await.until(
        String.join(", ", lines), WAIT_MILLIS, () -> ask(node.port(), lines).contains(part));
  }

  @Test
  void users_holdAtEveryNodeAndPort_afterAJoinAndARestartInAMinority() throws Exception {
    try (TestCluster cluster = TestCluster.startWithSentinels(3);
        RealRedis source = RealRedis.start(directory)) {
      TestNode first = cluster.node(0);
      TestNode second = cluster.node(1);
      FaultyCluster.awaitReachable(cluster, 3);

      expect("+OK", first, "CONFIG SET requirepass local");
      expect("-NOAUTH", first, "PING");
      expect("+PONG", second, "PING");

      expect("+OK", second, "ACL SETUSER default >shared");
      expect("+OK", second, "AUTH shared", "CONFIG SET requirepass rotated");
      expect("-WRONGPASS", first, "AUTH local");
      expect("-WRONGPASS", first, "AUTH shared");
      expect("+OK", first, "AUTH rotated", "ACL SETUSER admin on >pw +@all ~* &*");
      expect("+OK", first, ADMIN, "ACL SETUSER default off");
      assertTrue(ask(second.clusterPort(), "PING").startsWith("-NOAUTH"));
      assertTrue(ask(second.sentinelPort(), "SENTINEL FAILOVER mymaster").startsWith("-NOPERM"));
      assertTrue(first.log().contains("user=\"admin\" command=\"ACL\" \"SETUSER\" \"default\""));
      assertFalse(second.log().contains("rotated"));

      // The node's own clients need no user.
      ask(source.port(), "SET imported yes");
      expect("+OK", first, ADMIN, "RING IMPORT START redis://127.0.0.1:" + source.port() + " ONCE");
      await("yes", second, ADMIN, "GET imported");
      Path dump = directory.resolve("export.rdb");
      RedisCli.run(first.port(), "--user", "admin", "--pass", "pw", "--rdb", dump.toString());
      assertTrue(new String(Files.readAllBytes(dump), ISO_8859_1).contains("imported"));

      TestNode newcomer = cluster.add().start();
      await("+OK", newcomer, ADMIN);
      expect("-NOAUTH", newcomer, "PING");

      cluster.nodes().forEach(TestNode::kill);
      await("-NOAUTH", cluster.node(2).start(), "PING");
      await("+OK", cluster.node(2), ADMIN, "SET alone 1 W 1");
    }
  }

  @Test
  void aclFile_seedsANewCluster_whoseUsersThenWin_andRecoveryEndsALockOut() throws Exception {
    Path file = Files.writeString(directory.resolve("users.acl"), "user admin on >pw +@nothing\n");
    try (TestCluster cluster = TestCluster.prepare(1, "cartwheel.aclfile=" + file)) {
      TestNode node = cluster.node(0);
      assertNotEquals(0, node.start().awaitEnd());
      assertTrue(node.log().contains("users.acl:1: rule 3 of user 'admin': Unknown command"));

      Files.writeString(file, "user default off\nuser admin on >pw +@all ~*\nuser old on nopass\n");
      await("+OK", node.start(), ADMIN, "SET k 1");
      expect("-NOAUTH", node, "PING");
      expect(":1", node, ADMIN, "ACL DELUSER old");
      expect("+OK", node, ADMIN, "ACL SETUSER admin -@all");
      node.kill();

      await(
          "-WRONGPASS", node.with("cartwheel.acl-recovery-password=rescue").start(), "AUTH old x");
      expect("-NOPERM", node, ADMIN, "GET k");
      expect("+OK", node, "AUTH rescue", "ACL LOAD");
      expect("$1 1", node, ADMIN, "GET k");
    }
  }

  @Test
  void localCluster_startsAgain_afterItsDefaultUserWasTurnedOff() throws Exception {
    int port = TestCluster.freePorts(1).get(0);
    List<String> options =
        List.of("--nodes", "1", "--port", "" + port, "--dir", directory.toString());
    for (String reply : List.of("+OK", "-NOAUTH")) {
      try (LocalCluster local = new LocalCluster(options).awaitReady()) {
        assertTrue(ask(port, "ACL SETUSER default off").startsWith(reply), local.output());
      }
    }
  }
}
