package io.cartwheel.cluster.kit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A procedure of the tools that copies all keys of a cluster, which a simulation can run. */
@NullMarked
public interface Carrier {
  /**
   * A problem that the tool has reported for a key.
   *
   * @param key in ISO 8859-1
   * @param reason as the tool prints it
   */
  record Problem(int database, String key, String reason, String detail) {}

  String name();

  /** Whether the keys pass through Redis's formats, which cannot express all states of a key. */
  boolean usesRedisFormats();

  /**
   * Copies all keys, and changes none at the source. It may block, and use any threads.
   *
   * @param sourcePort of a member on 127.0.0.1, without a password
   * @param targetPort the same for a new cluster, which has no keys and only the default keyspace
   * @param directory an empty one
   */
  List<Problem> carry(int sourcePort, int targetPort, Path directory) throws IOException;
}
