package io.cartwheel.cluster.request;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A message of PUBLISH, or of SPUBLISH, whose channels have names of their own. */
@NullMarked
public record ChannelMessage(byte[] channel, byte[] payload, boolean isSharded) {
  private static final int OVERHEAD_BYTES = 96;

  /** About the memory that these messages take. */
  public static long sizeOf(List<ChannelMessage> messages) {
    long bytes = 0;
    for (ChannelMessage message : messages) {
      bytes += OVERHEAD_BYTES + (long) message.channel.length + message.payload.length;
    }
    return bytes;
  }
}
