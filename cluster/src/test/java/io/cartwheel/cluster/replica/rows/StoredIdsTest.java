package io.cartwheel.cluster.replica.rows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StoredIdsTest {
  private static final int PARTITIONS = 4;
  private static final int KEYS = 400;

  private final List<Key> keys = new ArrayList<>();

  StoredIdsTest() {
    for (int i = 0; i < KEYS; i++) {
      keys.add(OneShard.key("key " + i));
    }
  }

  private static StoredIds idsOf(OneShard shard, RowSurvey survey) {
    StoredIds ids = new StoredIds(new Share(0, 1), PARTITIONS, survey, 10_000);
    shard.rows.listen(ids);
    shard.rows.lookup().skipAbsent(ids::isAbsent);
    return ids;
  }

  private static RowSurvey surveyOf(OneShard shard) {
    return shard.survey(PARTITIONS);
  }

  private static void change(OneShard shard, Key key, boolean toDelete) {
    shard.loop.execute(() ->
        shard.rows.update(
            List.of(key),
            rows -> List.of(toDelete ? StoredRow.ABSENT : shard.overwritten(rows.get(0), "value")),
            Durability.BUFFERED,
            () -> {}));
  }

  /** Also while partitions are surveyed, for the first time and again. */
  @Test
  void rowThatIsThere_isNeverTakenForAbsent() {
    int absent = 0;
    for (long seed = 1; seed <= 30; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      OneShard shard = new OneShard(seed);
      for (int i = 0; i < 100; i++) {
        change(shard, keys.get(random.nextInt(KEYS)), false);
      }
      shard.time.settle();
      RowSurvey survey = surveyOf(shard);
      StoredIds ids = idsOf(shard, survey);
      shard.loop.execute(() -> survey.start(List.of(ids)));
      for (int i = 0; i < 3_000; i++) {
        change(shard, keys.get(random.nextInt(KEYS)), random.nextBoolean());
        if (random.nextInt(8) == 0) {
          shard.time.advanceMillis(random.nextInt(4));
          for (Key key : keys) {
            boolean isAbsent = ids.isAbsent(key);
            absent += isAbsent ? 1 : 0;
            assertTrue(!isAbsent || shard.onDisk(key).isAbsent(), "seed " + seed + ": " + key);
          }
        }
      }
    }
    assertTrue(absent > 0, "nothing was ever known to be absent");
  }

  @Test
  void newKeys_areWrittenWithoutAskingTheEngine() {
    OneShard shard = new OneShard(1);
    RowSurvey survey = surveyOf(shard);
    StoredIds ids = idsOf(shard, survey);
    List<StoredRow> before = new ArrayList<>();
    shard.loop.execute(() -> before.add(shard.rows.lookup().latestVersions(keys.get(0))));
    shard.loop.execute(() -> survey.start(List.of(ids)));
    shard.time.advanceMillis(100);
    shard.loop.execute(() -> before.add(shard.rows.lookup().latestVersions(keys.get(0))));
    shard.time.settle();

    List<StoredRow> expected = new ArrayList<>();
    expected.add(null);
    expected.add(StoredRow.ABSENT);
    assertEquals(expected, before);
  }

  @Test
  void deletedRows_areForgottenInTime() {
    OneShard shard = new OneShard(1);
    RowSurvey survey = surveyOf(shard);
    StoredIds ids = idsOf(shard, survey);
    shard.loop.execute(() -> survey.start(List.of(ids)));
    keys.forEach(key -> change(shard, key, false));
    shard.time.advanceMillis(100);
    assertFalse(keys.stream().anyMatch(ids::isAbsent));

    keys.forEach(key -> change(shard, key, true));
    shard.time.advanceMillis(100);
    long known = keys.stream().filter(ids::isAbsent).count();
    assertTrue(known > KEYS / 4, known + " of " + KEYS);
  }
}
