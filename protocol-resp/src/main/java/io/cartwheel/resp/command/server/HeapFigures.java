package io.cartwheel.resp.command.server;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;

/** What the JVM says of the heap, in bytes. */
final class HeapFigures {
  private HeapFigures() {}

  /** What objects take, those included that are garbage but not collected yet. */
  static long used() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }

  /** What survived the latest collection of each part of the heap. */
  static long afterCollection() {
    long survived = 0;
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      MemoryUsage usage = pool.getCollectionUsage();
      if (pool.getType() == MemoryType.HEAP && usage != null) {
        survived += usage.getUsed();
      }
    }
    return survived;
  }

  /** The most that objects have ever taken: of each part of the heap, whenever that was. */
  static long peak() {
    long peak = 0;
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      if (pool.getType() == MemoryType.HEAP && pool.getPeakUsage() != null) {
        peak += pool.getPeakUsage().getUsed();
      }
    }
    return Math.max(peak, used());
  }
}
