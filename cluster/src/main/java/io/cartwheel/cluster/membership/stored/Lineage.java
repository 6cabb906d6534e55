package io.cartwheel.cluster.membership.stored;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * What a data directory remembers of the checkpoint that it began as.
 *
 * @param clusterName of the original cluster
 * @param clusterId of the original cluster
 * @param checkpointMillis when the checkpoint was begun, since 1970
 * @param dataId replaces the original directory's, and tells two restores of one checkpoint apart
 * @param hasRejoined whether the node has been connected to the original cluster as a member
 */
record Lineage(
    String clusterName, long clusterId, long checkpointMillis, long dataId, boolean hasRejoined) {
  private static final String MEMORY_NAME = "lineage";
  private static final int FORMAT = DataFormat.LINEAGE.only();

  /** Whether the node has neither rejoined the original nor become part of a new cluster. */
  boolean isUndecided(PersistedRingState ring) {
    return !hasRejoined && ring.origin() == clusterId;
  }

  Lineage rejoined() {
    return new Lineage(clusterName, clusterId, checkpointMillis, dataId, true);
  }

  void write(Memory memory) {
    ByteWriter out = new ByteWriter().writeByte(FORMAT).writeString(clusterName);
    out.writeLong(clusterId)
        .writeLong(checkpointMillis)
        .writeLong(dataId)
        .writeBoolean(hasRejoined);
    memory.put(MEMORY_NAME, out.toByteArray());
  }

  /** Null if the directory has never been a checkpoint. */
  static @Nullable Lineage read(Memory memory) {
    byte[] remembered = memory.get(MEMORY_NAME);
    if (remembered == null) {
      return null;
    }
    ByteReader in = new ByteReader(remembered);
    int format = in.readByte();
    if (format != FORMAT) {
      throw new StartRefusedException(
          "the data directory's lineage has format " + format + "; this version knows " + FORMAT);
    }
    return new Lineage(
        in.readString(), in.readLong(), in.readLong(), in.readLong(), in.readBoolean());
  }
}
