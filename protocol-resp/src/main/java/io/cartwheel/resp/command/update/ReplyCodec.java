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
import org.jspecify.annotations.Nullable;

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
    if (reply instanceof Reply.Bulk bulk) {
      return 1L + ByteWriter.sizeOfBytes(bulk.bytes().length);
    } else if (reply instanceof Reply.Int || reply instanceof Reply.Double) {
      return 1 + Long.BYTES;
    } else if (reply == Reply.OK
        || reply instanceof Reply.Bool
        || reply instanceof Reply.Null
        || reply instanceof Reply.NullArray) {
      return 1;
    }
    List<Reply> items = itemsOf(reply);
    if (items == null) {
      return 1L + ByteWriter.sizeOfBytes(textOf(reply).length);
    }
    long bytes = 1 + Integer.BYTES;
    for (int i = 0; i < items.size(); i++) {
      bytes += sizeOf(items.get(i));
    }
    return bytes;
  }

  static ByteWriter write(ByteWriter out, Reply reply) {
    if (reply instanceof Reply.Bulk bulk) {
      return out.writeByte('$').writeBytes(bulk.bytes());
    } else if (reply instanceof Reply.Int number) {
      return out.writeByte(':').writeLong(number.value());
    } else if (reply instanceof Reply.Double number) {
      return out.writeByte(',').writeLong(Double.doubleToLongBits(number.value()));
    } else if (reply instanceof Reply.Bool bool) {
      return out.writeByte(bool.value() ? 't' : 'f');
    } else if (reply == Reply.OK
        || reply instanceof Reply.Null
        || reply instanceof Reply.NullArray) {
      return out.writeByte(reply == Reply.OK ? 'K' : reply instanceof Reply.Null ? '_' : 'N');
    }
    List<Reply> items = itemsOf(reply);
    if (items == null) {
      int type = reply instanceof Reply.Error ? '-' : reply instanceof Reply.Simple ? '+' : '=';
      return out.writeByte(type).writeBytes(textOf(reply));
    }
    out.writeByte(reply instanceof Reply.Array ? '*' : reply instanceof Reply.Map ? '%' : '~');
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

  private static @Nullable List<Reply> itemsOf(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return array.items();
    }
    return reply instanceof Reply.Map map
        ? map.keysAndValues()
        : reply instanceof Reply.Set set ? set.items() : null;
  }

  private static byte[] textOf(Reply reply) {
    if (reply instanceof Reply.Error error) {
      return error.text().getBytes(ISO_8859_1);
    } else if (reply instanceof Reply.Simple simple) {
      return simple.text().getBytes(ISO_8859_1);
    } else if (reply instanceof Reply.Verbatim verbatim) {
      return verbatim.text().getBytes(UTF_8);
    }
    throw new IllegalArgumentException("no update yields " + reply);
  }
}
