package io.cartwheel.cluster.replica.rows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.kit.FakeEngine;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
import io.cartwheel.cluster.replica.rows.load.ColdRows;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.RowBound;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Steps on several cold rows, of which there is room for two. */
class BoundRowsTest {
  private static final StoredRow ROW =
      new StoredRow(
          Row.EMPTY.with(
              new Sibling(
                  new Dot(1, 1),
                  1,
                  Sibling.NO_EXPIRY,
                  Sibling.STRING,
                  Sibling.Form.VALUE,
                  new byte[1_000],
                  new RequestId(1, 1),
                  false)),
          null);

  private final List<String> log = new ArrayList<>();
  private final ColdRows cold =
      new ColdRows(
          10, id -> {}, id -> null, new StorageMetrics(new MetricRegistry(), new FakeEngine()));

  private static List<Key> keys(String letters) {
    return letters.chars().mapToObj(Character::toString).map(TestUpdates::key).toList();
  }

  private void submit(String letters) {
    RowBound bound =
        new RowBound(
            2 * ROW.row().sizeBytes(),
            () -> log.add(letters + " too large"),
            () -> log.add(letters + " crowded"));
    cold.submit(keys(letters), rows -> log.add(letters), false, bound);
  }

  private void load(String letters) {
    keys(letters).forEach(key -> cold.onLoaded(key, ROW));
  }

  @Test
  void stepWithTooMuch_isGivenUp_andWhoWaitedBehindItGoesOn() {
    submit("abcd");
    cold.submit(TestUpdates.key("a"), row -> log.add("read"), false);
    load("abcd");
    assertEquals(List.of("abcd too large", "read"), log);
    assertTrue(keys("abcd").stream().noneMatch(cold::isAwaited));
  }

  @Test
  void stepsWithTooMuchTogether_takeTurns() {
    submit("ab");
    submit("cd");
    load("acdb");
    submit("cd");
    load("cd");
    assertEquals(List.of("cd crowded", "ab", "cd"), log);
    assertEquals(0, cold.waiting());
  }
}
