package io.cartwheel.cluster.message;

import io.cartwheel.cluster.version.ByteWriter;
import java.util.List;
import java.util.SplittableRandom;

/** Valid input for a fuzzer to start from. */
public final class EncodedMessages {
  private EncodedMessages() {}

  public static List<byte[]> oneOfEachType() {
    RandomMessages messages = new RandomMessages(new SplittableRandom(1));
    return RandomMessages.types().stream()
        .map(
            type -> {
              ByteWriter out = new ByteWriter();
              MessageCodec.write(out, messages.message(type));
              return out.toByteArray();
            })
        .toList();
  }
}
