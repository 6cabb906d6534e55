package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.MessageCodec;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;

/** Messages in the form in which they travel. */
public final class Wire {
  private Wire() {}

  public static byte[] bytes(Message message) {
    ByteWriter out = new ByteWriter();
    MessageCodec.write(out, message);
    return out.toByteArray();
  }

  /** Whether the message brings rows to be merged. */
  public static boolean bringsRows(Message message) {
    return message instanceof Message.Merge;
  }

  /** The message that stands in these bytes, and nothing after it. */
  public static Message message(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    Message message = MessageCodec.read(in);
    in.expectEnd();
    return message;
  }
}
