package io.cartwheel.cluster.membership.stored;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.ExpiryClock;
import java.util.Arrays;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What becomes of a node that is started on a checkpoint. By default it is a <em>copy</em>: it
 * belongs to no cluster until it has formed a new one with other copies, see {@code
 * RestoreElection}. If the operator asks for it, it rejoins the original cluster instead. Until one
 * of the two has happened, each start may choose anew. On the control loop.
 */
public final class Restore {
  private static final Logger log = LoggerFactory.getLogger(Restore.class);

  /**
   * @param checkpointMillis when the checkpoint was begun, if the directory is marked as one
   * @param rejoin whether a checkpoint is to rejoin its original cluster
   */
  public record Settings(OptionalLong checkpointMillis, boolean rejoin) {
    /** For a directory that is no checkpoint. */
    public static final Settings NONE = new Settings(OptionalLong.empty(), false);
  }

  /** Holds the id that {@link #markAsCopy} has given the directory. */
  private static final String DETECTED_NAME = "detected-copy";

  private final Settings settings;
  private final long graceMillis;
  private final Memory memory;
  private final ExpiryClock clock;
  private @Nullable Lineage lineage;
  private boolean isUndecided;

  /** Whether the directory rejoins without being asked to, because a peer has recognized it. */
  private boolean isDetected;

  /**
   * @param graceMillis how long the original cluster keeps a tombstone at least
   */
  public Restore(Settings settings, long graceMillis, Memory memory, ExpiryClock clock) {
    this.settings = settings;
    this.graceMillis = graceMillis;
    this.memory = memory;
    this.clock = clock;
  }

  /**
   * Makes sure that the directory belongs to this node, and records it if it is a checkpoint. The
   * mark of a checkpoint may be removed afterwards. First, and once.
   *
   * @param random draws a checkpoint's new data id
   * @throws StartRefusedException if it belongs to another node or cluster, or is too old to
   *     rejoin; nothing is written then
   */
  public void claim(DirectoryOwner owner, LongSupplier random) {
    DirectoryOwner stored = DirectoryOwner.stored(memory);
    PersistedRingState ring = RingNotes.read(memory);
    lineage = Lineage.read(memory);
    if (stored != null && ring != null && isNewCheckpoint(ring)) {
      long checkpointMillis = settings.checkpointMillis.getAsLong();
      lineage =
          new Lineage(
              stored.clusterName(), ring.origin(), checkpointMillis, random.getAsLong(), false);
    }
    if (stored == null || ring == null || lineage == null || !lineage.isUndecided(ring)) {
      owner.claim(memory);
      if (settings.rejoin) {
        log.warn(
            "cluster.rejoin has no effect on this data directory; remove it, or a checkpoint that"
                + " is started with these settings will join this cluster");
      }
      return;
    }
    isUndecided = true;
    isDetected =
        settings.checkpointMillis.isEmpty()
            && Arrays.equals(memory.get(DETECTED_NAME), bytesOf(lineage.dataId()));
    owner.requireSameAs(
        new DirectoryOwner(rejoins() ? lineage.clusterName() : owner.clusterName(), stored.name()));
    String tooOld = rejoinRefusal();
    if (tooOld != null) {
      throw new StartRefusedException(
          tooOld + ". But first check that this machine's clock is right");
    }
    // In this order: only the lineage keeps the original's name.
    lineage.write(memory);
    owner.write(memory);
    if (!isDetected && memory.get(DETECTED_NAME) != null) {
      memory.put(DETECTED_NAME, new byte[0]);
    }
    log.info(
        "the data directory is {} of cluster '{}', {} s old: {}",
        isDetected ? "an old copy" : "a checkpoint",
        lineage.clusterName(),
        (clock.nowMillis() - lineage.checkpointMillis()) / 1000,
        rejoins() ? "rejoining that cluster" : "forming a new cluster");
    if (ring.members().size() == 1) {
      // There is no other member to wait for.
      onMemberConnected();
    }
  }

  private boolean rejoins() {
    return settings.rejoin || isDetected;
  }

  /**
   * Has the next start take the directory for a checkpoint that rejoins its cluster. Waits for the
   * disk; from any thread.
   */
  public void markAsCopy(long clusterId, long copyMillis, long newDataId) {
    markAsCopy(memory, clusterId, copyMillis, newDataId);
  }

  private static void markAsCopy(Memory memory, long clusterId, long copyMillis, long newDataId) {
    String clusterName = Objects.requireNonNull(DirectoryOwner.stored(memory)).clusterName();
    // In this order: a lineage alone would form a new cluster.
    memory.put(DETECTED_NAME, bytesOf(newDataId));
    new Lineage(clusterName, clusterId, copyMillis, newDataId, false).write(memory);
  }

  /**
   * Marks a directory whose engine has gone back in time as an old copy; before {@link #claim}. A
   * single node has nothing to rejoin, and a checkpoint stays one.
   *
   * @param stateMillis the time to which it has gone back; 0 if unknown
   */
  public static void markAsRolledBack(Memory memory, long stateMillis, long newDataId) {
    PersistedRingState ring = RingNotes.read(memory);
    Lineage lineage = Lineage.read(memory);
    if (ring != null
        && ring.members().size() > 1
        && (lineage == null || !lineage.isUndecided(ring))) {
      long copyMillis =
          LongStream.of(stateMillis, CounterHistory.read(memory).inSyncMillis())
              .filter(millis -> millis > 0)
              .min()
              .orElse(0);
      markAsCopy(memory, ring.origin(), copyMillis, newDataId);
    }
  }

  private static byte[] bytesOf(long dataId) {
    return new ByteWriter().writeLong(dataId).toByteArray();
  }

  /** A mark that has been recorded may still be there after a crash. */
  private boolean isNewCheckpoint(PersistedRingState ring) {
    return settings.checkpointMillis.isPresent()
        && (lineage == null
            || (lineage.checkpointMillis() != settings.checkpointMillis.getAsLong()
                && !lineage.isUndecided(ring)));
  }

  /** The id under which peers know this directory, given the one that it stores. */
  public long dataId(long stored) {
    return lineage == null ? stored : lineage.dataId();
  }

  /** Whether this node was started as a copy. */
  public boolean isCopy() {
    return isUndecided && !rejoins();
  }

  /** As {@link io.cartwheel.cluster.ring.ClusterIdentity#restoredFrom}. */
  public long restoredFrom() {
    return lineage == null || lineage.hasRejoined() || isRejoining() ? 0 : lineage.clusterId();
  }

  /**
   * Why this node may not rejoin now, in one line, or null. The cluster goes on dropping tombstones
   * for as long as the original node runs, so the age counts at the first connection, too. By then
   * the peer's handshake has told the time, so a wall clock that is behind hides no age.
   */
  public @Nullable String rejoinRefusal() {
    if (lineage == null
        || !isRejoining()
        || clock.nowMillis() - lineage.checkpointMillis() <= graceMillis) {
      return null;
    }
    if (isDetected) {
      return "the data directory is an old copy, such as a disk snapshot, and older than"
          + " tombstone.grace, so it could bring deleted keys back; start this node on an empty"
          + " directory, and the others will fill it. To restore a whole cluster from snapshots,"
          + " run touch CHECKPOINT in each of them first";
    }
    return "the checkpoint is older than tombstone.grace, so it could bring deleted keys back and may"
        + " not rejoin; start this node on an empty directory, and the others will fill it";
  }

  /** A node that was rejoining is an ordinary member from now on. */
  public void onMemberConnected() {
    if (lineage != null && isRejoining()) {
      lineage = lineage.rejoined();
      lineage.write(memory);
      isUndecided = false;
    }
  }

  /** Whether this node runs on a checkpoint, and is yet to meet its original cluster. */
  public boolean isRejoining() {
    return isUndecided && rejoins();
  }
}
