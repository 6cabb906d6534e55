package io.cartwheel.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.memory.CacheMemory;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.server.settings.Settings;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeapLayoutTest {
  private static final long MIB = 1 << 20;

  /** What the parallel collector reports for -Xmx4g. */
  private static final long HEAP_BYTES = 3_641 * MIB;

  private static NodeMemory memoryWith(Map<String, String> texts) {
    Settings settings = new Settings(texts);
    long writeBufferBytes =
        NodeRole.of(settings, Path.of("data"), null).writeBufferBytes(HEAP_BYTES);
    return HeapLayout.memoryOf(settings, HEAP_BYTES, writeBufferBytes);
  }

  @Test
  void rowsMayTakeOverAThirdOfTheHeap() {
    CacheMemory caches = memoryWith(Map.of()).caches();

    assertTrue(Math.min(caches.rowGrowthBytes(), caches.shardLimitBytes()) > 4_096 * MIB / 3);
  }

  @Test
  void rowsKeepToTheirSetting_ifItIsLowered_orTheEngineNeedsTheHeap() {
    assertEquals(0, memoryWith(Map.of("row-cache-size", "1mb")).caches().rowGrowthBytes());
    assertEquals(0, memoryWith(Map.of("storage.engine", "memory-log")).caches().rowGrowthBytes());
  }

  @Test
  void largerWriteBuffer_comesOutOfTheTotal() {
    assertEquals(
        memoryWith(Map.of()).totalBytes() - 256 * MIB,
        memoryWith(Map.of("storage.rocksdb.log-buffer-size", "512MiB")).totalBytes());
  }
}
