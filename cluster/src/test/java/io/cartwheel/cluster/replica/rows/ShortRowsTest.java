package io.cartwheel.cluster.replica.rows;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.FakeEngine;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which cold rows are read by many threads at once. */
class ShortRowsTest {
  private static final int PARTITIONS = 4;
  private static final int THREADS = 16;
  private static final String LONG = "v".repeat(ShortRows.MAX_BYTES);

  private final FakeEngine engine = new FakeEngine();
  private final OneShard shard = new OneShard(1, engine);
  private final ShortRows shortRows = new ShortRows(PARTITIONS);

  private static List<Key> keysOf(int partition, int count) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> OneShard.key("key " + i))
        .filter(key -> key.partition(PARTITIONS) == partition)
        .limit(count)
        .toList();
  }

  private void write(Key key, String value) {
    shard.loop.execute(() -> shard.tryUpdate(key, row -> shard.overwritten(row, value), () -> {}));
    shard.time.advanceMillis(100);
  }

  private void listen(int threads) {
    engine.readThreads = threads;
    shard.rows.listen(shortRows);
    shard.rows.lookup().readManyAtOnce(shortRows::isShort);
  }

  private void survey() {
    RowSurvey survey = shard.survey(PARTITIONS);
    shard.loop.execute(() -> survey.start(List.of(shortRows)));
    shard.time.advanceMillis(100);
  }

  /** Reads cold rows in one turn; returns how many tasks the threads for short rows got. */
  private int readerTasks(List<Key> keys) {
    int before = shard.readerTasks;
    List<Key> read = new ArrayList<>();
    keys.forEach(shard::evict);
    shard.loop.execute(() -> keys.forEach(key -> shard.rows.read(key, row -> read.add(key))));
    shard.time.advanceMillis(100);
    assertEquals(keys.size(), read.size());
    return shard.readerTasks - before;
  }

  @Test
  void shortRows_areSpreadOverAllThreads_onceTheyAreKnownToBeShort() {
    listen(THREADS);
    assertEquals(0, readerTasks(keysOf(0, 10)));

    survey();
    assertEquals(10, readerTasks(keysOf(0, 10)));
    assertEquals(THREADS, readerTasks(keysOf(0, 5 * THREADS)));
  }

  @Test
  void longRow_keepsItsPartitionFromThoseThreads_whetherItWasStoredBeforeTheStartOrSince() {
    write(keysOf(0, 1).get(0), LONG);
    listen(THREADS);
    survey();
    write(keysOf(1, 1).get(0), LONG);
    write(keysOf(2, 1).get(0), "short");

    assertEquals(0, readerTasks(keysOf(0, 10)));
    assertEquals(0, readerTasks(keysOf(1, 10)));
    assertEquals(10, readerTasks(keysOf(2, 10)));
  }

  @Test
  void engineWithoutAUseForMoreThreads_getsNone() {
    listen(0);
    survey();

    assertEquals(0, readerTasks(keysOf(0, 10)));
  }
}
