package io.cartwheel.resp.command.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.antientropy.PeerSync;
import io.cartwheel.cluster.handoff.HintsView;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.ConflictPage;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.fake.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RingCommandsTest {
  private final Console console = new Console();

  private static String body(String bulk) {
    return bulk.substring(bulk.indexOf("\r\n") + 2);
  }

  @Test
  void nodes_haveALineEach() {
    console.ring.unreachable("b");
    console.ring.diskLow("b");
    String[] lines = body(console.line("RING NODES")).split("\n", -1);
    assertEquals(
        "name=a resp=127.0.0.1:7000 cluster=127.0.0.1:8000 peer=127.0.0.1:17000 rack=rack0 weight=1"
            + " status=member reachable=yes self=yes held=6 first=6 owned=16 should-own=16"
            + " keys=1000 bytes=64000 requests-per-second=0 disk=ok clock-ahead-ms=0",
        lines[0]);
    assertTrue(lines[1].contains("reachable=no self=no held=5"), lines[1]);
    assertTrue(lines[1].endsWith(" disk=low clock-ahead-ms="), lines[1]);
  }

  @Test
  void drainedNode_isShown_andKeepsOthersFromStopping() {
    assertEquals("+OK\r\n", console.line("RING DRAIN"));
    assertTrue(console.line("RING NODES").contains("self=yes drained=yes"));
    assertEquals("+OK\r\n", console.line("RING OKTOSTOP"));
    assertEquals("-UNSAFE a is drained or stopping\r\n", console.line("RING OKTOSTOP b"));
    assertTrue(console.line("RING OKTOSTOP z").startsWith("-ERR no member"));
    assertEquals("+OK\r\n", console.line("RING UNDRAIN"));
    assertEquals("+OK\r\n", console.line("RING OKTOSTOP b"));
  }

  @Test
  void upgrade_showsWhoSupportsWhat_andWhyItCannotBeFinalized() {
    String status = console.line("RING UPGRADE STATUS");
    assertTrue(status.contains("name=a reachable=yes supports=1..2 active=1 required=1\n"), status);
    assertTrue(status.contains("name=b reachable=no supports=unknown"), status);
    assertTrue(status.contains("version=1 state=mixed target=2 waiting-for=b"), status);
    assertEquals("-ERR b is unreachable\r\n", console.line("RING UPGRADE FINALIZE"));
    assertTrue(console.line("RING UPGRADE NOW").startsWith("-ERR syntax error"));
  }

  @Test
  void changes_arePlannedTogetherAndThenCommitted() {
    String unknown = console.line("RING JOIN d");
    assertTrue(unknown.startsWith("-ERR no node d is waiting: start it"), unknown);
    Member fresh = new Member(new NodeName("d"), 9, "h:1", "h:2", "h:3", "", 1);
    console.ring.admin.said.add(MemberState.of(fresh, MemberState.Status.WAITING));
    assertTrue(console.line("RING NODES").contains("name=d resp=h:2"));
    assertEquals("+OK\r\n", console.line("RING JOIN h:1"));
    assertEquals("+OK\r\n", console.line("RING WEIGHT b 3"));
    assertEquals("-ERR a weight is from 1 to 1000\r\n", console.line("RING WEIGHT b 0"));
    String remove = console.line("RING REMOVE a");
    assertTrue(remove.startsWith("-ERR node a can be reached: RING LEAVE a lets it"), remove);
    String plan = body(console.line("RING PLAN"));
    assertTrue(plan.contains("name=d status=waiting then=member weight=1 owned=0 to-own="), plan);
    assertTrue(plan.contains("name=b status=member then=member weight=3 owned=16"), plan);
    assertTrue(
        plan.matches(
            "(?s).*copies-to-move=[1-9][0-9]* keys-to-move=[1-9][0-9]* bytes-to-move=[1-9][0-9]*\n.*"),
        plan);
    console.ring.unreachable("b");
    String warned = body(console.line("RING PLAN"));
    assertTrue(warned.contains("\nwarning=unreachable name=b\n"), warned);
    assertEquals("+OK\r\n", console.line("RING CLEAR"));
    assertTrue(
        body(console.line("RING PLAN"))
            .contains("copies-to-move=0 keys-to-move=0 bytes-to-move=0\n"));
    assertEquals("+OK\r\n", console.line("RING COMMIT"));
    assertEquals(1, console.ring.admin.commits);
  }

  @Test
  void member_isFoundByEachAddressThatJoinTakes_unlessTwoHaveIt() {
    for (String name : List.of("d", "e")) {
      Member member = new Member(new NodeName(name), 9, name + ":1", name + ":2", "h:3", "", 1);
      console.ring.admin.said.add(MemberState.of(member, MemberState.Status.MEMBER));
    }

    assertEquals("+OK\r\n", console.line("RING WEIGHT d:1 5"));
    assertEquals("+OK\r\n", console.line("RING LEAVE d:2"));
    assertEquals("+OK\r\n", console.line("RING REMOVE e:2"));
    assertEquals(
        "-ERR the nodes d,e have this address; give a name\r\n", console.line("RING LEAVE h:3"));

    String plan = body(console.line("RING PLAN"));
    assertTrue(plan.contains("name=d status=member then=leaving weight=5"), plan);
    assertTrue(plan.contains("name=e status=member then=gone"), plan);
  }

  private void join(String name, String rack) {
    Member fresh =
        new Member(new NodeName(name), 9, name + ":1", name + ":2", name + ":3", rack, 1);
    console.ring.admin.said.add(MemberState.of(fresh, MemberState.Status.WAITING));
    assertEquals("+OK\r\n", console.line("RING JOIN " + name));
  }

  private void assertWarned(String warning) {
    String plan = console.line("RING PLAN");
    assertTrue(plan.contains("\nwarning=" + warning + "\n"), plan);
  }

  @Test
  void plan_warnsOfTooFewNodesOrRacks_andOfMoreThanAShare() {
    console.line("RING LEAVE c");
    assertWarned("too-few-nodes copies=2");
    join("d", "rack0");
    assertWarned("too-few-racks racks=2");
    // The only node of its rack has to own a copy of everything.
    join("e", "rack0");
    assertWarned("more-than-its-share name=b");
  }

  @Test
  void transfers_nameWhomTheyWaitFor_inPlaceOfAnEstimate() {
    MemberState leaver = console.ring.admin.seats().get(2);
    console.ring.admin.said.add(MemberState.of(leaver.member(), MemberState.Status.LEAVING));
    console.ring.admin.progress = new RingAdmin.Progress(1, 2, 11_000, List.of());
    String moving = body(console.line("RING TRANSFERS"));
    assertTrue(moving.contains("seconds=11 seconds-left=22\n"), moving);

    console.ring.admin.progress = new RingAdmin.Progress(1, 2, 11_000, List.of("b", "c"));

    String waiting = body(console.line("RING TRANSFERS"));
    assertTrue(waiting.contains("seconds=11 waiting-for=b,c\n"), waiting);
  }

  @Test
  void moreNodesThanPartitions_areRefused() {
    IntStream.range(0, 14).forEach(i -> join("n" + i, ""));
    assertEquals("-ERR 17 nodes cannot share 16 partitions\r\n", console.line("RING COMMIT"));
    assertEquals(0, console.ring.admin.commits);
  }

  @Test
  void partitions_haveALineEach() {
    console.ring.unreachable("b");
    String[] lines = body(console.line("RING PARTITIONS")).split("\n", -1);
    assertEquals(
        "partition=1 slots=1024-2047 epoch=1 holder=b owners=b,c,a unreachable=b", lines[1]);
    assertTrue(lines[15].startsWith("partition=15 slots=15360-16383 "), lines[15]);
  }

  @Test
  void where_tellsThePlaceOfAKey() {
    console.ring.unreachable("c");
    String line = body(console.line("RING WHERE foo"));
    assertTrue(
        line.matches("(?s)slot=12182 partition=11 position=be5[89ab][0-9a-f]{12} epoch=1 .*"),
        line);
    assertTrue(line.contains(" owners=c(down),a(up),b(up) fallbacks= "), line);
    assertTrue(line.endsWith(" keyspace=default n=3 r=2 w=2 conflicts=siblings\n\r\n"), line);
    assertTrue(console.line("RING WHERE newest:k").contains("keyspace=newest: n=3"));
  }

  @Test
  void hints_haveALineForEachTarget() {
    assertEquals("\r\n", body(console.line("RING HINTS")));
    console.ring.hints.held.put(new NodeName("b"), new HintsView.Held(3, 700, 0));
    String line = body(console.line("RING HINTS"));
    assertTrue(line.matches("(?s)target=b count=3 bytes=700 oldest-ms=\\d+ paused=no\n\r\n"), line);
    assertEquals("+OK\r\n", console.line("RING HINTS PAUSE"));
    assertTrue(console.line("RING HINTS").contains(" paused=yes"));
    assertEquals("+OK\r\n", console.line("RING HINTS RESUME"));
    assertTrue(console.line("RING HINTS").contains(" paused=no"));
    assertTrue(console.line("RING HINTS STOP").startsWith("-ERR syntax"));
  }

  @Test
  void hints_areDroppedOnlyWhenConfirmed() {
    console.ring.hints.held.put(new NodeName("b"), new HintsView.Held(3, 700, 0));
    assertTrue(console.line("RING HINTS DROP b").contains("RING HINTS DROP b CONFIRM"));
    assertTrue(console.line("RING HINTS DROP b yes").startsWith("-ERR syntax"));
    assertTrue(console.line("RING HINTS DROP zz CONFIRM").startsWith("-ERR no member"));
    assertEquals(1, console.ring.hints.held.size());
    assertEquals(":3\r\n", console.line("RING HINTS DROP b CONFIRM"));
    assertEquals(0, console.ring.hints.held.size());
  }

  private void peers() {
    console.ring.repair.nowMillis = 10_000;
    console.ring.repair.notCurrent = 2;
    console.ring.repair.syncs.put(new NodeName("b"), new PeerSync(false, false, 8_500, 1, 30, 7));
    console.ring.repair.syncs.put(new NodeName("c"), PeerSync.NONE);
  }

  @Test
  void sync_hasALineForEachPeer_andTheTotal() {
    peers();
    assertEquals(
        """
        peer=b state=idle ended-ms=1500 rows-taken=30 rows-given=7 failed=1
        peer=c state=idle ended-ms=never rows-taken=0 rows-given=0 failed=0
        partitions-not-current=2
        \r
        """,
        body(console.line("RING SYNC")));
  }

  @Test
  void sync_ofATimeBeforeTheClockWentBack_isNow() {
    peers();
    console.ring.repair.nowMillis = 8_000;
    assertTrue(console.line("RING SYNC").contains("peer=b state=idle ended-ms=0 "));
  }

  @Test
  void sync_showsWhetherAnExchangeIsUnderWay() {
    peers();
    // Under way, and due once more.
    console.ring.repair.syncs.put(new NodeName("c"), new PeerSync(true, true, 0, 0, 0, 0));
    assertTrue(console.line("RING SYNC").contains("peer=c state=running ended-ms=never "));
  }

  @Test
  void repair_beginsWithOneOrAll() {
    peers();
    assertEquals("+OK\r\n", console.line("RING REPAIR c"));
    String one = console.line("RING SYNC");
    assertTrue(one.contains("peer=b state=idle ended-ms=1500 "), one);
    assertTrue(one.contains("peer=c state=waiting ended-ms=never "), one);
    assertEquals("+OK\r\n", console.line("RING REPAIR"));
    assertTrue(console.line("RING SYNC").contains("peer=b state=waiting ended-ms=1500 "));
  }

  @Test
  void repair_needsAnotherMember() {
    peers();
    assertEquals(
        "-ERR no member has this name, see RING NODES\r\n", console.line("RING REPAIR zz"));
    assertTrue(console.line("RING REPAIR a").startsWith("-ERR this node has this name"));
    assertTrue(console.line("RING SYNC").contains("peer=b state=idle "));
  }

  @Test
  void repair_withAMemberThatHasJustGone_isRefused() {
    assertTrue(console.line("RING REPAIR b").startsWith("-ERR no member has this name"));
  }

  @Test
  void wrongNumbersOfWords_areRefused() {
    assertTrue(
        console
            .line("RING SYNC b")
            .startsWith("-ERR wrong number of arguments for 'ring|sync' command"));
    assertTrue(console.line("RING REPAIR b c").startsWith("-ERR syntax"));
  }

  @Test
  void scrub_beginsAScrub_andTakesNoArguments() {
    assertEquals("+OK\r\n", console.line("RING SCRUB"));
    assertTrue(console.line("RING SCRUB b").startsWith("-ERR wrong number of arguments"));
    assertEquals(1, console.ring.scrubs);
  }

  @Test
  void compact_beginsACompaction_andTakesNoArguments() {
    assertEquals("+OK\r\n", console.line("RING COMPACT"));
    assertTrue(console.line("RING COMPACT b").startsWith("-ERR wrong number of arguments"));
    assertEquals(1, console.ring.compactions);
  }

  @Test
  void conflicts_pageThroughTheSelectedDatabase_asScanDoes() {
    List<String> asked = new ArrayList<>();
    console.ring.conflicts =
        (database, cursor, limit, done) -> {
          asked.add(database + " " + cursor + " " + limit);
          Key key = new Key(database, new byte[] {'k'});
          done.accept(
              new Result<>(
                  new ConflictPage(List.of(key), cursor == 0 ? 77 : ConflictPage.END), null));
        };
    assertEquals("*2\r\n$2\r\n77\r\n*1\r\n$1\r\nk\r\n", console.line("RING CONFLICTS"));
    console.database = 3;
    assertEquals(
        "*2\r\n$1\r\n0\r\n*1\r\n$1\r\nk\r\n", console.line("RING CONFLICTS 77 count 5000"));
    assertEquals(List.of("0 0 100", "3 77 1000"), asked);
  }

  @Test
  void conflicts_refuseWrongArguments() {
    for (String cursor : List.of("x", "-1", "9007199254740992")) {
      assertEquals("-ERR invalid cursor\r\n", console.line("RING CONFLICTS " + cursor));
    }
    for (String rest : List.of("COUNT", "COUNT 0", "MATCH 1", "COUNT 1 1")) {
      assertEquals("-ERR syntax error\r\n", console.line("RING CONFLICTS 0 " + rest));
    }
  }

  @Test
  void help_tellsOfEverySubcommand() {
    String help = console.line("RING HELP");
    for (String word : List.of("NODES", "PARTITIONS", "WHERE", "HINTS", "SYNC", "REPAIR")) {
      assertTrue(help.contains("\r\n+" + word), help);
    }
  }

  @Test
  void text_isVerbatimInResp3() {
    assertTrue(new Console(3).line("RING NODES").matches("(?s)=\\d+\r\ntxt:name=a .*"));
  }

  @Test
  void whileThereIsNoTable_theReasonIsTold() {
    console.ring.notReady("waiting for b");
    String error = "-CLUSTERDOWN The cluster is down: waiting for b\r\n";
    assertEquals(error, console.line("RING PARTITIONS"));
    assertEquals(error, console.line("RING WHERE k"));
    assertEquals(error, console.line("RING SYNC"));
    assertEquals(error, console.line("RING REPAIR"));
    assertTrue(console.line("RING NODES").contains("name=a "));
  }
}
