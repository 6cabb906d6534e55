package io.cartwheel.cluster.replica.rows;

import static io.cartwheel.cluster.kit.OneShard.key;
import static io.cartwheel.cluster.kit.OneShard.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.replica.rows.cache.RowCache;
import io.cartwheel.cluster.replica.rows.cache.RowCaches;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A row is no longer on the heap, nor in the engine's cache, but its versions are known. */
class ColdVersionsTest {
  private static final Key KEY = key("k");

  /** With room for versions, and none for a row as long as this one. */
  private final OneShard shard = new OneShard(1, Unbounded.rowLimits(4, 60_000));

  private final RowStore rows = shard.rows;
  private final List<String> log = new ArrayList<>();

  @BeforeEach
  void write() {
    shard.loop.execute(() -> overwrite(StoredRow.ABSENT, "x".repeat(1_000)));
    shard.time.settle();
    shard.evict(KEY);
    log.clear();
  }

  private void overwrite(StoredRow before, String value) {
    rows.stage(KEY, before, shard.overwritten(before, value));
    rows.then(Durability.BUFFERED, () -> log.add("stored"));
  }

  @Test
  void row_isOverwrittenWithoutBeingRead() {
    StoredRow before = shard.onDisk(KEY);
    shard.loop.execute(() -> overwrite(rows.lookup().latestVersions(KEY), "new"));
    shard.time.settle();

    assertEquals(List.of("stored"), log);
    assertEquals("new", text(shard.onDisk(KEY)));
    assertEquals(before.mint().actor(), shard.onDisk(KEY).mint().actor());
    assertEquals(1, shard.onDisk(KEY).row().context().size());
  }

  @Test
  void versions_areReadAtOnce() {
    shard.loop.execute(() -> assertTrue(rows.tryReadVersions(KEY, row -> log.add(text(row)))));
    shard.time.settle();
    assertEquals(List.of("-"), log);
  }

  @Test
  void aRowWithoutValues_isReadFromItsVersions() {
    shard.loop.execute(() -> overwrite(rows.lookup().latestVersions(KEY), null));
    shard.time.settle();
    for (int i = 0; i < 300; i++) {
      Key other = key("other" + i);
      shard.loop.execute(
          () -> shard.tryUpdate(other, row -> shard.overwritten(row, "v"), () -> {}));
      shard.time.settle();
    }
    shard.evict(KEY);

    assertNull(rows.lookup().find(KEY));
    assertEquals(shard.onDisk(KEY), rows.lookup().warm(KEY));
  }

  @Test
  void roomForVersionsAlone_isEnough() {
    RowCache cache = RowCaches.ofOnlyShard(0, 10_000);
    StoredRow row = shard.onDisk(KEY);
    byte[] bytes = RowCodec.encode(row);
    cache.put(KEY, 1, bytes, 0, bytes.length);

    assertNull(cache.get(KEY));
    assertEquals(new StoredRow(row.row().versionsOnly(), row.mint()), cache.versions(KEY));
  }

  @Test
  void step_getsTheValuesThatItNeeds() {
    shard.loop.execute(() -> shard.tryUpdate(KEY, row -> seen(row), () -> log.add("stored")));
    shard.time.settle();
    assertEquals(List.of(), log);
    shard.time.advanceMillis(10);
    assertEquals(List.of("1000 bytes", "stored"), log);
  }

  @Test
  void step_thatNeedsNoValues_isNotHeldUp() {
    PeerUpdates.Step step =
        new PeerUpdates.Step() {
          @Override
          public StoredRow apply(StoredRow row) {
            return seen(row);
          }

          @Override
          public boolean needsValues(StoredRow versions) {
            return false;
          }
        };
    shard.loop.execute(
        () -> new PeerUpdates(rows).tryUpdate(KEY, 0, step, false, () -> log.add("stored")));
    shard.time.settle();
    assertEquals(List.of("0 bytes", "stored"), log);
  }

  /** The peer knows more, but the value that it has stripped survives the merge here. */
  @Test
  void newerRowWithAStrippedSibling_isMergedWithTheValue() {
    Row ours = shard.onDisk(KEY).row();
    Row concurrent = new OneShard(2).overwritten(StoredRow.ABSENT, "concurrent").row();
    Row theirs = ours.withEach(Sibling::stripped).merge(concurrent);

    shard.loop.execute(() ->
        new PeerUpdates(rows)
            .tryMerge(
                List.of(new KeyedRow(KEY, theirs)),
                stored -> List.of(stored.get(0).merge(theirs)),
                () -> log.add("stored")));
    shard.time.advanceMillis(10);

    assertEquals(List.of("stored"), log);
    assertEquals(2, theirs.count());
    assertEquals(ours.merge(concurrent), shard.onDisk(KEY).row());
  }

  /** Whoever came first must be served first. */
  @Test
  void rowThatSomethingWaitsFor_isNotOverwrittenMeanwhile() {
    shard.loop.execute(() -> {
      rows.read(KEY, row -> log.add("read"));
      assertEquals(null, rows.lookup().latestVersions(KEY));
    });
    shard.time.advanceMillis(10);
    assertEquals(List.of("read"), log);
  }

  private StoredRow seen(StoredRow row) {
    log.add(row.row().sibling(0).valueBytes() + " bytes");
    return row;
  }
}
