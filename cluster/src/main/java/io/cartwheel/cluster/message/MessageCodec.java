package io.cartwheel.cluster.message;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The binary form of messages: a byte that names the type, then the components of the record in
 * their order. Ids and hybrid times take 8 bytes, other numbers are varints, bytes and lists come
 * after their length. Messages carry no version of their own: the nodes tell theirs when they meet.
 * Peers whose {@link #VERSION} differs refuse each other. One whose {@link #REVISION} is later may
 * send types of messages that this node does not know, and more at the end of one that it knows;
 * both are passed over, and nodes of one cluster can be upgraded one after the other. Who has the
 * later revision finds such an end missing, and does without.
 *
 * <p>Immutable, safe for use by all threads.
 */
public final class MessageCodec {
  /**
   * Raised with every change to the binary form here, in {@link RingCodec}, of rows or of frames.
   */
  public static final int VERSION = 22;

  /** Raised with every addition that earlier revisions of this version can pass over. */
  public static final int REVISION = 0;

  private static final List<Format<?>> FORMATS =
      Stream.of(
              List.<Format<?>>of(
                  new Format<>(
                      39, Message.Batch.class, MessageCodec::batch, MessageCodec::readBatch)),
              RowFormats.ALL,
              NodeFormats.ALL,
              ExchangeFormats.ALL,
              ClusterEventFormats.ALL,
              SystemFormats.ALL,
              ElementFormats.ALL,
              TransactionFormats.ALL)
          .flatMap(List::stream)
          .toList();

  /** Looked up for every message. */
  private static final IdentityHashMap<Class<?>, Format<?>> BY_TYPE = new IdentityHashMap<>();

  private static final @Nullable Format<?>[] BY_TAG = new Format<?>[1 << Byte.SIZE];

  static {
    for (Format<?> format : FORMATS) {
      BY_TYPE.put(format.type(), format);
      BY_TAG[format.tag()] = format;
    }
  }

  private MessageCodec() {}

  /** Appends the message to what the writer holds. */
  public static void write(ByteWriter out, Message message) {
    Format<?> format = BY_TYPE.get(message.getClass());
    if (format == null) {
      throw new IllegalArgumentException("no binary form of " + message.getClass().getName());
    }
    format.write(out, message);
  }

  /**
   * Reads a message that takes up all remaining bytes.
   *
   * @throws MalformedException if they are not a message
   */
  public static Message read(ByteReader in) {
    Message message = format(in).read().apply(in);
    in.expectEnd();
    return message;
  }

  /**
   * As {@link #read}, from a peer of another revision.
   *
   * @return null if only a later revision knows such a message
   */
  public static @Nullable Message read(ByteReader in, int revision) {
    if (revision <= REVISION) {
      return read(in);
    }
    Format<?> format = BY_TAG[in.readByte()];
    return format == null ? null : format.read().apply(in);
  }

  /** Reads one of the messages of a batch. */
  private static Message readInBatch(ByteReader in) {
    Format<?> format = format(in);
    if (format.type() == Message.Batch.class || Control.class.isAssignableFrom(format.type())) {
      throw new MalformedException("a batch with a " + format.type().getSimpleName());
    }
    return format.read().apply(in);
  }

  /** The type of the message that begins here; the reader moves past it. */
  static Class<? extends Message> readType(ByteReader in) {
    return format(in).type();
  }

  private static Format<?> format(ByteReader in) {
    int tag = in.readByte();
    Format<?> format = BY_TAG[tag];
    if (format == null) {
      throw new MalformedException("a message of type " + tag);
    }
    return format;
  }

  private static void batch(ByteWriter out, Message.Batch batch) {
    out.writeList(batch.messages(), MessageCodec::write);
  }

  private static Message.Batch readBatch(ByteReader in) {
    int count = in.readVarint(Message.Batch.MAX_MESSAGES);
    if (count == 0) {
      throw new MalformedException("an empty batch");
    }
    List<Message> messages = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      messages.add(readInBatch(in));
    }
    return new Message.Batch(messages);
  }
}
