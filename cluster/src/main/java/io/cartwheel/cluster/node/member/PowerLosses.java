package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.MachineIdentity;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import org.jspecify.annotations.NullMarked;

/**
 * Tells a start after a power loss from one after a kill, which loses nothing. While a node runs,
 * its directory names the page cache that holds its unsynced writes. A clean stop removes that
 * name, so a start that finds another one may have lost acknowledged locks and rows. Safe for use
 * by all threads; all methods but {@link #mustNote} wait for the disk.
 */
@NullMarked
final class PowerLosses {
  private static final String MEMORY_NAME = "power-loss";

  private final Memory memory;
  private final MachineIdentity machine;

  /** Names the last power loss; 0 for none. */
  private long lastLoss;

  /** Whether this process may have acknowledged a lock or a row of a strict key without a sync. */
  private volatile boolean hasUnsyncedKeys;

  private volatile boolean isRunning;

  PowerLosses(Memory memory, MachineIdentity machine) {
    this.memory = memory;
    this.machine = machine;
  }

  /**
   * Returns the name of the last power loss that can have cost a strict key anything; 0 for none.
   *
   * @param newLoss not 0; names the loss if the last process has ended in one
   * @param isCheckpoint whether the directory is one, and so has lost its last writes in any case
   */
  synchronized long onStart(Keyspaces keyspaces, long newLoss, boolean isCheckpoint) {
    hasUnsyncedKeys = hasUnsyncedKeys(keyspaces);
    byte[] stored = memory.get(MEMORY_NAME);
    if (stored != null) {
      ByteReader in = new ByteReader(stored);
      lastLoss = in.readLong();
      boolean wasRunning = in.readBoolean();
      boolean hadUnsyncedKeys = in.readBoolean();
      boolean isSameCache = !machine.id().isEmpty() && in.readString().equals(machine.pageCache());
      if (wasRunning && !isSameCache && (hadUnsyncedKeys || hasUnsyncedKeys)) {
        lastLoss = newLoss;
      }
    }
    lastLoss = isCheckpoint ? newLoss : lastLoss;
    isRunning = true;
    memory.put(MEMORY_NAME, encode());
    return lastLoss;
  }

  private static boolean hasUnsyncedKeys(Keyspaces keyspaces) {
    return keyspaces.strict().stream().anyMatch(Keyspace::isStrictButUnsynced);
  }

  /** Whether {@link #noteUnsyncedKeys} is due: the next start may have other settings. */
  boolean mustNote(Keyspaces keyspaces) {
    return isRunning && !hasUnsyncedKeys && hasUnsyncedKeys(keyspaces);
  }

  synchronized void noteUnsyncedKeys() {
    if (isRunning && !hasUnsyncedKeys) {
      hasUnsyncedKeys = true;
      memory.tryPut(MEMORY_NAME, encode());
    }
  }

  /** The node acknowledges nothing more. This write syncs all earlier ones. */
  synchronized void onCleanStop() {
    if (isRunning) {
      isRunning = false;
      memory.tryPut(MEMORY_NAME, encode());
    }
  }

  private byte[] encode() {
    return new ByteWriter()
        .writeLong(lastLoss)
        .writeBoolean(isRunning)
        .writeBoolean(hasUnsyncedKeys)
        .writeString(machine.pageCache())
        .finish();
  }
}
