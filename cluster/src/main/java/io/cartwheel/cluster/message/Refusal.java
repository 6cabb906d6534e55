package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.ForwardMessages.Forwarded;
import io.cartwheel.cluster.message.Message.Overloaded;
import io.cartwheel.cluster.version.ByteReader;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a message for which there is no room, so that whoever waits is told at once.
 *
 * @param answer the reply that says so
 * @param isForSender whether a request was refused, and its sender must be told; otherwise a reply
 *     was refused, and the answer takes its place
 */
public record Refusal(Message.Reply answer, boolean isForSender) {

  /**
   * The refusal of the message that begins with these bytes.
   *
   * @return null if the message has no id by which anybody waits for an answer
   * @throws io.cartwheel.cluster.version.MalformedException if no message begins with them
   */
  public static @Nullable Refusal of(ByteReader head) {
    Class<? extends Message> type = MessageCodec.readType(head);
    if (Control.class.isAssignableFrom(type)
        || type == Message.Batch.class
        || type == EventMessages.Routed.class) {
      return null;
    }
    // Every message that has an id begins with it.
    long id = head.readLong();
    return Message.Reply.class.isAssignableFrom(type)
        ? new Refusal(instead(type, id), false)
        : new Refusal(new Overloaded(id), true);
  }

  /**
   * Whether this message is never refused, but waits until there is room: the answer to a write
   * that may have been executed, because nobody can ask for it again, and a routed message, because
   * a refusal would not find its origin.
   */
  public static boolean isNever(Message message) {
    return message instanceof Forwarded || message instanceof EventMessages.Routed;
  }

  /** The reply to send in place of this one. */
  public static Message.Reply instead(Message.Reply reply) {
    return instead(reply.getClass(), reply.id());
  }

  /** A write whose answer is lost may have been executed. */
  private static Message.Reply instead(Class<? extends Message> type, long id) {
    return type == Forwarded.class ? Forwarded.unknown(id) : new Overloaded(id);
  }
}
