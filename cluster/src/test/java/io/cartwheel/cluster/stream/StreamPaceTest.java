package io.cartwheel.cluster.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.kit.FakeFreshness;
import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.message.ExchangeMessages.LargeRow;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages.ReadRow;
import io.cartwheel.cluster.message.ReadMessages.RowRead;
import io.cartwheel.cluster.message.StreamMessages.FetchPage;
import io.cartwheel.cluster.message.StreamMessages.FetchedPage;
import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.replica.RowComparison;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.BackgroundThrottle;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How fast one shard fetches its partitions, in virtual time; the test plays the source. */
class StreamPaceTest {
  private static final NodeName SELF = new NodeName("a");
  private static final NodeName SOURCE = new NodeName("b");
  private static final int PARTITIONS = 8;
  private static final int PAGE_BYTES = 64 << 10;
  private static final int SILENCE_MILLIS = 2_000;
  private static final long MILLI = 1_000_000;

  private final OneShard one = new OneShard(11);
  private final FakeRing ring = new FakeRing(SELF, table(), OneShard.KEYSPACES);
  private final Shard shard = one.in(ring, (index, to, message) -> serve(message));
  private final ReplicaService replica = one.service(shard, new FakeFreshness());
  private final RateLimit limit = new RateLimit(one.time);
  private final StreamQueue queue =
      new StreamQueue(
          new StreamPorts(
              shard,
              replica.rows(0),
              replica.ranges(0),
              replica.hints(0),
              new StreamMeter(1, one.time, new MetricRegistry()),
              limit,
              new StreamPorts.Settings(PAGE_BYTES, SILENCE_MILLIS, 30_000)));

  private final NavigableMap<StorageKey, KeyedRow> theirs = new TreeMap<>();
  private final List<PageStream.End> ends = new ArrayList<>();
  private long bytesPerSecond;

  /** The source answers one request after the other, and takes this long for each. */
  private long answerMillis = 1;

  private long sourceIdleNanos;
  private int openPages;
  private int mostOpenPages;
  private int openLargeRows;
  private int mostOpenLargeRows;
  private int storedRows;
  private long storedBytes;
  private int slices;

  private static PartitionTable table() {
    List<NodeName> owners = List.of(SELF, SOURCE);
    return new PartitionTable(
        Collections.nCopies(PARTITIONS, new PartitionTable.Entry(1, SELF, owners, owners)));
  }

  @BeforeEach
  void start() {
    ring.reachable.add(SOURCE);
    limit.follow(() -> bytesPerSecond);
    replica.start();
    one.time.advanceMillis(1_000);
    sourceIdleNanos = one.time.monotonicNanos();
  }

  private void giveSource(int rows, int valueBytes) {
    Row row = one.foreign("v".repeat(valueBytes));
    for (int i = 0; i < rows; i++) {
      Key key = OneShard.key("k" + i);
      theirs.put(StorageKey.of(key), new KeyedRow(key, row));
    }
  }

  private boolean serve(Message message) {
    if (message instanceof FetchPage asked) {
      mostOpenPages = Math.max(mostOpenPages, ++openPages);
      answer(page(asked), () -> openPages--);
    } else if (message instanceof ReadRow asked) {
      mostOpenLargeRows = Math.max(mostOpenLargeRows, ++openLargeRows);
      Row row = theirs.get(StorageKey.of(asked.entry())).row();
      answer(new RowRead(asked.id(), true, row), () -> openLargeRows--);
    }
    return true;
  }

  private void answer(Message.Reply reply, Runnable onAnswered) {
    long now = one.time.monotonicNanos();
    sourceIdleNanos = Math.max(now, sourceIdleNanos) + answerMillis * MILLI;
    one.loop.schedule(
        (sourceIdleNanos - now) / MILLI,
        () -> {
          onAnswered.run();
          shard.calls().onReply(SOURCE, reply);
        });
  }

  private FetchedPage page(FetchPage asked) {
    List<KeyedRow> rows = new ArrayList<>();
    List<LargeRow> large = new ArrayList<>();
    StorageKey until = asked.to();
    long bytes = 0;
    for (KeyedRow row : theirs.subMap(asked.from(), asked.to()).values()) {
      if (bytes >= asked.maxBytes()) {
        until = StorageKey.of(row.entry());
        break;
      } else if (row.sizeBytes() > RowComparison.LARGE_BYTES) {
        large.add(new LargeRow(row.entry(), row.sizeBytes()));
      } else {
        rows.add(row);
        bytes += row.sizeBytes();
      }
    }
    return new FetchedPage(
        asked.id(), one.clock.now(), until, rows, List.of(), large, bytes, false);
  }

  private void fetchAll() {
    PageStream.Caller caller =
        new PageStream.Caller() {
          @Override
          public void onStored(int rows, long bytes) {
            storedRows += rows;
            storedBytes += bytes;
            slices++;
          }

          @Override
          public void onEnded(PageStream.End end) {
            ends.add(end);
          }

          @Override
          public boolean isWaiting() {
            return true;
          }
        };
    one.loop.execute(() -> {
      for (int p = 0; p < PARTITIONS; p++) {
        queue.add(new StreamSource(SOURCE, p, 1, false), new Cursor(p, PARTITIONS), caller);
      }
    });
  }

  /** Returns how many seconds that has taken. */
  private double awaitAll() {
    long begunNanos = one.time.monotonicNanos();
    one.time.runUntil(() -> ends.size() == PARTITIONS, 600_000);
    assertEquals(Collections.nCopies(PARTITIONS, PageStream.End.COMPLETE), ends);
    assertEquals(theirs.size(), storedRows);
    return (one.time.monotonicNanos() - begunNanos) / 1e9;
  }

  /** No further timer reports to the throttle, so the pause stays. */
  private void imposeLongestPause() {
    while (shard.admission().pauseMillis() < BackgroundThrottle.MAX_PAUSE_MILLIS) {
      shard.admission().onTimer(100 * MILLI);
    }
  }

  /** Each stored row takes this long on the loop. */
  private void chargeEachRow(long nanos) {
    replica.rows(0).listen((id, before, after) -> one.loop.hold(nanos));
  }

  /** A whole pause after each slice would allow 12,800. */
  @Test
  void cheapSlices_underTheLongestPause_exceed25600RowsASecond() {
    giveSource(20_000, 50);
    chargeEachRow(4_000);
    imposeLongestPause();

    fetchAll();

    double rowsPerSecond = theirs.size() / awaitAll();
    assertTrue(rowsPerSecond > 25_600, rowsPerSecond + " rows a second");
  }

  @Test
  void costlySlices_underTheLongestPause_leaveClientsHalfOfTheLoop() {
    giveSource(10_000, 50);
    chargeEachRow(400_000);
    imposeLongestPause();

    fetchAll();

    double busyShare = theirs.size() * 400e-6 / awaitAll();
    assertTrue(busyShare > 0.45 && busyShare < 0.52, "busy for " + busyShare);
  }

  @Test
  void concurrentStreams_storeOneSliceInATurn() {
    giveSource(10_000, 50);
    chargeEachRow(100_000);
    int[] staged = {0};
    replica
        .rows(0)
        .listen((id, before, after) ->
            assertTrue(++staged[0] - storedRows <= 256, "after " + slices + " slices"));

    fetchAll();

    assertTrue(theirs.size() * 100e-6 / awaitAll() > 0.9, "rests without a pause");
  }

  @Test
  void promptSource_isAskedForFourPagesAtOnce() {
    giveSource(10_000, 50);
    answerMillis = 50;

    fetchAll();

    awaitAll();
    assertEquals(StreamQueue.STREAMS_AT_ONCE, mostOpenPages);
  }

  /** The last of four requests would time out. */
  @Test
  void sourceThatSlowsDown_isAskedForOnePageAtATime() {
    giveSource(20_000, 50);
    fetchAll();
    one.time.runUntil(() -> storedRows > 2_000, 10_000);

    for (answerMillis = 100; answerMillis < 900; answerMillis += 200) {
      one.time.advanceMillis(2_000);
    }
    mostOpenPages = 0;

    awaitAll();
    assertEquals(1, mostOpenPages);
  }

  @Test
  void largeRows_comeOneAtATime_andWithinTheLimit() {
    giveSource(24, 300_000);
    bytesPerSecond = 3_000_000;
    answerMillis = 200;

    fetchAll();
    one.time.runUntil(() -> storedRows == 12, 60_000);
    answerMillis = 1;
    bytesPerSecond = 300_000;

    double seconds = awaitAll();
    assertTrue(seconds > 10 && seconds < 14, seconds + " s for 12 rows");
    assertEquals(1, mostOpenLargeRows);
  }

  @Test
  void limit_holdsForAllStreamsTogether_andFollowsChangesAtOnce() {
    giveSource(10_000, 1_000);
    bytesPerSecond = 100_000;

    fetchAll();

    assertEquals(1_000_000, bytesInTenSeconds(), 100_000);
    bytesPerSecond = 400_000;
    assertEquals(4_000_000, bytesInTenSeconds(), 400_000);
    bytesPerSecond = 1;
    assertEquals(0, bytesInTenSeconds(), 200_000);
    bytesPerSecond = 0;
    assertTrue(awaitAll() < 1);
  }

  private double bytesInTenSeconds() {
    long before = storedBytes;
    one.time.advanceMillis(10_000);
    return (double) (storedBytes - before);
  }
}
