package io.cartwheel.resp.command.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.fake.Console;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas that each coordinate, and get each other's rows late, twice and in any order. */
@Tag("long")
@Tag("simulation")
class StreamCutTest {
  private static final int SEEDS = Tier.size(150, 750, 3_000);
  private static final Pattern VALUE = Pattern.compile("v\\d+");
  private static final Pattern ID = Pattern.compile("\\d+-\\d+");

  private final Console left = replica(0);
  private final Console right = replica(1);

  private static Console replica(int place) {
    Console replica = new Console();
    replica.coordinator.restartAs((place + 1L) << 32);
    replica.coordinator.place = place;
    return replica;
  }

  private static List<String> found(Pattern what, String reply) {
    assertFalse(reply.startsWith("-"), reply);
    return what.matcher(reply).results().map(match -> match.group()).toList();
  }

  private static List<String> readNew(Console at) {
    return found(VALUE, at.line("XREADGROUP GROUP g c STREAMS s >"));
  }

  private void heal() {
    left.coordinator.learnFrom(right.coordinator);
    right.coordinator.learnFrom(left.coordinator);
  }

  @Test
  void entryBelowTheLastDeliveredId_isDeliveredAfterTheCut_andNoOtherAgain() {
    left.line("XGROUP CREATE s g $ MKSTREAM");
    heal();
    right.line("XADD s 1 f v1");
    assertEquals(List.of("v1"), readNew(right));
    right.line("XADD s 2 f v2");
    left.line("XADD s 3 f v3");
    assertEquals(List.of("v3"), readNew(left));

    heal();

    assertTrue(left.line("XINFO GROUPS s").endsWith("lag\r\n:1\r\n"));
    assertEquals(List.of("v2"), readNew(left));
    assertEquals(List.of(), readNew(left));
    assertTrue(left.line("XINFO GROUPS s").endsWith("lag\r\n:0\r\n"));
  }

  @Test
  void oneIdOnBothSides_keepsBothEntries_unlessTheyAreTheSame() {
    left.line("XADD s 1 f v1");
    right.line("XADD s 1 f v2");
    left.line("XADD s 2 f v3");
    right.line("XADD s 2 f v3");

    heal();

    assertEquals(List.of("1-0", "1-0", "2-0"), found(ID, left.line("XRANGE s - +")));
    assertEquals(left.line("XRANGE s - +"), right.line("XRANGE s - +"));
    assertEquals(
        Set.of("v1", "v2"), Set.copyOf(found(VALUE, left.line("XREAD COUNT 1 STREAMS s 0"))));
    assertEquals(":2\r\n", left.line("XDEL s 1"));
  }

  @Test
  void groupMadeAgainOnASideThatKnewNothing_skipsNothing_andRepeatsNothing() {
    left.line("XGROUP CREATE s g $ MKSTREAM");
    left.line("XADD s 1 f v1");
    readNew(left);
    left.line("XADD s 2 f v2");
    right.line("XADD s 3 f v3");
    right.line("XGROUP CREATE s g $");

    heal();

    assertEquals(List.of("v2", "v3"), readNew(right));
  }

  @Test
  void dump_keepsEntriesOfOneId_andWhatHasComeLateIsStillOwed() {
    left.line("XADD s 1 f v1");
    left.line("XGROUP CREATE s g 0");
    readNew(left);
    right.line("XADD s 1 f v2");
    heal();

    String bulk = left.line("DUMP s");
    String payload = bulk.substring(bulk.indexOf('\n') + 1, bulk.length() - 2);

    assertEquals("+OK\r\n", left.run("RESTORE", "s", "0", payload, "REPLACE"));
    assertEquals(Set.of("v1", "v2"), Set.copyOf(readNew(left)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"COPY s copy", "RENAME s copy", "COPY {copy}s copy", "RENAME {copy}s copy"})
  void copy_isOwedWhatTheMergedGroupIsOwed(String command) {
    String key = command.split(" ", -1)[1];
    left.line("XADD " + key + " 1 f v1");
    heal();
    left.line("XGROUP CREATE " + key + " g 0");
    right.clock.advance(10);
    right.line("XGROUP CREATE " + key + " g $");
    heal();

    left.line(command);

    assertEquals(List.of("v1"), found(VALUE, left.line("XREADGROUP GROUP g c STREAMS copy >")));
  }

  @Test
  void lastDeliveredId_isBelowALateEntry_untilThatIsDelivered() {
    left.line("XGROUP CREATE s g $ MKSTREAM");
    heal();
    right.line("XADD s 2-5 f v1");
    left.line("XADD s 3 f v2");
    readNew(left);
    heal();

    assertEquals(List.of("2-4"), found(ID, left.line("XINFO GROUPS s")));
    assertEquals(List.of("v1"), readNew(left));
    assertEquals(List.of("3-0"), found(ID, left.line("XINFO GROUPS s")));
  }

  @Test
  void rewind_winsOverAConcurrentRead() {
    left.line("XADD s 1 f v1");
    left.line("XGROUP CREATE s g 0");
    heal();
    left.line("XGROUP SETID s g 0");
    readNew(right);

    heal();

    assertEquals(List.of("v1"), readNew(right));
  }

  @Test
  void deletionThatArrivesInPart_doesNotSetTheLastIdBack() {
    left.line("XADD s 1 f v1");
    heal();
    right.line("XADD s 9 f v2");
    left.clock.advance(10);
    left.line("XADD s 2 f v3");
    Console third = replica(2);
    third.coordinator.learnFrom(right.coordinator);
    Map<EntryId, Row> deletion = new HashMap<>();
    third.coordinator.onMade = made -> deletion.put(made.id(), made.after().row());
    third.line("XDEL s 9");
    right.coordinator.learnFrom(left.coordinator);

    deletion.forEach((id, row) -> {
      if (row.siblings().stream().noneMatch(one -> one.isLive(third.clock.wallMillis()))) {
        right.coordinator.learn(id, row);
      }
    });

    assertEquals(List.of("v1", "v3"), found(VALUE, right.line("XRANGE s - +")));
    assertTrue(right.line("XADD s 9 f v4").startsWith("-ERR The ID specified in XADD is equal"));
  }

  @Test
  void randomMerges_loseNoEntry_andRepeatNoId() {
    long first = Long.getLong("seed", Tier.firstSeed(1));
    for (long seed = first; seed < first + SEEDS; seed++) {
      assertDoesNotThrow(new Walk(seed)::run, "-Dseed=" + seed);
    }
  }

  /** The group g only reads, and must get all; the group h is treated in every way. */
  private static final class Walk {
    private static final List<String> OTHERS =
        List.of(
            "XGROUP CREATE s h 0",
            "XGROUP DESTROY s h",
            "XGROUP DELCONSUMER s h c",
            "XREADGROUP GROUP h c STREAMS s >",
            "XREADGROUP GROUP h c STREAMS s 0",
            "XAUTOCLAIM s h d 0 - COUNT 2",
            "XPENDING s h",
            "XINFO STREAM s FULL",
            "XTRIM s MAXLEN 25",
            "XTRIM s MAXLEN ~ 20");

    private final SplittableRandom random;
    private final List<Console> replicas = List.of(replica(0), replica(1), replica(2));
    private final List<Map.Entry<EntryId, Row>> sent = new ArrayList<>();
    private final List<StreamId> ids = new ArrayList<>();
    private final Set<StreamId> madeUp = new HashSet<>();
    private final Map<Console, StreamId> lastIds = new HashMap<>();
    private final Set<String> delivered = new HashSet<>();

    Walk(long seed) {
      this.random = new SplittableRandom(seed);
    }

    void run() throws ReplyException {
      for (Console replica : replicas) {
        replica.coordinator.onMade = made -> sent.add(Map.entry(made.id(), made.after().row()));
        replica.line("XGROUP CREATE s g 0 MKSTREAM");
      }
      for (int step = 0; step < 150; step++) {
        act(any(replicas), "v" + step);
      }
      replicas.forEach(this::learnAll);
      Console reader = any(replicas);
      delivered.addAll(readNew(reader));
      replicas.forEach(this::learnAll);

      List<String> missed = new ArrayList<>(found(VALUE, reader.line("XRANGE s - +")));
      missed.removeAll(delivered);
      assertEquals(List.of(), missed);
      for (Console replica : replicas) {
        assertEquals(List.of(), readNew(replica));
        assertEquals(
            reader.line("XINFO STREAM s FULL COUNT 0"),
            replica.line("XINFO STREAM s FULL COUNT 0"));
      }
    }

    private void act(Console at, String value) throws ReplyException {
      at.clock.advance(random.nextInt(8) == 0 ? 1 : 0);
      switch (random.nextInt(14)) {
        case 0, 1, 2, 3 -> add(at, value);
        case 4 -> at.line("XADD s " + (at.clock.wallMillis() + 1) + " f " + value);
        case 5, 6 ->
            delivered.addAll(
                found(
                    VALUE,
                    at.line("XREADGROUP GROUP g c COUNT " + random.nextInt(4) + " STREAMS s >")));
        case 7 -> at.line(ids.isEmpty() ? "XLEN s" : "XDEL s " + any(ids) + " " + any(ids));
        case 8, 9 -> at.line(any(OTHERS));
        case 10 -> {
          if (random.nextInt(4) == 0) {
            at.coordinator.restartAs(random.nextLong());
          }
        }
        default -> {
          for (int rows = random.nextInt(sent.size()); rows > 0; rows--) {
            Map.Entry<EntryId, Row> row = any(sent);
            at.coordinator.learn(row.getKey(), row.getValue());
          }
        }
      }
    }

    private void add(Console at, String value) throws ReplyException {
      StreamId id =
          StreamId.parse(found(ID, at.line("XADD s * f " + value)).get(0).getBytes(ISO_8859_1));
      assertTrue(madeUp.add(id), id + " came twice");
      assertTrue(id.isAfter(lastIds.getOrDefault(at, StreamId.MIN)), id + " does not ascend");
      lastIds.put(at, id);
      ids.add(id);
    }

    private void learnAll(Console at) {
      sent.forEach(row -> at.coordinator.learn(row.getKey(), row.getValue()));
    }

    private <T> T any(List<T> all) {
      return all.get(random.nextInt(all.size()));
    }
  }
}
