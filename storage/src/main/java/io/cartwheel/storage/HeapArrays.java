package io.cartwheel.storage;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/**
 * How much of the heap a large byte array takes, which depends on the garbage collector. Collectors
 * with short pauses divide the heap into regions. No small array spans two of them, and a large one
 * has its regions to itself, so either can waste as much again as its length.
 *
 * @param sharedBytes the size of the regions that arrays share; 0 if the heap has no regions
 * @param maxSharingBytes larger arrays get regions of their own
 * @param ownBytes the size of those regions
 */
public record HeapArrays(long sharedBytes, long maxSharingBytes, long ownBytes) {
  /** For the serial and the parallel collector, which put each array right after the last. */
  public static final HeapArrays CONTIGUOUS = new HeapArrays(0, 0, 0);

  /** Leave this much of a power of two, and a whole number of such arrays fills a region. */
  public static final int HEADER_BYTES = 64;

  /** No array takes more than this many times its length. */
  private static final int WORST_RATIO = 2;

  private static final int OBJECT_HEADER_BYTES = 16;
  private static final long MIB = 1 << 20;
  private static final HeapArrays ZGC = new HeapArrays(32 * MIB, 4 * MIB, 2 * MIB);

  /** Holds the answer, since asking the JVM loads classes that a tool may never need. */
  private static final class Running {
    static final HeapArrays ARRAYS = ask();
  }

  public static HeapArrays g1(long regionBytes) {
    return new HeapArrays(regionBytes, regionBytes / 2, regionBytes);
  }

  /** The layout of the collector that this process runs with. */
  public static HeapArrays running() {
    return Running.ARRAYS;
  }

  private static HeapArrays ask() {
    if (option("UseG1GC").equals("true")) {
      return g1(Long.parseLong(option("G1HeapRegionSize")));
    }
    return option("UseZGC").equals("true") ? ZGC : CONTIGUOUS;
  }

  private static String option(String name) {
    try {
      HotSpotDiagnosticMXBean jvm =
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      return jvm == null ? "" : jvm.getVMOption(name).getValue();
    } catch (IllegalArgumentException unknownToThisJvm) {
      return "";
    }
  }

  /** What each of many arrays of this length takes. */
  public long footprint(long length) {
    if (sharedBytes == 0) {
      return length;
    }
    long size = length + OBJECT_HEADER_BYTES;
    return size > maxSharingBytes
        ? (size + ownBytes - 1) / ownBytes * ownBytes
        : sharedBytes / (sharedBytes / size);
  }

  /** The most that arrays of unknown lengths take, if the lengths have this sum. */
  public long maxFootprint(long totalBytes) {
    return sharedBytes == 0 ? totalBytes : WORST_RATIO * totalBytes;
  }
}
