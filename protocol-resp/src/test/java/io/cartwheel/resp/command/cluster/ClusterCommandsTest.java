package io.cartwheel.resp.command.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.RespEncoder;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/**
 * The ring here: 16 partitions, owned in turn by a, b and c at 127.0.0.1:8000 to 8002, which is
 * what clients of Redis Cluster are told, whatever they ask.
 */
class ClusterCommandsTest {
  private final Console console = new Console();

  private static String node(String name, int version) {
    String id = ClusterMap.idOf("test", new NodeName(name));
    return "*4\r\n$9\r\n127.0.0.1\r\n:"
        + (8000 + name.charAt(0) - 'a')
        + "\r\n$40\r\n"
        + id
        + (version == 3 ? "\r\n%0\r\n" : "\r\n*0\r\n");
  }

  @Test
  void slots_listOneMasterEach_andNoReplicas() {
    String slots = console.line("CLUSTER SLOTS");
    assertTrue(slots.startsWith("*16\r\n*3\r\n:0\r\n:1023\r\n" + node("a", 2) + "*3\r\n:1024"));
    assertTrue(slots.endsWith("*3\r\n:15360\r\n:16383\r\n" + node("a", 2)));
    assertTrue(new Console(3).line("CLUSTER SLOTS").contains(node("c", 3)));
  }

  @Test
  void slots_agreeWithNodes_whileAMemberIsDown() {
    console.ring.unreachable("c");
    String slots = console.line("CLUSTER SLOTS");
    String[] lines = console.line("CLUSTER NODES").split("\n", -1);

    int runs = 0;
    for (int member = 0; member < 3; member++) {
      String[] words = lines[1 + member].strip().split(" ", -1);
      for (String range : Arrays.copyOfRange(words, 8, words.length)) {
        String master = node(Character.toString('a' + member), 2);
        assertTrue(
            slots.contains("*3\r\n:" + range.replace("-", "\r\n:") + "\r\n" + master), range);
        runs++;
      }
    }
    assertEquals(11, runs);
    assertTrue(slots.startsWith("*11\r\n"));
  }

  @Test
  void drainedNode_headsNoSlots_unlessNoOtherOwnerIsReachable() {
    String before = console.line("CLUSTER SLOTS");

    console.line("RING DRAIN");
    assertFalse(console.line("CLUSTER SLOTS").contains(node("a", 2)));
    assertTrue(console.line("CLUSTER NODES").contains(" myself,master - 0 0 1 connected\n"));
    assertFalse(console.ring.headed().contains(0));

    console.line("RING UNDRAIN");
    assertEquals(before, console.line("CLUSTER SLOTS"));
    assertTrue(console.ring.headed().contains(0));

    console.line("RING DRAIN");
    console.ring.unreachable("b");
    console.ring.unreachable("c");
    assertEquals("*1\r\n*3\r\n:0\r\n:16383\r\n" + node("a", 2), console.line("CLUSTER SLOTS"));
    assertTrue(console.ring.headed().contains(1));
  }

  @Test
  void shards_haveEveryMemberWithTheSlotsItHeads() {
    console.ring.unreachable("c");
    String shards = new Console(3).line("CLUSTER SHARDS");
    assertTrue(shards.startsWith("*3\r\n%2\r\n$5\r\nslots\r\n*12\r\n:0\r\n:1023\r\n:3072\r\n"));
    assertTrue(shards.contains("$5\r\nnodes\r\n*1\r\n%7\r\n$2\r\nid\r\n$40\r\n"));
    assertTrue(console.line("CLUSTER SHARDS").endsWith("$6\r\nhealth\r\n$4\r\nfail\r\n"));
  }

  @Test
  void nodes_haveALineForEachMemberWithTheSlotsThatItHeadsWhileOthersAreDown() {
    console.ring.unreachable("c");
    String[] lines = console.line("CLUSTER NODES").split("\n", -1);
    String a = ClusterMap.idOf("test", new NodeName("a"));
    assertEquals(
        a
            + " 127.0.0.1:8000@17000 myself,master - 0 0 1 connected 0-1023 2048-4095 5120-7167"
            + " 8192-10239 11264-13311 14336-16383",
        lines[1]);
    assertTrue(
        lines[2].endsWith(" connected 1024-2047 4096-5119 7168-8191 10240-11263 13312-14335"));
    assertTrue(
        lines[3].strip().endsWith(" 127.0.0.1:8002@17002 master,fail,noaddr - 0 0 1 disconnected"));
    assertEquals("$40\r\n" + a + "\r\n", console.line("CLUSTER MYID"));
  }

  @Test
  void info_withoutAQuorum_saysFail_andInfoRingSaysWhy() {
    assertTrue(console.line("CLUSTER INFO").contains("cluster_state:ok\r\n"));
    console.ring.loseQuorum("no quorum: b is away");
    String info = console.line("CLUSTER INFO");
    assertTrue(info.contains("cluster_state:fail\r\ncluster_slots_assigned:16384\r\n"), info);
    assertTrue(console.line("INFO ring").contains("\r\nstate:no quorum: b is away\r\n"));
  }

  @Test
  void info_tellsTheState() {
    String info = console.line("CLUSTER INFO");
    assertTrue(info.contains("cluster_state:ok\r\ncluster_slots_assigned:16384\r\n"), info);
    assertTrue(info.contains("cluster_known_nodes:3\r\ncluster_size:3\r\n"), info);
    console.ring.notReady("waiting for b");
    info = console.line("CLUSTER INFO");
    assertTrue(info.contains("cluster_state:fail\r\ncluster_slots_assigned:0\r\n"), info);
    assertEquals("*0\r\n", console.line("CLUSTER SLOTS"));
    assertFalse(console.line("CLUSTER NODES").contains("0-"));
  }

  @Test
  void keySlot_isThatOfRedis() {
    assertEquals(":12182\r\n", console.line("CLUSTER KEYSLOT foo"));
    assertEquals(":12182\r\n", console.line("CLUSTER KEYSLOT {foo}bar"));
  }

  @Test
  void badSlots_areRefusedInRedissWords() {
    assertEquals("-ERR Invalid slot\r\n", console.line("CLUSTER COUNTKEYSINSLOT 16384"));
    assertEquals(
        "-ERR value is not an integer or out of range\r\n",
        console.line("CLUSTER COUNTKEYSINSLOT x"));
    assertEquals(
        "-ERR Invalid slot or number of keys\r\n", console.line("CLUSTER GETKEYSINSLOT 1 -1"));
  }

  @Test
  void whatChangesARedisCluster_isRefusedWithAReason() {
    assertTrue(
        console
            .line("CLUSTER FAILOVER")
            .startsWith("-ERR CLUSTER FAILOVER is not supported: every node is a peer"));
  }

  @Test
  void aMember_isAShardWithoutReplicas() {
    assertEquals(console.line("CLUSTER MYID"), console.line("CLUSTER MYSHARDID"));
    assertEquals(
        "*0\r\n", console.line("CLUSTER REPLICAS " + ClusterMap.idOf("test", new NodeName("b"))));
    assertEquals("-ERR Unknown node x\r\n", console.line("CLUSTER SLAVES x"));
  }

  @Test
  void topology_isEncodedOnce_untilTheRingChanges() {
    RingReplies replies = new RingReplies(false, false);
    Reply first = replies.slots(console.ring, false);
    assertInstanceOf(Reply.Encoded.class, first);
    assertSame(first, replies.slots(console.ring, false));

    console.ring.unreachable("b");

    assertFalse(
        Arrays.equals(
            RespEncoder.encode(first, 2),
            RespEncoder.encode(replies.slots(console.ring, false), 2)));
  }

  @Test
  void meetAndForget_planAsRingDoes() {
    String met = console.line("CLUSTER MEET 127.0.0.1 7001");
    assertEquals("-ERR node b is a member already\r\n", met);
    console.ring.unreachable("b");
    String nodes = console.line("CLUSTER NODES");
    String id = nodes.substring(0, nodes.indexOf(" 127.0.0.1:8001")).replaceAll("(?s).*\n", "");
    assertEquals("+OK\r\n", console.line("CLUSTER FORGET " + id));
    assertEquals("b", console.ring.admin.said.get(0).name().value());
    assertEquals("-ERR Unknown node x\r\n", console.line("CLUSTER FORGET x"));
  }

  @Test
  void askingAndReadonly_areAccepted() {
    assertEquals("+OK\r\n", console.line("ASKING"));
    assertEquals("+OK\r\n", console.line("READONLY"));
    assertEquals("+OK\r\n", console.line("READWRITE"));
  }
}
