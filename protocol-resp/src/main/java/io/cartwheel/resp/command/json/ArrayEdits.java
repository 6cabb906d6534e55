package io.cartwheel.resp.command.json;

import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.json.JsonValue;
import io.cartwheel.resp.json.Splices;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** The commands that change arrays. Negative indexes count from the end. */
final class ArrayEdits {
  private ArrayEdits() {}

  static Reply append(JsonInvocation in) throws ReplyException {
    List<JsonValue> values = valuesFrom(in, 3);
    return editArrays(
        in,
        (array, splices) -> {
          splices.insert(array, null, values);
          return Reply.integer((long) array.length() + values.size());
        });
  }

  static Reply insert(JsonInvocation in) throws ReplyException {
    long index = Arguments.integer(in.arg(3));
    List<JsonValue> values = valuesFrom(in, 4);
    return editArrays(
        in,
        (array, splices) -> {
          long length = array.length();
          if (index < -length || index > length) {
            throw new ReplyException(JsonReplies.OUT_OF_BOUNDS);
          }
          splices.insert(array, array.element(fromStart(index, length)), values);
          return Reply.integer(length + values.size());
        });
  }

  static Reply pop(JsonInvocation in) throws ReplyException {
    long index = in.integerOr(3, -1);
    return editArrays(
        in,
        (array, splices) -> {
          JsonValue element = array.element(nearest(index, array.length()));
          if (element == null) {
            return Reply.NULL;
          }
          splices.remove(element, element);
          return in.bulk(element.bytes());
        });
  }

  static Reply trim(JsonInvocation in) throws ReplyException {
    long start = Arguments.integer(in.arg(3));
    long stop = Arguments.integer(in.arg(4));
    return editArrays(
        in,
        (array, splices) -> {
          long length = array.length();
          long from = Math.min(fromStart(start, length), length);
          long to = Math.max(from, nearest(stop, length) + 1);
          remove(array, 0, from, splices);
          remove(array, to, length, splices);
          return Reply.integer(to - from);
        });
  }

  private static void remove(JsonValue array, long from, long to, Splices splices) {
    if (from < to) {
      splices.remove(
          Objects.requireNonNull(array.element(from)),
          Objects.requireNonNull(array.element(to - 1)));
    }
  }

  /** The index as counted from the start, and at least 0. */
  static long fromStart(long index, long length) {
    return index < 0 ? Math.max(0, index + length) : index;
  }

  /** The index of the nearest element; -1 in an empty array. */
  static long nearest(long index, long length) {
    return Math.min(fromStart(index, length), length - 1);
  }

  private static List<JsonValue> valuesFrom(JsonInvocation in, int first) {
    return IntStream.range(first, in.argc()).mapToObj(in::value).toList();
  }

  private static Reply editArrays(JsonInvocation in, JsonInvocation.Edit edit)
      throws ReplyException {
    return in.editEach(in.path(2), JsonValue::isArray, " or not an array", edit);
  }
}
