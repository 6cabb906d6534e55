package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.kit.Wire;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The users of three whole nodes, in virtual time. */
class UserDistributionTest {
  private static final Setup SETUP = new Setup(1, 3, 1, Set.of(), false);

  private final SimulatedTime time = new SimulatedTime(1);
  private final VirtualNetwork network =
      new VirtualNetwork(time, message -> Wire.message(Wire.bytes(message)));
  private final List<SimulatedNode> nodes = new ArrayList<>();
  @TempDir private Path directory;

  @BeforeEach
  void start() {
    for (int i = 0; i < 3; i++) {
      nodes.add(new SimulatedNode(i, false, SETUP, network, directory));
    }
    nodes.forEach(SimulatedNode::start);
    heal();
  }

  @AfterEach
  void stop() {
    nodes.forEach(SimulatedNode::close);
  }

  private void cutOff(int node) {
    nodes.forEach(other -> network.cut(nodes.get(node).address, other.address));
  }

  private void heal() {
    network.heal();
    assertTrue(time.runUntil(() -> nodes.stream().allMatch(SimulatedNode::reachesAll), 20_000));
    time.advanceMillis(1_200);
  }

  private InlineClient at(int node) {
    return new InlineClient(time, nodes.get(node));
  }

  @Test
  void user_holdsAtAllNodes_andScriptsTakeItsRightsToTheKeysCoordinator() {
    at(0).expect("ACL SETUSER u on >pw +@all -incr ~k", "+OK");

    for (int node = 0; node < 3; node++) {
      at(node)
          .expect("AUTH u pw", "+OK")
          .expect("EVAL \"return redis.call('set', KEYS[1], 1)\" 1 k", "+OK")
          .expect("EVAL \"return redis.call('incr', KEYS[1])\" 1 k", "-ERR ACL failure in script")
          .expect("EVAL \"return redis.call('get', 'other')\" 1 k", "-ERR ACL failure in script")
          .expect("GET k", "$1 1");
      assertTrue(at(node).send("ACL LOG").reply().contains("$3 lua $6 object $4 incr"));
    }
  }

  @Test
  void afterACut_revocationAndDeletion_winOverLaterGrants() {
    InlineClient admin = at(0);
    admin.expect("ACL SETUSER a on >pw +get +set ~*", "+OK");
    admin.expect("ACL SETUSER b on >pw +get ~*", "+OK");
    InlineClient deleted = at(1).expect("AUTH b pw", "+OK");
    cutOff(2);

    at(2).expect("ACL SETUSER a -set", "-NOQUORUM").expect("ACL DELUSER b", "-NOQUORUM");
    at(2).expect("AUTH b pw", "-WRONGPASS");
    admin.expect("ACL SETUSER a +@all", "+OK").expect("ACL SETUSER b +set", "+OK");
    heal();

    for (int node = 0; node < 3; node++) {
      at(node)
          .expect("AUTH b pw", "-WRONGPASS")
          .expect("AUTH a pw", "+OK")
          .expect("GET k", "$-1")
          .expect("SET k 1", "-NOPERM");
    }
    assertFalse(deleted.isOpen());
    admin.expect("ACL SETUSER a +del", "+OK");
    at(2).expect("AUTH a pw", "+OK").expect("DEL k", ":0").expect("SET k 1", "-NOPERM");
  }

  @Test
  void simultaneousChanges_areQuietIfEqual_andReportedIfOneIsOverruled() {
    List<InlineClient> admins = List.of(at(0), at(1), at(2));
    admins.forEach(admin -> admin.send("ACL SETUSER u on >pw +get"));
    admins.forEach(admin -> assertEquals("+OK", admin.reply()));

    admins.get(0).send("ACL SETUSER u +set");
    admins.get(1).send("ACL SETUSER u -get");

    assertTrue(admins.get(0).reply().startsWith("-ERR user 'u' was changed at another node"));
    assertEquals("+OK", admins.get(1).reply());
  }

  @Test
  void restartedNode_letsNobodyInOnRulesThatChangedWhileItWasDown() {
    InlineClient admin = at(0).expect("ACL SETUSER u on >pw +@all", "+OK");
    nodes.get(2).kill();
    admin.expect("ACL DELUSER u", ":1").expect("ACL SETUSER default >new", "+OK");

    nodes.get(2).start();

    at(2).expect("PING", "-NOAUTH").expect("AUTH u pw", "-WRONGPASS").expect("AUTH new", "+OK");
  }

  @Test
  void loginAtANodeRestartedAlone_endsIfThePasswordHadBeenReplaced() {
    InlineClient admin = at(0).expect("ACL SETUSER u on >old >kept +@all", "+OK");
    admin.expect("ACL SETUSER default >pw", "+OK");
    nodes.get(2).kill();
    admin.expect("ACL SETUSER u <old", "+OK");
    cutOff(2);
    nodes.get(2).start();
    InlineClient stale = at(2).expect("AUTH u old", "+OK").expect("PING", "+PONG");
    InlineClient valid = at(2).expect("AUTH u kept", "+OK");

    heal();

    stale.expect("PING", "-NOAUTH");
    valid.expect("PING", "+PONG");
  }

  @Test
  void nodeRestartedAlone_servesTheUsersOnItsDisk_orNone() {
    nodes.forEach(SimulatedNode::kill);
    nodes.get(2).start();
    at(2).expect("PING", "+PONG");

    nodes.forEach(SimulatedNode::start);
    heal();
    at(0).expect("ACL SETUSER u on >pw +@all ~*", "+OK").expect("ACL SETUSER default off", "+OK");
    nodes.forEach(SimulatedNode::kill);
    nodes.get(2).start();

    at(2).expect("PING", "-NOAUTH").expect("AUTH u pw", "+OK").expect("SET k 1 W 1", "+OK");
  }

  @Test
  void nodeWithANewDisk_takesNoUsers_andDropsWhomItLetInBeforeItJoined() {
    at(0).expect("ACL SETUSER u on >pw +@all ~*", "+OK").expect("ACL SETUSER default off", "+OK");
    nodes.get(2).close();
    cutOff(2);
    nodes.set(2, new SimulatedNode(2, false, SETUP, network, directory.resolve("new")));
    nodes.get(2).start();
    InlineClient early = at(2).expect("PING", "+PONG").expect("GET k", "-CLUSTERDOWN");
    early.expect("ACL SETUSER planted on nopass +@all ~*", "-CLUSTERDOWN");
    InlineClient subscriber = at(2).expect("PSUBSCRIBE *", "*3");

    network.heal();
    time.advanceMillis(10_000);

    early.expect("GET k", "-NOAUTH").expect("AUTH planted any", "-WRONGPASS");
    early.expect("AUTH u pw", "+OK");
    assertFalse(subscriber.isOpen());
  }

  @Test
  void broadcastTracking_tellsOnlyOfTheUsersKeys() {
    InlineClient admin = at(0).expect("ACL SETUSER u on >pw +@all ~mine", "+OK");
    InlineClient user =
        at(1).expect("HELLO 3 AUTH u pw", "%7").expect("CLIENT TRACKING ON BCAST", "+OK");

    admin.expect("SET foreign 1", "+OK");
    time.advanceMillis(200);
    admin.expect("SET mine 1", "+OK");
    time.advanceMillis(200);

    assertEquals(">2 $10 invalidate *1 $4 mine", user.reply());
  }

  @Test
  void hotKeys_addUpAllNodes_andShowOnlyTheUsersKeysAndDatabases() {
    InlineClient admin = at(0).expect("ACL SETUSER u on >pw +@read ~mine", "+OK");
    admin.expect("MSET mine 1 foreign 1", "+OK").expect("EXISTS foreign", ":1");
    at(1).expect("EXISTS mine foreign", ":2").expect("SELECT 2", "+OK").expect("DEL mine", ":0");

    String mine = "*8 $3 key $4 mine $2 db :0 $5 reads :1 $6 writes :1";
    admin.expect(
        "RING HOTKEYS COUNT 2",
        "*2 *8 $3 key $7 foreign $2 db :0 $5 reads :2 $6 writes :1 " + mine);
    assertTrue(admin.send("RING HOTKEYS").reply().contains("$2 db :2"));
    at(1).expect("AUTH u pw", "+OK").expect("RING HOTKEYS", "*1 " + mine);
    admin.expect("RING HOTKEYS 5", "-ERR syntax error");
    admin.expect("RING HOTKEYS COUNT 0", "-ERR COUNT must be > 0");
    assertTrue(admin.send("OBJECT FREQ mine").reply().contains("RING HOTKEYS"));
  }

  @Test
  void conflicts_areListedOnlyForTheUsersKeys() {
    InlineClient admin = at(0).expect("ACL SETUSER u on >pw +@all ~mine", "+OK");
    for (String key : List.of("mine", "foreign")) {
      String token = admin.send("GET " + key + " CONTEXT").reply().split(" ", -1)[2];
      admin.expect("SET " + key + " 1 CONTEXT " + token, "+OK");
      admin.expect("SET " + key + " 2 CONTEXT " + token, "+OK");
    }

    assertTrue(admin.send("RING CONFLICTS").reply().contains("foreign"));
    at(1).expect("AUTH u pw", "+OK").expect("RING CONFLICTS", "*2 $1 0 *1 $4 mine");
  }
}
