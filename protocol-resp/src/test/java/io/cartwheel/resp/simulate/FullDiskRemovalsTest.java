package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.message.TransactionMessages.Apply;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Commands that only remove, while all disks are below their reserves. */
@Tag("slow")
class FullDiskRemovalsTest extends RemovalFixture {
  private static final int SIZE = 1_000;
  private static final String NO_SPACE = "MISCONF";

  private void fillDisks() {
    simulation.nodes.forEach(node -> node.setDiskFull(true));
    pass(3_000);
    assertRefused(NO_SPACE, List.of(new Call("SET", "probe", 1)));
  }

  @ParameterizedTest
  @EnumSource(Consistency.class)
  void trims_workAtAnySize_alsoInMultiAndScripts(Consistency level) {
    start(3, level, SMALL_BYTES);
    fillList("log", SIZE);
    fill("ZADD", "due", SIZE, i -> List.of(i, "e" + i));
    fillStream("events", SIZE);
    ask("XGROUP", "CREATE", "events", "workers", "997-0");
    fillDisks();

    assertEquals(List.of("10"), ask("XTRIM", "events", "MAXLEN", SIZE - 10));
    assertEquals(List.of("OK"), ask("LTRIM", "log", -2, -1));
    assertEquals(
        List.of("998"), send(Call.transaction(List.of(new Call("ZREMRANGEBYRANK", "due", 0, -3)))));
    assertEquals(
        List.of("988"),
        ask("EVAL", "return redis.call('XTRIM', KEYS[1], 'MAXLEN', 2)", 1, "events"));

    pass(1_000);
    for (SimulatedNode member : simulation.nodes) {
      at(member)
          .expect("LRANGE log 0 -1", "*2 $4 e998 $4 e999")
          .expect("ZRANGE due 0 -1", "*2 $4 e998 $4 e999")
          .expect("XLEN events", ":2");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL"})
  void otherRemovalsFromAStream_work(Consistency level) {
    start(3, level, SMALL_BYTES);
    fillStream("events", 100);
    ask("XGROUP", "CREATE", "events", "workers", 0);
    ask("XREADGROUP", "GROUP", "workers", "ada", "COUNT", 5, "STREAMS", "events", ">");
    fillDisks();

    assertEquals(List.of("2"), ask("XDEL", "events", "50-0", "100-0"));
    assertEquals(List.of("1"), ask("XACK", "events", "workers", "1-0"));
    assertEquals(List.of("1"), ask("XACKDEL", "events", "workers", "IDS", 1, "2-0"));
    assertEquals(List.of("3"), ask("XGROUP", "DELCONSUMER", "events", "workers", "ada"));
    assertEquals(List.of("1"), ask("XGROUP", "DESTROY", "events", "workers"));
    assertEquals(List.of("87"), ask("XTRIM", "events", "MAXLEN", 10));
    assertRefused(NO_SPACE, List.of(new Call("XADD", "events", "MAXLEN", 5, "*", "f", "v")));
    assertRefused(NO_SPACE, List.of(new Call("XGROUP", "CREATE", "events", "more", 0)));
  }

  /** A fallback as coordinator would fetch the key, and keep each part's lock for too long. */
  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL"})
  void removal_whileOnlyTheOwnersAreFull_isAsQuickAsWithRoom(Consistency level) {
    start(5, level, SMALL_BYTES);
    fill("RPUSH", "{q}a", SIZE, i -> List.of("e"));
    fill("RPUSH", "{q}b", SIZE, i -> List.of("e"));
    long withRoomMillis = millisOf(() -> ask("LREM", "{q}a", 0, "e"));
    ownersOf("{q}b").forEach(node -> node.setDiskFull(true));
    pass(3_000);
    assertRefused(NO_SPACE, List.of(new Call("RPUSH", "{q}b", "e")));

    long millis = millisOf(() -> assertEquals(List.of("" + SIZE), ask("LREM", "{q}b", 0, "e")));

    assertTrue(millis <= 2 * withRoomMillis + 20, millis + " ms, against " + withRoomMillis);
  }

  @Test
  void transaction_isJudgedByWhatItLeaves() {
    start(3, Consistency.TRANSACTIONAL, SMALL_BYTES);
    fillList("log", SIZE);
    ask("JSON.SET", "doc", "$", "{\"a\":[1,2,3],\"b\":1}");
    fillDisks();
    Call push = new Call("RPUSH", "log", "new");

    assertRefused(NO_SPACE, Call.transaction(List.of(push, new Call("LTRIM", "log", -3, -1))));
    assertRefused(
        NO_SPACE,
        Call.transaction(
            List.of(new Call("LTRIM", "log", -3, -1), new Call("LSET", "log", 0, "x"))));
    assertRefused(NO_SPACE, List.of(new Call("JSON.ARRAPPEND", "doc", "$.a", 4)));

    assertEquals(
        List.of("1001", "OK"),
        send(Call.transaction(List.of(new Call(push.words), new Call("LTRIM", "log", 0, 1)))));
    assertEquals(List.of("e0", "e1"), ask("LRANGE", "log", 0, -1));
    assertEquals(List.of("1"), ask("JSON.DEL", "doc", "$.a"));
  }

  @Test
  void trimThatKeepsMuch_writesTombstonesInstead() {
    start(3, Consistency.TRANSACTIONAL, 16 << 20);
    // The kept items are few enough for a rewrite, but take 300 KB more than tombstones do.
    int removed = 20_000;
    for (int from = 0; from < removed; from += 2_000) {
      ask("RPUSH", "log", Collections.nCopies(2_000, "e"));
    }
    ask("RPUSH", "log", Collections.nCopies(10, "x".repeat(126_000)));
    fillDisks();
    AtomicLong valueBytes = new AtomicLong();
    simulation.observe((from, to, message, arrives) -> {
      if (message instanceof Apply apply) {
        apply.slice().rows().stream()
            .filter(row -> RowNews.hasValueBeside(row.row(), Row.EMPTY))
            .forEach(row -> valueBytes.addAndGet(row.sizeBytes()));
      }
    });

    assertEquals(List.of("OK"), ask("LTRIM", "log", removed, -1));

    assertEquals(0, valueBytes.get());
    assertEquals(List.of("10"), ask("LLEN", "log"));
  }

  /** The simulated disks have 1 MiB free, which allows the least that any disk does. */
  @Test
  void removalThatStoresMuchAgain_leavesTheRoomForACompaction() {
    start(3, Consistency.TRANSACTIONAL, 16 << 20);
    ask("JSON.SET", "doc", "$", "{\"a\":1,\"b\":\"" + "x".repeat(300_000) + "\"}");
    fillDisks();
    long writtenBytes = member(0).disk().writtenBytes;

    assertRefused(NO_SPACE, List.of(new Call("JSON.DEL", "doc", "$.a")));

    assertTrue(member(0).disk().writtenBytes - writtenBytes < 1 << 10);
    assertEquals(List.of("1"), ask("JSON.DEL", "doc", "$.b"));
  }
}
