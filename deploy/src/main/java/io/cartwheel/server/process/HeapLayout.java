package io.cartwheel.server.process;

import io.cartwheel.cluster.environment.Footprint;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.storage.HeapArrays;
import java.util.Map;

/** Divides the heap between the node's total, the storage engines and the JVM. */
final class HeapLayout {
  private static final long MIB = 1 << 20;

  /** One part in this many is for the garbage collector, and for copies made within one step. */
  private static final int COLLECTOR_SHARE = 5;

  /** About what an idle node holds. */
  private static final long IDLE_BYTES = 32 * MIB;

  /** With the default {@code row-cache-size}, this lets whole rows reach two fifths of the heap. */
  private static final int ROW_GROWTH_PERCENT = 43;

  private HeapLayout() {}

  static NodeMemory memoryOf(Settings settings, long heapBytes, long writeBufferBytes) {
    long leftBytes = heapBytes - heapBytes / COLLECTOR_SHARE - IDLE_BYTES - writeBufferBytes;
    HeapArrays arrays = HeapArrays.running();
    return new NodeMemory(
        Math.max(heapBytes / 4, leftBytes),
        mayRowsGrow(settings) ? heapBytes / 100 * ROW_GROWTH_PERCENT : 0,
        new Footprint(arrays::footprint, arrays::maxFootprint));
  }

  /** Not if the operator has asked for a small cache, or an engine needs the heap for its data. */
  private static boolean mayRowsGrow(Settings settings) {
    long defaultBytes = new Settings(Map.of()).bytes("row-cache-size");
    return settings.bytes("row-cache-size") >= defaultBytes && settings.engines().isOnlyRocksDb();
  }
}
