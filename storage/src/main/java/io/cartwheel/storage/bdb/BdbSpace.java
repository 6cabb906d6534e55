package io.cartwheel.storage.bdb;

import com.sleepycat.je.CheckpointConfig;
import com.sleepycat.je.DbInternal;
import com.sleepycat.je.Environment;
import com.sleepycat.je.EnvironmentConfig;
import com.sleepycat.je.cleaner.FileSummary;
import com.sleepycat.je.dbi.EnvironmentImpl;
import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.DiskUsage;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures and reclaims a Berkeley DB's disk space. Its own cleaner stops at {@code
 * min-utilization} and never touches the newest files. The public API neither reports current
 * utilization nor starts a new file, so this uses the calls behind the library's own tools.
 */
final class BdbSpace {
  /** Files are cleaned until this much of the log is live; the highest value allowed. */
  private static final int COMPACTED_PERCENT = 90;

  /** The cleaner leaves this many of the newest files alone. */
  private static final int PROTECTED_FILES = 2;

  /** Berkeley DB does not survive a failed write, so this much stays free for its checkpoints. */
  private static final long MARGIN_BYTES = 4 << 20;

  private static final long WAIT_NANOS = 100_000_000;
  private static final int MAX_WAITS = 100;

  private final Path data;
  private final Environment environment;
  private final EnvironmentImpl internals;

  BdbSpace(Path data, Environment environment) {
    this.data = data;
    this.environment = environment;
    this.internals = DbInternal.getNonNullEnvImpl(environment);
  }

  DiskUsage usage() {
    DiskUsage usage = DiskUsage.NONE;
    for (FileSummary file : files().values()) {
      usage = usage.plus(new DiskUsage(file.totalSize, file.getObsoleteSize()));
    }
    return usage;
  }

  private SortedMap<Long, FileSummary> files() {
    return internals.getUtilizationProfile().getFileSummaryMap(true);
  }

  /** The live rows of one file are copied before it is deleted, while loads append others. */
  long compactionRoomBytes() {
    return Math.min(environment.getStats(null).getTotalLogSize(), 2 * BdbFiles.LOG_FILE_BYTES);
  }

  /** Throws {@link DiskFullException} unless {@code bytes} can be written. */
  void requireRoom(long bytes) {
    DiskFullException.requireRoom(data, bytes + MARGIN_BYTES);
  }

  Compaction compaction() {
    return Compaction.inOrder(List.of(Compaction.once(this::closeNewestFiles), new Cleaning()));
  }

  /** Cleans a file with each step; bounded, since concurrent writes may keep producing more. */
  private final class Cleaning implements Compaction {
    private int filesLeft = files().size() + PROTECTED_FILES;
    private int waitsLeft = MAX_WAITS;

    @Override
    public boolean step() {
      if (cleanOneFile()) {
        return --filesLeft > 0;
      }
      if (internals.getCleaner().getFileSelector().getInProgressFiles().isEmpty()) {
        return false;
      }
      // The library's own thread has taken a file, which needs a checkpoint once it is cleaned.
      LockSupport.parkNanos(WAIT_NANOS);
      return --waitsLeft > 0;
    }
  }

  private void closeNewestFiles() {
    requireRoom(0);
    environment.compress();
    checkpoint();
    for (int i = 0; i < PROTECTED_FILES; i++) {
      internals.forceLogFileFlip();
    }
    checkpoint();
  }

  /** Returns whether there was a file to clean. */
  private boolean cleanOneFile() {
    // The cleaner picks the file with the least live data, or one close to it.
    requireRoom(
        files().values().stream()
            .filter(file -> file.getObsoleteSize() > file.totalSize / 10)
            .mapToLong(file -> file.totalSize - file.getObsoleteSize())
            .min()
            .orElse(0));
    String configured =
        environment.getMutableConfig().getConfigParam(EnvironmentConfig.CLEANER_MIN_UTILIZATION);
    setMinUtilization("" + COMPACTED_PERCENT);
    boolean isCleaned;
    try {
      isCleaned = environment.cleanLogFile();
    } finally {
      setMinUtilization(configured);
    }
    // A cleaned file is deleted by the next checkpoint.
    checkpoint();
    return isCleaned;
  }

  private void setMinUtilization(String percent) {
    environment.setMutableConfig(
        environment
            .getMutableConfig()
            .setConfigParam(EnvironmentConfig.CLEANER_MIN_UTILIZATION, percent));
  }

  private void checkpoint() {
    environment.checkpoint(new CheckpointConfig().setForce(true));
  }
}
