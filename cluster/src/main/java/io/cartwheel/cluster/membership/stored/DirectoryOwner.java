package io.cartwheel.cluster.membership.stored;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.message.RingCodec;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The owner of a data directory. The node's name never changes, because the rows and the place on
 * the ring belong to it. The cluster's name changes only when a checkpoint is restored.
 */
public record DirectoryOwner(String clusterName, NodeName name) {
  private static final String MEMORY_NAME = "owner";
  private static final int FORMAT = DataFormat.DIRECTORY_OWNER.only();

  /** Who has claimed the directory; null if nobody has. */
  public static @Nullable DirectoryOwner stored(Memory memory) {
    byte[] remembered = memory.get(MEMORY_NAME);
    return remembered == null ? null : decode(remembered);
  }

  /**
   * Makes sure that the directory belongs to this node; claims an empty one.
   *
   * @throws StartRefusedException if it belongs to another name or cluster
   */
  public void claim(Memory memory) {
    DirectoryOwner owner = stored(memory);
    if (owner == null) {
      write(memory);
    } else {
      requireSameAs(owner);
    }
  }

  void write(Memory memory) {
    memory.put(MEMORY_NAME, encode());
  }

  /**
   * @param owner as the directory has it
   * @throws StartRefusedException if that is another node or cluster
   */
  void requireSameAs(DirectoryOwner owner) {
    if (!owner.name.equals(name)) {
      throw new StartRefusedException(
          "node.name is '"
              + name
              + "', but the data directory belongs to node '"
              + owner.name
              + "'; give that name or another directory");
    }
    if (!owner.clusterName.equals(clusterName)) {
      throw new StartRefusedException(
          "cluster.name is '"
              + clusterName
              + "', but the data directory belongs to cluster '"
              + owner.clusterName
              + "'; give that name or another directory");
    }
  }

  private byte[] encode() {
    ByteWriter out = new ByteWriter();
    out.writeByte(FORMAT);
    out.writeString(clusterName);
    RingCodec.writeName(out, name);
    return out.toByteArray();
  }

  private static DirectoryOwner decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int format = in.readByte();
    if (format != FORMAT) {
      throw new StartRefusedException(
          "the data directory's owner is written in format "
              + format
              + "; this version knows "
              + FORMAT);
    }
    return new DirectoryOwner(in.readString(), RingCodec.readName(in));
  }
}
