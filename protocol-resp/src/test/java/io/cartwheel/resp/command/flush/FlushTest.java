package io.cartwheel.resp.command.flush;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.resp.fake.Console;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FlushTest {
  private static final int KEYS = 1000;

  private final Console console = new Console();

  private void fill() {
    for (int i = 0; i < KEYS; i++) {
      console.line("SET key" + i + " v");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"FLUSHALL", "FLUSHDB", "flushall async", "FLUSHDB SYNC"})
  void flush_deletesEveryKey(String command) {
    fill();
    console.conflict("k");
    assertEquals("+OK\r\n", console.line(command));
    assertEquals(":0\r\n", console.line("DBSIZE"));
    assertEquals("*0\r\n", console.line("KEYS *"));
  }

  @Test
  void flush_writesTombstones_soWhatAClientSawBeforeIsCovered() {
    console.line("SET k v");
    String before = console.token("k");
    console.line("FLUSHALL");
    assertEquals(":0\r\n", console.line("DELEX k CONTEXT " + before));
    assertEquals(":0\r\n", console.line("EXISTS k"));
  }

  @Test
  void flush_namesThePartitionsLeft_andDoesTheOthers() {
    fill();
    console.faults.fail("key1", new Failure.NoQuorum(1, 2, 1000, true), Integer.MAX_VALUE);
    assertEquals(
        "-NOQUORUM 1 of 16 partitions are left to flush; repeat the command when more nodes are"
            + " reachable\r\n",
        console.line("FLUSHALL"));
    console.faults.fail("key1", null, 0);
    assertEquals("+OK\r\n", console.line("FLUSHALL"));
    assertEquals(":0\r\n", console.line("DBSIZE"));
  }

  @Test
  void flush_asksABusyNodeAgain() {
    fill();
    console.faults.fail("key1", new Failure.Busy("too much to do"), 3);
    assertEquals("+OK\r\n", console.line("FLUSHALL"));
    assertEquals(":0\r\n", console.line("DBSIZE"));
  }

  @Test
  void flush_withoutAQuorumAnywhere_fails() {
    console.coordinator.failWith(new Failure.NoQuorum(1, 2, 1000, false));
    assertEquals(
        "-NOQUORUM 16 of 16 partitions are left to flush; repeat the command when more nodes are"
            + " reachable\r\n",
        console.line("FLUSHALL"));
  }

  @Test
  void flush_countsItsKeys_andLeavesNothingInProgress() {
    fill();
    console.line("FLUSHALL");
    String info = console.line("INFO stats");
    assertTrue(
        info.contains("flushes_in_progress:0\r\nflush_partitions_left:0\r\nflushed_keys:1000\r\n"),
        info);
  }

  @Test
  void flush_withoutATable_isToBeTriedAgain() {
    console.ring.notReady("waiting for b");
    assertEquals("-CLUSTERDOWN The cluster is down: waiting for b\r\n", console.line("FLUSHALL"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"FLUSHALL", "FLUSHDB"})
  void flush_skipsKeptKeys_whichDelStillDeletes(String command) {
    console.line("MSET jobs:1 a jobs:mail:1 b jobs:cache:1 c page d");
    for (String setting :
        List.of(
            "jobs: FLUSH keep",
            "jobs:mail: W 3",
            "jobs:cache: FLUSH delete",
            "page DB 1 FLUSH keep")) {
      assertEquals("+OK\r\n", console.line("RING KEYSPACE SET " + setting));
    }

    assertEquals("+OK\r\n", console.line(command));

    assertEquals(":2\r\n", console.line("DBSIZE"));
    assertEquals(":2\r\n", console.line("DEL jobs:1 jobs:mail:1"));
  }

  @Test
  void unknownValueOfTheSetting_isRefused() {
    assertEquals(
        "-ERR flush must be one of: delete, keep\r\n",
        console.line("RING KEYSPACE SET a FLUSH no"));
  }

  @Test
  void groupOfTransactionalKeys_thatIsRefused_isDeletedKeyByKey() {
    List<Integer> keysPerWrite = new ArrayList<>();
    console.line("MSET transactional:{a}1 v transactional:{a}2 v transactional:{a}3 v");
    console.faults.fail(
        console.bulks("KEYS transactional:*").get(0), new Failure.TransactionTooLarge(1), 1);
    console.faults.beforeWrite = keys -> keysPerWrite.add(keys.size());

    assertEquals("+OK\r\n", console.line("FLUSHDB"));

    assertEquals(List.of(3, 1, 1, 1), keysPerWrite);
    assertEquals(List.of(), console.bulks("KEYS *"));
  }
}
