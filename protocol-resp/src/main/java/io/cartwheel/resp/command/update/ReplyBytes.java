package io.cartwheel.resp.command.update;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.protocol.PackedBulks;
import io.cartwheel.resp.protocol.Reply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How the reply of an update travels back to the node that took the command: the type's byte as in
 * RESP3, and then the content up to the end. An array has the number of its items, and each with
 * its length. Only what updates answer: simple and verbatim strings, errors, integers, bulks,
 * doubles, nulls, and arrays, maps and sets of these.
 */
public final class ReplyBytes {
  private static final byte[] OK = {'+', 'O', 'K'};
  private static final byte[] ZERO = {':', '0'};
  private static final byte[] ONE = {':', '1'};
  private static final byte[] NULL = {'_'};
  private static final byte[] NULL_ARRAY = {'_', '*'};

  /** Comes before a set of keys, and a reply. */
  private static final byte MISSED = '!';

  /** A type and a length. */
  private static final int HEADER_BYTES = 1 + Integer.BYTES;

  /** The bulks of a reply stay where they are, unless it is longer. */
  private static final int MOST_PACKED_BYTES = 256 << 10;

  private ReplyBytes() {}

  /** The reply of a query that has not found the keys at these places. */
  public static byte[] withMissed(BitSet keys, byte[] reply) {
    return keys.isEmpty()
        ? reply
        : new FieldWriter(10 + reply.length)
            .u8(MISSED)
            .bytes(keys.toByteArray())
            .bytes(reply)
            .toBytes();
  }

  /** Those keys. */
  public static BitSet missed(byte[] reply) {
    FieldReader in = new FieldReader(reply);
    return in.u8() == MISSED ? BitSet.valueOf(in.bytes()) : new BitSet(0);
  }

  /**
   * @throws IllegalArgumentException for a reply of another kind
   */
  public static byte[] encode(Reply reply) {
    if (reply == Reply.OK) {
      return OK;
    } else if (reply == Reply.ONE) {
      return ONE;
    } else if (reply == Reply.ZERO) {
      return ZERO;
    } else if (reply == Reply.NULL) {
      return NULL;
    } else if (reply instanceof Reply.Bulk bulk) {
      return tagged('$', bulk.bytes());
    } else if (reply instanceof Reply.Int integer) {
      return tagged(':', Long.toString(integer.value()).getBytes(ISO_8859_1));
    } else if (reply instanceof Reply.Error error) {
      return tagged('-', error.text().getBytes(ISO_8859_1));
    } else if (reply instanceof Reply.Simple simple) {
      return tagged('+', simple.text().getBytes(ISO_8859_1));
    } else if (reply instanceof Reply.Verbatim verbatim) {
      return tagged('=', verbatim.text().getBytes(UTF_8));
    } else if (reply instanceof Reply.Array array) {
      return encodeItems('*', array.items());
    } else if (reply instanceof Reply.Map map) {
      return encodeItems('%', map.keysAndValues());
    } else if (reply instanceof Reply.Set set) {
      return encodeItems('~', set.items());
    } else if (reply instanceof Reply.Double number) {
      return new FieldWriter(9).u8(',').i64(Double.doubleToLongBits(number.value())).toBytes();
    } else if (reply == Reply.NULL_ARRAY) {
      return NULL_ARRAY;
    }
    throw new IllegalArgumentException("no update answers " + reply);
  }

  /**
   * @throws IllegalArgumentException if the bytes are not such a reply
   */
  public static Reply decode(byte[] bytes) {
    if (Arrays.equals(bytes, OK)) {
      return Reply.OK;
    }
    int type = bytes.length > HEADER_BYTES && bytes.length <= MOST_PACKED_BYTES ? bytes[0] : 0;
    List<Reply> bulks = type == '*' || type == '%' || type == '~' ? bulksOf(bytes) : null;
    return bulks != null ? aggregate(type, bulks) : decode(new FieldReader(bytes), bytes.length);
  }

  /** Null unless these are well-formed items, and all are bulks. */
  private static @Nullable List<Reply> bulksOf(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int count = in.getInt(1);
    if (count <= 0 || count > bytes.length / HEADER_BYTES) {
      return null;
    }
    int[] bounds = new int[2 * count];
    int at = HEADER_BYTES;
    for (int i = 0; i < count; i++) {
      int from = at + HEADER_BYTES;
      int length = from > bytes.length || bytes[from - 1] != '$' ? -1 : in.getInt(at) - 1;
      if (length < 0 || length > bytes.length - from) {
        return null;
      }
      at = from + length;
      bounds[2 * i] = from;
      bounds[2 * i + 1] = at;
    }
    return at == bytes.length ? new PackedBulks(bytes, bounds) : null;
  }

  private static Reply aggregate(int type, List<Reply> items) {
    return type == '*'
        ? new Reply.Array(items)
        : type == '%' ? new Reply.Map(items) : new Reply.Set(items);
  }

  private static Reply decode(FieldReader in, int sizeBytes) {
    int type = in.u8();
    byte[] content = in.raw(sizeBytes - 1);
    return type == '$' ? new Reply.Bulk(content) : decode(type, content);
  }

  private static Reply decode(int type, byte[] content) {
    return switch (type) {
      case MISSED -> {
        FieldReader in = new FieldReader(content);
        byte[] unusedKeys = in.bytes();
        yield decode(in.bytes());
      }

      case ':' -> Reply.integer(Long.parseLong(new String(content, ISO_8859_1)));
      case '-' -> new Reply.Error(new String(content, ISO_8859_1));
      case '+' -> simple(new String(content, ISO_8859_1));
      case '=' -> new Reply.Verbatim(new String(content, UTF_8));
      case '_' -> content.length == 0 ? Reply.NULL : Reply.NULL_ARRAY;
      case ',' -> new Reply.Double(Double.longBitsToDouble(new FieldReader(content).i64()));
      case '*', '%', '~' -> aggregate(type, decodeItems(new FieldReader(content)));
      default -> throw new IllegalArgumentException("a reply of the type " + type);
    };
  }

  private static Reply simple(String text) {
    return text.equals("OK") ? Reply.OK : new Reply.Simple(text);
  }

  /** Most items are bulks: these are copied once. */
  private static byte[] encodeItems(char tag, List<Reply> items) {
    long sizeBytes = HEADER_BYTES;
    for (Reply item : items) {
      sizeBytes +=
          HEADER_BYTES + (item instanceof Reply.Bulk bulk ? bulk.bytes().length : Long.BYTES);
    }
    FieldWriter out = new FieldWriter(Math.toIntExact(sizeBytes)).u8(tag).i32(items.size());
    for (Reply item : items) {
      if (item instanceof Reply.Bulk bulk) {
        out.i32(1 + bulk.bytes().length).u8('$').raw(bulk.bytes());
      } else {
        out.bytes(encode(item));
      }
    }
    return out.toBytes();
  }

  private static List<Reply> decodeItems(FieldReader in) {
    int count = in.count();
    List<Reply> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      items.add(decode(in, in.i32()));
    }
    in.end();
    return items;
  }

  private static byte[] tagged(char tag, byte[] content) {
    byte[] bytes = new byte[1 + content.length];
    bytes[0] = (byte) tag;
    System.arraycopy(content, 0, bytes, 1, content.length);
    return bytes;
  }
}
