package io.cartwheel.resp.lua;

import org.jspecify.annotations.Nullable;

/**
 * Counts the work and the memory of one run of a script, and reports both to a {@link Supervisor},
 * which may end the run. The counts are the same on every machine. For one thread.
 *
 * <p>Garbage does not count as memory. As a collector would, the meter adds up allocations until
 * they pass a threshold, then measures what the script can still reach, and sets the next threshold
 * in proportion to that. So measuring costs a constant amount per allocated byte.
 */
public final class Meter {
  /** About what the objects take that are behind an entry, a string without its bytes, a table. */
  public static final int OBJECT_BYTES = 48;

  /** So much memory a run may use without asking. */
  public static final int FREE_BYTES = 256 << 10;

  private static final int REPORT_EVERY_WORK = 1_024;
  private static final int SLOW_CALL_WORK = 128;

  /**
   * An instruction can compare two long strings, or walk a chain of colliding keys. So it counts
   * one more unit of work for every 16 KB that the script holds.
   */
  private static final int HELD_BYTES_PER_WORK_BITS = 14;

  /** Keeps a script with a large heap from reporting after each instruction. */
  private static final int MAX_INSTRUCTION_WORK = 256;

  /** Longer arrays cannot be allocated. */
  private static final long MAX_ALLOCATION_BYTES = 1 << 30;

  /** Decides whether a run may go on. Its methods throw {@link Halt} if not. */
  public interface Supervisor {
    /**
     * Called about every thousand units of work.
     *
     * @param work in all, where a simple instruction counts 1
     */
    void onWork(long work);

    /** The run may hold up to so many bytes until the next call. */
    default void onMemory(long bytes) {}
  }

  /** The values of a run. */
  interface Heap {
    void onAllocated(long bytes);

    long reachableBytes();
  }

  private final Supervisor supervisor;
  private @Nullable Heap heap;
  private long work;
  private long nextReportWork = REPORT_EVERY_WORK;
  private long bytes;
  private long nextMeasureBytes = FREE_BYTES;

  public Meter(Supervisor supervisor) {
    this.supervisor = supervisor;
  }

  /** Without a heap, everything that was allocated counts as held. */
  void measure(Heap ofRun) {
    heap = ofRun;
  }

  public long work() {
    return work;
  }

  /** One instruction, which may look into a table or compare strings. */
  public void onInstruction() {
    onWork(Math.min(1 + (bytes >> HELD_BYTES_PER_WORK_BITS), MAX_INSTRUCTION_WORK));
  }

  /** Work that takes about as long as so many simple instructions. */
  public void onWork(long count) {
    work += count;
    if (work >= nextReportWork) {
      nextReportWork = work + REPORT_EVERY_WORK;
      supervisor.onWork(work);
    }
  }

  /** A command is about to be called, or an error to be caught. */
  public void onSlowCall() {
    onWork(SLOW_CALL_WORK);
  }

  /** So many bytes are about to be allocated. */
  public void onBytes(long count) {
    onWork(count >> 6);
    bytes += count;
    if (bytes > nextMeasureBytes) {
      bytes = heap == null ? bytes : heap.reachableBytes() + count;
      nextMeasureBytes = bytes + Math.max(FREE_BYTES, bytes / 2);
      supervisor.onMemory(nextMeasureBytes);
      if (count > MAX_ALLOCATION_BYTES) {
        throw Halt.beyond("1 GB in one string");
      }
    }
    if (heap != null) {
      heap.onAllocated(count);
    }
  }
}
