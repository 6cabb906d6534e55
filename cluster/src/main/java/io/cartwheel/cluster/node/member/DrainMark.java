package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.storage.StorageException;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the next process on a data directory whether the last one ended drained. No data depends on
 * it: without the mark a node starts as after a crash, and a stale one only delays its return.
 */
final class DrainMark {
  private static final String NAME = "drained";
  private static final byte[] YES = {1};
  private static final byte[] NO = {0};
  private static final Logger log = LoggerFactory.getLogger(DrainMark.class);

  private final Memory memory;
  private final Executor io;
  private final AtomicInteger pendingWrites = new AtomicInteger();
  private volatile boolean isSet;

  /** Reads the disk. */
  DrainMark(Memory memory, Executor io) {
    this.memory = memory;
    this.io = io;
    this.isSet = Arrays.equals(memory.get(NAME), YES);
  }

  boolean isSet() {
    return isSet;
  }

  /** Does not wait for the disk. On the control loop. */
  void set(boolean now) {
    if (now != isSet) {
      isSet = now;
      pendingWrites.incrementAndGet();
      io.execute(this::write);
    }
  }

  boolean isWriting() {
    return pendingWrites.get() > 0;
  }

  /** Writes the latest value, because I/O tasks can overtake each other. */
  private synchronized void write() {
    try {
      memory.put(NAME, isSet ? YES : NO);
    } catch (StorageException failed) {
      log.warn("cannot remember whether this node is drained: {}", failed.getMessage());
    } finally {
      pendingWrites.decrementAndGet();
    }
  }
}
