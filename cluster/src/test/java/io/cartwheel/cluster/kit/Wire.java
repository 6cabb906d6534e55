package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.message.EncodedMessages;
import io.cartwheel.cluster.message.MergeAll;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.MessageCodec;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.List;
import java.util.stream.IntStream;

/** Messages in the form in which they travel. */
public final class Wire {
  private Wire() {}

  public static byte[] bytes(Message message) {
    ByteWriter out = new ByteWriter();
    MessageCodec.write(out, message, EncodedMessages.NEWEST);
    return out.toByteArray();
  }

  /** Whether the message brings rows to be merged. */
  public static boolean bringsRows(Message message) {
    return message instanceof MergeMessages.Merge || message instanceof MergeAll;
  }

  /** Each part of a turn's writes, or of their acknowledgement, as if it travelled alone. */
  public static List<Message> parts(Message message) {
    if (message instanceof MergeAll all) {
      return all.parts().stream()
          .<Message>map(part -> part.as(partId(all.id(), part.id())))
          .toList();
    }
    if (!(message instanceof MergeMessages.MergedAll all)) {
      return List.of(message);
    }
    return IntStream.range(0, MergeAll.MAX_PARTS)
        .filter(part -> (all.answered() & 1L << part) != 0)
        .mapToObj(all::replyTo)
        .<Message>map(reply ->
            reply instanceof MergeMessages.Merged it
                ? new MergeMessages.Merged(
                    partId(all.id(), it.id()),
                    it.current(),
                    it.owner(),
                    it.keptFor(),
                    it.heldMore(),
                    it.held())
                : reply)
        .toList();
  }

  /** Negative, unlike the id of any call. */
  private static long partId(long call, long part) {
    return -(call * MergeAll.MAX_PARTS + part);
  }

  /** The message that stands in these bytes, and nothing after it. */
  public static Message message(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    Message message = MessageCodec.read(in);
    in.expectEnd();
    return message;
  }
}
