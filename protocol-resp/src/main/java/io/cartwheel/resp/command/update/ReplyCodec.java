package io.cartwheel.resp.command.update;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.resp.protocol.PackedBulks;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The binary form of the replies that updates yield: the type's byte as in RESP3, then the content.
 * Unlike RESP it is the same for all clients, whatever version they speak.
 */
final class ReplyCodec {
  /** The bulks of a reply stay in the message's bytes, unless that would keep more than this. */
  private static final int MAX_PACKED_BYTES = 256 << 10;

  private ReplyCodec() {}

  /** Exactly what {@link #write} writes, so that a long reply is copied only once. */
  static long sizeOf(Reply reply) {
    return switch (reply) {
      case Reply.Bulk bulk -> sizeOfText(bulk.bytes());
      case Reply.Int _, Reply.Double _ -> 1 + Long.BYTES;
      case Reply.Bool _, Reply.Null _, Reply.NullArray _ -> 1;
      case Reply.Simple simple ->
          reply == Reply.OK ? 1 : sizeOfText(simple.text().getBytes(ISO_8859_1));
      case Reply.Error error -> sizeOfText(error.text().getBytes(ISO_8859_1));
      case Reply.Verbatim verbatim -> sizeOfText(verbatim.text().getBytes(UTF_8));
      case Reply.Array array -> sizeOfItems(array.items());
      case Reply.Map map -> sizeOfItems(map.keysAndValues());
      case Reply.Set set -> sizeOfItems(set.items());
      case Reply.Push _, Reply.Pushes _, Reply.Encoded _ -> throw unexpected(reply);
    };
  }

  private static long sizeOfText(byte[] text) {
    return 1L + ByteWriter.sizeOfBytes(text.length);
  }

  private static long sizeOfItems(List<Reply> items) {
    long bytes = 1 + Integer.BYTES;
    for (int i = 0; i < items.size(); i++) {
      bytes += sizeOf(items.get(i));
    }
    return bytes;
  }

  static ByteWriter write(ByteWriter out, Reply reply) {
    return switch (reply) {
      case Reply.Bulk bulk -> out.writeByte('$').writeBytes(bulk.bytes());
      case Reply.Int number -> out.writeByte(':').writeLong(number.value());
      case Reply.Double number ->
          out.writeByte(',').writeLong(Double.doubleToLongBits(number.value()));
      case Reply.Bool bool -> out.writeByte(bool.value() ? 't' : 'f');
      case Reply.Null _ -> out.writeByte('_');
      case Reply.NullArray _ -> out.writeByte('N');
      case Reply.Simple _ when reply == Reply.OK -> out.writeByte('K');
      case Reply.Simple simple -> out.writeByte('+').writeBytes(simple.text().getBytes(ISO_8859_1));
      case Reply.Error error -> out.writeByte('-').writeBytes(error.text().getBytes(ISO_8859_1));
      case Reply.Verbatim verbatim ->
          out.writeByte('=').writeBytes(verbatim.text().getBytes(UTF_8));
      case Reply.Array array -> writeItems(out.writeByte('*'), array.items());
      case Reply.Map map -> writeItems(out.writeByte('%'), map.keysAndValues());
      case Reply.Set set -> writeItems(out.writeByte('~'), set.items());
      case Reply.Push _, Reply.Pushes _, Reply.Encoded _ -> throw unexpected(reply);
    };
  }

  private static ByteWriter writeItems(ByteWriter out, List<Reply> items) {
    out.writeInt(items.size());
    items.forEach(item -> write(out, item));
    return out;
  }

  static Reply read(ByteReader in) {
    int type = in.readByte();
    return switch (type) {
      case '$' -> new Reply.Bulk(in.readBytes());
      case ':' -> Reply.integer(in.readLong());
      case ',' -> new Reply.Double(Double.longBitsToDouble(in.readLong()));
      case 't' -> Reply.TRUE;
      case 'f' -> Reply.FALSE;
      case 'K' -> Reply.OK;
      case '_' -> Reply.NULL;
      case 'N' -> Reply.NULL_ARRAY;
      case '-' -> new Reply.Error(new String(in.readBytes(), ISO_8859_1));
      case '+' -> new Reply.Simple(new String(in.readBytes(), ISO_8859_1));
      case '=' -> new Reply.Verbatim(in.readString());
      case '*' -> new Reply.Array(readItems(in));
      case '%' -> new Reply.Map(readItems(in));
      case '~' -> new Reply.Set(readItems(in));
      default -> throw new MalformedException("a reply of the type " + type);
    };
  }

  private static List<Reply> readItems(ByteReader in) {
    int count = in.readInt();
    if (count < 0 || count > in.remaining()) {
      throw new MalformedException(count + " items announced, " + in.remaining() + " bytes left");
    }
    int[] bounds = new int[in.array().length <= MAX_PACKED_BYTES ? 2 * count : 0];
    int packed = 0;
    for (; packed < bounds.length / 2 && in.skipIf('$'); packed++) {
      int length = in.readCount(1);
      bounds[2 * packed] = in.position();
      in.skip(length);
      bounds[2 * packed + 1] = in.position();
    }
    if (packed == count && count > 0) {
      return new PackedBulks(in.array(), bounds);
    }
    List<Reply> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      items.add(
          i < packed
              ? new Reply.Bulk(Arrays.copyOfRange(in.array(), bounds[2 * i], bounds[2 * i + 1]))
              : read(in));
    }
    return items;
  }

  private static IllegalArgumentException unexpected(Reply reply) {
    return new IllegalArgumentException("no update yields " + reply);
  }
}
