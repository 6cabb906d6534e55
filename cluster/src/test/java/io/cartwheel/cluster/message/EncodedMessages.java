package io.cartwheel.cluster.message;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.StoredVersion;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.List;
import java.util.SplittableRandom;

/** Valid input for a fuzzer to start from. */
public final class EncodedMessages {
  /** The versions of a node that may write every message in its latest layout. */
  public static final StoredVersion NEWEST = StoredVersion.at(DataFormat.SUPPORTED.newest());

  private EncodedMessages() {}

  public static List<byte[]> oneOfEachType() {
    RandomMessages messages = new RandomMessages(new SplittableRandom(1));
    return RandomMessages.types().stream()
        .map(type -> {
          ByteWriter out = new ByteWriter();
          MessageCodec.write(out, messages.message(type), NEWEST);
          return out.toByteArray();
        })
        .toList();
  }
}
