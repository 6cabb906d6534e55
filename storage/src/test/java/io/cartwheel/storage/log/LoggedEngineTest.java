package io.cartwheel.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What happens at the bounds of the buffer and of the log, while the engine behind is slow. */
@Timeout(60)
class LoggedEngineTest {
  private static final Table ROWS = new Table("rows");
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int LOG_BYTES = 1 << 20;

  @TempDir Path directory;

  /** Each load of the engine behind takes one. */
  private final Semaphore loads = new Semaphore(1);

  /** Then each row that it takes does, too; null for none. */
  private volatile Semaphore perRow;

  private volatile boolean fails;
  private volatile boolean computes;
  private StorageEngine engine;

  @BeforeEach
  void open() {
    engine =
        LoggedEngine.open(
            heldUp(StorageEngines.open("memory", directory, List.of(ROWS), Map.of())),
            directory,
            List.of(ROWS),
            new LogSettings(BUFFER_BYTES, LOG_BYTES, LOG_BYTES / 16, false, ""));
  }

  private StorageEngine heldUp(StorageEngine behind) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("load")) {
                loads.acquireUninterruptibly();
                while (computes) {
                  Thread.onSpinWait();
                }
                if (fails) {
                  throw new StorageException("the disk has had enough");
                }
                if (perRow != null) {
                  for (Object row : (Iterable<?>) arguments[1]) {
                    assertNotNull(row);
                    perRow.acquireUninterruptibly();
                  }
                }
              }
              return method.invoke(behind, arguments);
            });
  }

  @AfterEach
  void close() {
    computes = false;
    loads.release(1_000_000);
    engine.close();
  }

  @Test
  void tryWrite_refusesAtTheBoundOfTheBuffer_andTakesWritesAgainWhenTheEngineHasCaughtUp() {
    int taken = fill();
    assertTrue(taken > BUFFER_BYTES / 2_000 && taken <= BUFFER_BYTES / 1_000, "taken: " + taken);
    assertEquals(1L, engine.gauges().get("log-stopped"));
    assertNull(engine.get(ROWS, key(taken)), "nothing of what was refused is there");
    assertEquals(1_000, engine.getIfWarm(ROWS, key(0)).length, "reads go on");
    assertEquals(taken, count());

    loads.release();
    while (!tryPut(taken, 1_000)) {
      Thread.onSpinWait();
    }
    assertEquals(taken + 1, count());
  }

  @Test
  void anEngineThatComputesMakesProgress_thoughItTakesNoRow() {
    int taken = fill();
    long waiting = engine.progress();
    computes = true;
    loads.release();
    while (engine.progress() == waiting) {
      assertFalse(Thread.interrupted(), "no progress in time");
    }
    assertFalse(tryPut(taken, 1_000));
  }

  /** Else who writes more than the engine takes would wait as long as it takes for half of all. */
  @Test
  void aSlowEngineMakesRoomWithEachRowThatItTakes() {
    int taken = fill();
    perRow = new Semaphore(0);
    loads.release();
    int steps = 0;
    for (int row = 0; row < BUFFER_BYTES / 2_000; row++) {
      perRow.release();
      int before = taken;
      long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(20);
      while (taken == before && System.nanoTime() < deadline) {
        taken += tryPut(taken, 1_000) ? 1 : 0;
      }
      steps += taken > before ? 1 : 0;
    }
    perRow.release(1_000_000);
    assertTrue(steps >= 3, "room came in " + steps + " steps");
  }

  @Test
  void write_waitsAtTheBoundUntilTheEngineHasCaughtUp() throws Exception {
    int taken = fill();
    CompletableFuture<Void> write =
        CompletableFuture.runAsync(() -> {
          try (WriteBatch batch = engine.newBatch()) {
            batch.put(ROWS, key(taken), new byte[1]);
            engine.write(batch, Durability.SYNCED);
          }
        });
    assertNull(engine.get(ROWS, key(taken)));
    assertFalse(write.isDone());
    loads.release();
    write.get(60, TimeUnit.SECONDS);
    assertEquals(1, engine.get(ROWS, key(taken)).length);
  }

  @Test
  void aRowThatChangesAllTheTimeTakesTheBufferOnce_andTheLogHasABoundToo() {
    int taken = 0;
    while (tryPut(0, 1_000)) {
      taken++;
      assertTrue(engine.gauges().get("log-buffer-used-bytes") < 4_000);
    }
    assertTrue(taken > LOG_BYTES / 2_000 && taken < LOG_BYTES / 1_000, "taken: " + taken);
    assertEquals(1, count());
  }

  @Test
  void aRowIsKeptTwice_onlyWhileAWalkIsOpen() {
    for (int i = 0; i < 20; i++) {
      assertTrue(tryPut(0, 1_000));
      assertEquals(1, count());
    }
    assertTrue(engine.gauges().get("log-buffer-used-bytes") < 2_000);

    try (StorageIterator before = engine.iterate(ROWS, null, null)) {
      assertTrue(tryPut(0, 999));
      assertTrue(before.next());
      assertEquals(1_000, before.value().length);
    }
  }

  @Test
  void aSnapshotShowsItsMomentWhileRowsMoveToTheEngine() {
    int taken = fill();
    try (StorageIterator before = engine.iterate(ROWS, null, null)) {
      loads.release(1_000_000);
      for (int i = 0; i < 10 * taken; i++) {
        while (!tryPut(i % (2 * taken), 1)) {
          Thread.onSpinWait();
        }
      }
      int seen = 0;
      while (before.next()) {
        assertEquals(1_000, before.value().length);
        seen++;
      }
      assertEquals(taken, seen);
    }
    assertEquals(2 * taken, count());
  }

  @Test
  void whereTheEngineFailsNothingIsAcceptedAnyMore() {
    fails = true;
    fill();
    try (WriteBatch batch = engine.newBatch()) {
      batch.put(ROWS, key(0), new byte[1]);
      CompletableFuture<Void> waiting =
          CompletableFuture.runAsync(() -> engine.write(batch, Durability.BUFFERED));
      loads.release();
      Exception failure = assertThrows(Exception.class, () -> waiting.get(60, TimeUnit.SECONDS));
      assertTrue(failure.getMessage().contains("the disk has had enough"), "" + failure);
    }
    assertThrows(StorageException.class, () -> engine.get(ROWS, key(0)));
    assertThrows(StorageException.class, engine::sync);
    assertThrows(StorageException.class, () -> tryPut(0, 1));
  }

  /** Puts rows of 1,000 bytes until no more are taken; returns how many were. */
  private int fill() {
    int taken = 0;
    while (tryPut(taken, 1_000)) {
      taken++;
    }
    return taken;
  }

  private boolean tryPut(int number, int bytes) {
    try (WriteBatch batch = engine.newBatch()) {
      batch.put(ROWS, key(number), new byte[bytes]);
      return engine.tryWrite(batch, Durability.BUFFERED);
    }
  }

  private int count() {
    int count = 0;
    try (StorageIterator rows = engine.iterate(ROWS, null, null)) {
      while (rows.next()) {
        count++;
      }
    }
    return count;
  }

  private static byte[] key(int number) {
    return ("key" + number).getBytes(UTF_8);
  }
}
