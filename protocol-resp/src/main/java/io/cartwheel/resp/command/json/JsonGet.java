package io.cartwheel.resp.command.json;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.json.JsonPrinter;
import io.cartwheel.resp.json.JsonValue;
import io.cartwheel.resp.json.path.JsonPath;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** JSON.GET, and one key of JSON.MGET. */
final class JsonGet {
  private JsonGet() {}

  static Reply get(JsonInvocation in) throws ReplyException {
    if (in.argc() <= 3 && !(in.argc() == 3 && Args.is(in.arg(2), "NOESCAPE"))) {
      return ofPath(in, in.path(2), JsonPrinter.Layout.COMPACT);
    }
    JsonPrinter.Layout layout = JsonPrinter.Layout.COMPACT;
    List<JsonPath> paths = new ArrayList<>();
    int at = 2;
    while (at < in.argc()) {
      JsonPrinter.Layout changed =
          at + 1 < in.argc() ? withOption(layout, in.arg(at), in.arg(at + 1)) : null;
      if (changed != null) {
        layout = changed;
        at++;
      } else if (at + 1 < in.argc() && Args.is(in.arg(at), "FORMAT")) {
        requireTextFormat(in, in.arg(++at));
      } else if (!Args.is(in.arg(at), "NOESCAPE")) {
        paths.add(in.path(at));
      }
      at++;
    }
    return paths.size() > 1
        ? ofPaths(in, paths, layout)
        : ofPath(in, paths.isEmpty() ? in.path(in.argc()) : paths.get(0), layout);
  }

  /** Redis has FORMAT only in RESP3, where STRING is the default. */
  private static void requireTextFormat(JsonInvocation in, byte[] format) throws ReplyException {
    if (!in.isResp3()) {
      throw new ReplyException(Reply.err("FORMAT argument is not supported on RESP2"));
    } else if (!Args.is(format, "STRING")) {
      throw new ReplyException(Reply.err("wrong reply format; only STRING is supported"));
    }
  }

  /** Null if the word names no option. */
  private static JsonPrinter.@Nullable Layout withOption(
      JsonPrinter.Layout layout, byte[] word, byte[] value) {
    if (Args.is(word, "INDENT")) {
      return new JsonPrinter.Layout(value, layout.newline(), layout.space());
    } else if (Args.is(word, "NEWLINE")) {
      return new JsonPrinter.Layout(layout.indent(), value, layout.space());
    }
    return Args.is(word, "SPACE")
        ? new JsonPrinter.Layout(layout.indent(), layout.newline(), value)
        : null;
  }

  /** For JSON.MGET, where a legacy path without a match is no error. */
  static Reply getOrNull(JsonInvocation in) throws ReplyException {
    Reply reply = ofPath(in, in.path(in.argc() - 1), JsonPrinter.Layout.COMPACT);
    return reply instanceof Reply.Error ? Reply.NULL : reply;
  }

  private static Reply ofPath(JsonInvocation in, JsonPath path, JsonPrinter.Layout layout)
      throws ReplyException {
    if (!in.exists()) {
      return Reply.NULL;
    }
    List<JsonValue> matches = path.select(in.root());
    if (path.isLegacy() && matches.isEmpty()) {
      return JsonReplies.noPath(path, "");
    } else if (path.isLegacy() && layout.isCompact()) {
      return new Reply.Bulk(matches.get(0).bytes());
    }
    JsonPrinter out = in.printer(layout);
    print(matches, path.isLegacy(), out);
    return new Reply.Bulk(out.finish());
  }

  /** An object with a member for each path. They count as legacy paths only if all are. */
  private static Reply ofPaths(JsonInvocation in, List<JsonPath> paths, JsonPrinter.Layout layout)
      throws ReplyException {
    if (!in.exists()) {
      return Reply.NULL;
    }
    boolean isLegacy = paths.stream().allMatch(JsonPath::isLegacy);
    Map<String, List<JsonValue>> byPath = new LinkedHashMap<>();
    for (JsonPath path : paths) {
      List<JsonValue> matches = path.select(in.root());
      if (isLegacy && matches.isEmpty()) {
        return JsonReplies.noPath(path, "");
      }
      byPath.put(path.text(), matches);
    }
    JsonPrinter out = in.printer(layout);
    out.object(byPath, matches -> print(matches, isLegacy, out));
    return new Reply.Bulk(out.finish());
  }

  private static void print(List<JsonValue> matches, boolean isLegacy, JsonPrinter out) {
    if (isLegacy) {
      out.value(matches.get(0));
    } else {
      out.array(matches);
    }
  }
}
