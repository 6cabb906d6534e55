package io.cartwheel.cluster.message;

import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.format.StoredVersion;
import io.cartwheel.cluster.format.VersionRange;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;

/** The binary form of cluster versions. Builds of all versions read it, so it never changes. */
public final class VersionCodec {
  private VersionCodec() {}

  public static void write(ByteWriter out, StoredVersion stored) {
    out.writeVarint(stored.active()).writeVarint(stored.required());
  }

  public static void write(ByteWriter out, NodeVersions versions) {
    out.writeVarint(versions.supported().oldest()).writeVarint(versions.supported().newest());
    write(out, versions.stored());
  }

  public static StoredVersion readStored(ByteReader in) {
    int active = atLeast(1, in);
    return new StoredVersion(active, atLeast(active, in));
  }

  public static NodeVersions readNodeVersions(ByteReader in) {
    int oldest = atLeast(1, in);
    return new NodeVersions(new VersionRange(oldest, atLeast(oldest, in)), readStored(in));
  }

  private static int atLeast(int least, ByteReader in) {
    int version = in.readVarint(Integer.MAX_VALUE);
    if (version < least) {
      throw new MalformedException("cluster version " + version + " in place of at least " + least);
    }
    return version;
  }
}
