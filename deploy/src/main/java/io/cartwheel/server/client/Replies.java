package io.cartwheel.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Takes replies apart. An error reply throws {@link ErrorReplyException}. */
public final class Replies {
  private Replies() {}

  public static Reply checked(Reply reply) throws ErrorReplyException {
    if (reply instanceof Reply.Error error) {
      throw new ErrorReplyException(error.text());
    }
    return reply;
  }

  public static boolean isNull(Reply reply) {
    return reply instanceof Reply.Null;
  }

  public static byte[] bytes(Reply reply) throws IOException {
    if (checked(reply) instanceof Reply.Bulk bulk) {
      return bulk.bytes();
    } else if (reply instanceof Reply.Simple simple) {
      return simple.text().getBytes(UTF_8);
    }
    throw unexpected("a string");
  }

  public static String text(Reply reply) throws IOException {
    return new String(bytes(reply), UTF_8);
  }

  /** An integer, or a string that holds one. */
  public static long number(Reply reply) throws IOException {
    return reply instanceof Reply.Int number
        ? number.value()
        : RedisNumbers.parseLong(bytes(reply)).orElseThrow(() -> unexpected("a number"));
  }

  /** The reply to TIME, in milliseconds since 1970. */
  public static long timeMillis(Reply reply) throws IOException {
    List<Reply> time = items(reply, 2);
    return number(time.get(0)) * 1000 + number(time.get(1)) / 1000;
  }

  public static List<Reply> items(Reply reply) throws IOException {
    return items(reply, 0);
  }

  /** The items of an array that has at least so many. */
  public static List<Reply> items(Reply reply, int atLeast) throws IOException {
    if (checked(reply) instanceof Reply.Array array && array.items().size() >= atLeast) {
      return array.items();
    }
    throw unexpected("an array of " + atLeast + " or more items");
  }

  public static List<byte[]> strings(Reply reply) throws IOException {
    List<byte[]> strings = new ArrayList<>();
    for (Reply item : items(reply)) {
      strings.add(bytes(item));
    }
    return strings;
  }

  /** Of an array with names and values in turn; null values are left out. */
  public static Map<String, Reply> fields(Reply reply) throws IOException {
    List<Reply> items = items(reply);
    Map<String, Reply> fields = new HashMap<>();
    for (int i = 0; i + 1 < items.size(); i += 2) {
      if (!isNull(items.get(i + 1))) {
        fields.put(text(items.get(i)), items.get(i + 1));
      }
    }
    return fields;
  }

  /** One of the {@link #fields} that every server has. */
  public static Reply field(Map<String, Reply> fields, String name) throws IOException {
    Reply value = fields.get(name);
    if (value == null) {
      throw unexpected("the field " + name);
    }
    return value;
  }

  /** The {@code name=value} pairs of each line, as the RING commands write them. */
  public static List<Map<String, String>> pairs(String reply) {
    List<Map<String, String>> lines = new ArrayList<>();
    for (String line : reply.lines().toList()) {
      Map<String, String> pairs = new LinkedHashMap<>();
      for (String pair : line.split(" ", -1)) {
        int end = pair.indexOf('=');
        pairs.put(end < 0 ? "text" : pair.substring(0, end), pair.substring(end + 1));
      }
      lines.add(pairs);
    }
    return lines;
  }

  public static ProtocolException unexpected(String expected) {
    return new ProtocolException("a server's reply is not what was expected: " + expected);
  }

  /** The fields in a reply to INFO. */
  public static Map<String, String> infoFields(String info) {
    Map<String, String> fields = new HashMap<>();
    for (String line : info.lines().toList()) {
      String[] field = line.split(":", 2);
      if (field.length == 2) {
        fields.put(field[0], field[1]);
      }
    }
    return fields;
  }
}
