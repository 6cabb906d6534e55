package io.cartwheel.cluster.replica.rows.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.DiskUsage;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReclaimerTest {
  private static final long MB = 1 << 20;
  private static final long IO_MILLIS = 100;

  private final SimulatedTime time = new SimulatedTime(1);
  private final FakeEventLoop loop = time.newLoop();
  private final MetricRegistry metrics = new MetricRegistry();
  private final Engine engine = new Engine();
  private long freeBytes = 100_000 * MB;
  private FreeSpace space;
  private Reclaimer reclaimer;

  @BeforeEach
  void start() {
    Executor io = task -> loop.schedule(IO_MILLIS, task);
    DiskSpace disk = () -> new DiskSpace.Reading(freeBytes, 10 * MB);
    space =
        new FreeSpace(
            disk.leaving(engine::compactionRoomBytes, 8 * MB), () -> 0, io, loop, metrics);
    reclaimer = new Reclaimer(engine, space, io, loop, time, metrics);
    space.start();
    pass(10);
  }

  @Test
  void anIdleNodeCompactsSoonAfterDeletes_andThenRests() {
    delete(200);
    pass(6);
    assertEquals(0, engine.garbageBytes);
    pass(10);
    int flushes = engine.flushes;
    pass(600);
    assertEquals(1, compactions());
    assertEquals(flushes, engine.flushes);
  }

  @Test
  void aLongCompaction_isCheckedOncePerWrite_andAgainAtItsEnd() {
    engine.steps = 200;
    delete(200);
    assertTrue(time.runUntil(() -> !engine.stepMillis.isEmpty(), 10_000));
    int flushes = engine.flushes;
    delete(1);
    pass(30);
    assertEquals(0, compactions());
    assertEquals(flushes + 1, engine.flushes);
    pass(20);
    assertEquals(1, compactions());
    assertEquals(flushes + 2, engine.flushes);
  }

  @Test
  void underWritesItTakesMoreGarbage_andPausesBetweenSteps() {
    delete(200);
    writeFor(130);
    assertEquals(0, compactions());
    delete(400);
    writeFor(70);
    assertEquals(1, compactions());
    assertTrue(engine.stepMillis.get(1) - engine.stepMillis.get(0) >= 2 * IO_MILLIS);
  }

  @Test
  void underManyReadsTheCheckWaitsForItsMinute_andStepsPauseLonger() {
    reclaimer.yieldTo(time::wallMillis);
    int flushes = engine.flushes;
    delete(200);

    pass(40);
    assertEquals(flushes, engine.flushes);

    pass(30);
    assertEquals(1, compactions());
    assertTrue(engine.stepMillis.get(1) - engine.stepMillis.get(0) >= 5 * IO_MILLIS);
  }

  @Test
  void aFewReads_delayNothing() {
    reclaimer.yieldTo(() -> time.wallMillis() / 100);
    delete(200);

    pass(6);

    assertEquals(1, compactions());
  }

  @Test
  void aLowDiskIsCompactedForLittleGain_alsoIfTheFlushFindsNoRoom() {
    delete(50);
    pass(120);
    assertEquals(0, compactions());
    freeBytes = 0;
    engine.isFlushRefused = true;
    delete(1);
    pass(5);
    assertEquals(1, compactions());
  }

  @Test
  void fruitlessCompactionsBackOff_butNewDeletesAreNotHeldUp() {
    engine.stuckBytes = 300 * MB;
    delete(300);
    pass(3_600);
    long fruitless = compactions();
    assertTrue(fruitless > 2 && fruitless < 12, "" + fruitless);
    delete(300);
    pass(6);
    assertEquals(fruitless + 1, compactions());
  }

  @Test
  void whatPinsKeep_isCompactedOnce_andNewDeletesAreNotHeldUp() {
    reclaimer.onPins(true);
    engine.stuckBytes = 300 * MB;
    delete(300);
    pass(3_600);
    assertEquals(1, compactions());
    delete(300);
    pass(6);
    assertEquals(2, compactions());
  }

  @Test
  void aRequestCompactsWhateverTheEstimate_alsoDuringAnotherCompaction() {
    reclaimer.compact();
    assertEquals(1, metrics.getGauges().get(Reclaimer.COMPACTING).getValue());
    assertTrue(time.runUntil(() -> !engine.stepMillis.isEmpty(), 1_000));
    reclaimer.compact();
    pass(3);
    assertEquals(2, compactions());
    assertEquals(0, metrics.getGauges().get(Reclaimer.COMPACTING).getValue());
  }

  @Test
  void theEnginesRoomIsKeptFree_andABurstIsNoticedBeforeTheNextSecond() {
    engine.budgetBytes = 100 * MB;
    freeBytes = 180 * MB;
    pass(2);
    assertFalse(space.isLow());
    int flushes = engine.flushes;
    freeBytes = 90 * MB;
    space.onWritten(90 * MB);
    time.advanceMillis(3 * IO_MILLIS);
    assertTrue(space.isLow());
    assertEquals(flushes + 1, engine.flushes);
  }

  @Test
  void deletesThatReachTheEnginesRoom_waitForACompaction_andThenGoOn() {
    engine.budgetBytes = 100 * MB;
    freeBytes = 124 * MB;
    pass(2);

    while (space.admitsWrite() || !space.awaitsCompaction()) {
      writeTombstonesIfAdmitted();
      assertTrue(freeBytes >= engine.budgetBytes, freeBytes + " bytes are free");
    }
    assertEquals(0, compactions());
    freeBytes = 124 * MB;

    assertTrue(time.runUntil(() -> compactions() == 1 && space.admitsWrite(), 1_000));
  }

  @Test
  void afterAnotherProgramHasTakenTheRoom_eachCompactionAdmitsSomeDeletes() {
    engine.budgetBytes = 100 * MB;
    freeBytes = 50 * MB;
    pass(2);

    for (int i = 0; i < 1_000 && compactions() < 3; i++) {
      writeTombstonesIfAdmitted();
    }

    assertEquals(3, compactions());
    assertEquals(3, creditsUsed());
  }

  @Test
  void tombstonesThatOutgrowTheirRows_areAdmittedEverMoreRarely() {
    engine.budgetBytes = 100 * MB;
    freeBytes = 50 * MB;
    pass(2);

    for (int i = 0; i < 10_000; i++) {
      writeTombstonesIfAdmitted();
      engine.sizeBytes = 1_000 * MB + space.writtenBytes() / 10;
    }

    // The credits of the start and of the first compaction, and those after 10, 20 and 40 s.
    assertEquals(5, creditsUsed());
  }

  /** A credit is an eighth of a quarter of the engine's room. */
  private long creditsUsed() {
    return Math.round(32.0 * space.writtenBytes() / engine.budgetBytes);
  }

  /** They take room twice, in the log and in the engine. */
  private void writeTombstonesIfAdmitted() {
    if (space.admitsWrite()) {
      freeBytes -= MB / 4;
      space.onWritten(MB / 8);
    }
    time.advanceMillis(10);
  }

  private void delete(long megabytes) {
    engine.bufferedGarbageBytes += megabytes * MB;
    space.onWritten(1_000);
  }

  private void writeFor(int seconds) {
    for (int i = 0; i < seconds; i++) {
      space.onWritten(1_000);
      pass(1);
    }
  }

  private void pass(int seconds) {
    time.advanceMillis(seconds * 1_000L);
  }

  private long compactions() {
    return metrics.counter(Reclaimer.COMPACTIONS).getCount();
  }

  /** A gigabyte of files without rows. */
  private final class Engine implements StorageEngine {
    final List<Long> stepMillis = new ArrayList<>();
    long bufferedGarbageBytes;
    long garbageBytes;
    long stuckBytes;
    long sizeBytes = 1_000 * MB;
    long budgetBytes;
    int flushes;
    int steps = 3;
    boolean isFlushRefused;

    @Override
    public void flush() {
      if (isFlushRefused) {
        throw new DiskFullException(Path.of("data"), null);
      }
      flushes++;
      garbageBytes += bufferedGarbageBytes;
      bufferedGarbageBytes = 0;
    }

    @Override
    public DiskUsage diskUsage() {
      return new DiskUsage(sizeBytes, garbageBytes);
    }

    @Override
    public Compaction compaction() {
      Compaction step = Compaction.once(() -> stepMillis.add(time.wallMillis()));
      List<Compaction> all = new ArrayList<>(Collections.nCopies(steps - 1, step));
      all.add(Compaction.once(() -> garbageBytes = stuckBytes));
      return Compaction.inOrder(all);
    }

    @Override
    public long compactionRoomBytes() {
      return budgetBytes;
    }

    @Override
    public byte[] get(Table table, byte[] key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] getIfWarm(Table table, byte[] key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public StorageIterator iterate(Table table, byte[] from, byte[] to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void checkpoint(Path target) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long approximateSizeBytes(Table table, byte[] from, byte[] to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public WriteBatch newBatch() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void sync() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
      throw new UnsupportedOperationException();
    }
  }
}
