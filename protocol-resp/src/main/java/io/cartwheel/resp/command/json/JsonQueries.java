package io.cartwheel.resp.command.json;

import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.json.JsonType;
import io.cartwheel.resp.json.JsonValue;
import io.cartwheel.resp.json.path.JsonPath;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The reads that describe values. Whether a missing key or path gives null or an error differs from
 * command to command, as in Redis.
 */
final class JsonQueries {
  private static final Reply OBJECT_MARK = new Reply.Simple("{");
  private static final Reply ARRAY_MARK = new Reply.Simple("[");

  private JsonQueries() {}

  static Reply type(JsonInvocation in) throws ReplyException {
    JsonPath path = in.path(2);
    Reply types =
        in.exists()
            ? describe(in, path, Reply.NULL, match -> Reply.bulk(match.type().text()))
            : Reply.NULL;
    return in.isResp3() ? new Reply.Array(List.of(types)) : types;
  }

  static Reply stringLength(JsonInvocation in) throws ReplyException {
    return describeTyped(in, JsonType.STRING, string -> Reply.integer(string.stringLength()));
  }

  static Reply arrayLength(JsonInvocation in) throws ReplyException {
    return describeTyped(in, JsonType.ARRAY, array -> Reply.integer(array.length()));
  }

  static Reply objectLength(JsonInvocation in) throws ReplyException {
    return describeTyped(in, JsonType.OBJECT, object -> Reply.integer(object.length()));
  }

  static Reply objectKeys(JsonInvocation in) throws ReplyException {
    return describeTyped(
        in,
        JsonType.OBJECT,
        object -> {
          List<Reply> names = new ArrayList<>();
          for (JsonValue member = object.first(); member != null; member = member.next()) {
            member.budget().hold();
            names.add(in.bulk(member.name()));
          }
          return new Reply.Array(names);
        });
  }

  static Reply arrayIndex(JsonInvocation in) throws ReplyException {
    JsonValue wanted = in.value(3);
    long start = in.integerOr(4, 0);
    long stop = in.integerOr(5, 0);
    return in.exists()
        ? describeTyped(
            in, JsonType.ARRAY, array -> Reply.integer(indexOf(wanted, array, start, stop)))
        : JsonReplies.noPath(in.path(2), "");
  }

  /**
   * @param stop is not searched; 0 for the end
   */
  private static long indexOf(JsonValue wanted, JsonValue array, long start, long stop) {
    int length = array.length();
    long from = ArrayEdits.nearest(start, length);
    long to = stop == 0 ? length : ArrayEdits.fromStart(stop, length);
    JsonValue element = array.element(from);
    for (long i = from; i < to && element != null; i++) {
      if (element.isSameAs(wanted)) {
        return i;
      }
      element = element.next();
    }
    return -1;
  }

  static Reply memory(JsonInvocation in) throws ReplyException {
    JsonPath path = in.path(3);
    if (!in.exists()) {
      return path.isLegacy() ? Reply.ZERO : Reply.EMPTY_ARRAY;
    }
    return describe(in, path, null, match -> Reply.integer(match.sizeBytes()));
  }

  static Reply resp(JsonInvocation in) throws ReplyException {
    JsonPath path = in.path(2);
    return in.exists() ? describe(in, path, null, match -> toResp(in, match)) : Reply.NULL;
  }

  private static Reply toResp(JsonInvocation in, JsonValue value) {
    return switch (value.type()) {
      case NULL -> Reply.NULL;
      case BOOLEAN -> new Reply.Simple(Boolean.toString(value.isTrue()));
      case INTEGER, NUMBER -> JsonReplies.number(value.number());
      case STRING -> in.bulk(value.string());
      case ARRAY, OBJECT -> {
        List<Reply> items = new ArrayList<>(List.of(value.isObject() ? OBJECT_MARK : ARRAY_MARK));
        for (JsonValue child = value.first(); child != null; child = child.next()) {
          child.budget().hold();
          if (value.isObject()) {
            items.add(in.bulk(child.name()));
          }
          items.add(toResp(in, child));
        }
        yield new Reply.Array(items);
      }
    };
  }

  /** A match of another type gives null, or with a legacy path an error. */
  private static Reply describeTyped(
      JsonInvocation in, JsonType type, Function<JsonValue, Reply> description)
      throws ReplyException {
    JsonPath path = in.path(2);
    if (path.isLegacy() && !in.exists()) {
      return Reply.NULL;
    }
    return describe(
        in,
        path,
        type == JsonType.OBJECT ? Reply.NULL : null,
        match -> {
          if (match.type() == type) {
            return description.apply(match);
          }
          return path.isLegacy() ? JsonReplies.wrongType(type, match) : Reply.NULL;
        });
  }

  /**
   * Describes all matches, or the first of a legacy path.
   *
   * @param noMatch the reply for a legacy path without one; null for the usual error
   */
  private static Reply describe(
      JsonInvocation in,
      JsonPath path,
      @Nullable Reply noMatch,
      Function<JsonValue, Reply> description)
      throws ReplyException {
    List<JsonValue> matches = path.select(in.root());
    if (!path.isLegacy()) {
      return new Reply.Array(matches.stream().map(description).toList());
    } else if (matches.isEmpty()) {
      return noMatch != null ? noMatch : JsonReplies.noPath(path, "");
    }
    return description.apply(matches.get(0));
  }
}
