package io.cartwheel.resp.command.json;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.json.JsonNumbers;
import io.cartwheel.resp.json.JsonType;
import io.cartwheel.resp.json.JsonValue;
import io.cartwheel.resp.json.MergePatch;
import io.cartwheel.resp.json.Splices;
import io.cartwheel.resp.json.path.JsonPath;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/** The commands that set, merge or remove values, and those that change scalars. */
final class ValueEdits {
  private static final Reply NOT_AT_ROOT = Reply.err("new objects must be created at the root");

  private ValueEdits() {}

  static Reply set(JsonInvocation in) throws ReplyException {
    boolean ifAbsent = in.argc() == 5 && Args.is(in.arg(4), "NX");
    boolean ifPresent = in.argc() == 5 && Args.is(in.arg(4), "XX");
    if (in.argc() > 4 && !ifAbsent && !ifPresent) {
      return Args.is(in.arg(in.argc() - 2), "FPHA")
          ? Reply.err("FPHA is not supported: numbers are stored with 64 bits")
          : Arguments.SYNTAX_ERROR;
    }
    JsonPath path = in.path(2);
    JsonValue value = in.value(3);
    List<JsonValue> matches = in.exists() ? path.select(in.root()) : List.of();
    if (matches.isEmpty() ? ifPresent : ifAbsent) {
      return Reply.NULL;
    }
    if (matches.isEmpty()) {
      return create(in, path, value);
    }
    Splices splices = in.splices();
    Splices.outermost(matches).forEach(match -> splices.replace(match, value));
    in.store(splices);
    return Reply.OK;
  }

  /** One triple of JSON.MSET, which sets all its values or none. */
  static Reply setOrFail(JsonInvocation in) throws ReplyException {
    Reply reply = set(in);
    return reply.equals(Reply.NULL) ? JsonReplies.noPath(in.path(2), "") : reply;
  }

  static Reply merge(JsonInvocation in) throws ReplyException {
    JsonPath path = in.path(2);
    JsonValue patch = in.value(3);
    List<JsonValue> matches = in.exists() ? path.select(in.root()) : List.of();
    if (matches.isEmpty()) {
      return create(in, path, patch);
    }
    Splices splices = in.splices();
    MergePatch.applyToAll(matches, patch, splices);
    in.store(splices);
    return Reply.OK;
  }

  /** For a path without a match: creates the document, or a member of an existing object. */
  private static Reply create(JsonInvocation in, JsonPath path, JsonValue value)
      throws ReplyException {
    if (path.isRoot()) {
      in.store(value.bytes());
      return Reply.OK;
    } else if (!in.exists()) {
      return NOT_AT_ROOT;
    } else if (!path.isStatic()) {
      return Reply.err("wrong static path");
    }
    byte[] name = path.lastName();
    if (name == null) {
      return JsonReplies.OUT_OF_BOUNDS;
    }
    List<JsonValue> parents = path.parent().select(in.root());
    if (parents.isEmpty() || !parents.get(0).isObject()) {
      return Reply.NULL;
    }
    Splices splices = in.splices();
    splices.addMember(parents.get(0), name, value);
    in.store(splices);
    return Reply.OK;
  }

  /** As in Redis, the key goes with the last element or member of its root. */
  static Reply delete(JsonInvocation in) throws ReplyException {
    JsonPath path = in.path(2);
    List<JsonValue> matches = in.exists() ? Splices.outermost(path.select(in.root())) : List.of();
    if (matches.isEmpty()) {
      return Reply.ZERO;
    }
    if (!path.isRoot()) {
      Splices splices = in.splices();
      matches.forEach(match -> splices.remove(match, match));
      in.store(splices);
    }
    if (path.isRoot() || in.root().first() == null) {
      in.deleteKey();
    }
    return Reply.integer(matches.size());
  }

  static Reply clear(JsonInvocation in) throws ReplyException {
    JsonPath path = in.path(2);
    Splices splices = in.splices();
    int cleared = 0;
    for (JsonValue match : Splices.outermost(path.select(in.root()))) {
      if (match.isNumber() ? match.number().doubleValue() != 0 : match.first() != null) {
        splices.replace(
            match, (match.isNumber() ? "0" : match.isArray() ? "[]" : "{}").getBytes(US_ASCII));
        cleared++;
      }
    }
    in.store(splices);
    return Reply.integer(cleared);
  }

  static Reply toggle(JsonInvocation in) throws ReplyException {
    JsonPath path = in.path(2);
    return in.editEach(
        path,
        match -> match.type() == JsonType.BOOLEAN,
        " or not a bool",
        (match, splices) -> {
          byte[] toggled = Boolean.toString(!match.isTrue()).getBytes(US_ASCII);
          splices.replace(match, toggled);
          return path.isLegacy() ? new Reply.Bulk(toggled) : Reply.integer(match.isTrue() ? 0 : 1);
        });
  }

  static Reply appendString(JsonInvocation in) throws ReplyException {
    JsonPath path = in.path(in.argc() == 4 ? 2 : in.argc());
    JsonValue suffix = in.value(in.argc() - 1);
    if (!suffix.isString()) {
      return JsonReplies.wrongType(JsonType.STRING, suffix);
    }
    long addedBytes = suffix.string().length;
    return in.editEach(
        path,
        JsonValue::isString,
        " or not a string",
        (match, splices) -> {
          splices.append(match, suffix);
          return Reply.integer(match.string().length + addedBytes);
        });
  }

  /** JSON.NUMINCRBY and its relatives. They answer JSON text in RESP2, and an array in RESP3. */
  static Reply calculate(JsonInvocation in, BinaryOperator<Number> operator) throws ReplyException {
    JsonPath path = in.path(2);
    JsonValue argument = in.value(3);
    if (!argument.isNumber()) {
      return Reply.err("bad input number");
    }
    Number operand = argument.number();
    JsonInvocation.Edit edit =
        (match, splices) -> {
          Number result = operator.apply(match.number(), operand);
          byte[] text = JsonNumbers.format(result);
          splices.replace(match, text);
          return in.isResp3() ? JsonReplies.number(result) : new Reply.Bulk(text);
        };
    if (path.isLegacy() && !in.isResp3()) {
      return in.editEach(path, JsonValue::isNumber, " or does not contains a number", edit);
    }
    List<Reply> results = in.editMatches(path, JsonValue::isNumber, edit);
    return in.isResp3()
        ? new Reply.Array(results)
        : Reply.bulk(
            results.stream()
                .map(result -> result instanceof Reply.Bulk text ? Args.text(text.bytes()) : "null")
                .collect(Collectors.joining(",", "[", "]")));
  }
}
