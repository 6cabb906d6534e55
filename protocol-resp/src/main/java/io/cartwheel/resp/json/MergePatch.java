package io.cartwheel.resp.json;

import io.cartwheel.cluster.version.ByteWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** JSON Merge Patch (RFC 7396). Members keep their places, and new ones follow them. */
public final class MergePatch {
  private MergePatch() {}

  /** Patches each of the matches. One that lies inside another is patched before that. */
  public static void applyToAll(List<JsonValue> matches, JsonValue patch, Splices splices) {
    TreeSet<JsonValue> left = new TreeSet<>(Comparator.comparingInt(JsonValue::start));
    left.addAll(matches);
    applyBefore(Integer.MAX_VALUE, left, patch, splices);
  }

  private static void applyBefore(
      int end, NavigableSet<JsonValue> left, JsonValue patch, Splices splices) {
    while (!left.isEmpty() && left.first().start() < end) {
      JsonValue match = Objects.requireNonNull(left.pollFirst());
      Splices inner = splices.within(match);
      applyBefore(match.end(), left, patch, inner);
      JsonValue target = inner.isEmpty() ? match : JsonValue.root(inner.apply(), match.budget());
      splices.replace(match, apply(target, patch));
    }
  }

  private static JsonValue apply(JsonValue target, JsonValue patch) {
    ByteWriter out = new ByteWriter();
    merge(target, patch, out);
    patch.budget().spend(out.size());
    return JsonValue.root(out.finish(), patch.budget());
  }

  private static void merge(@Nullable JsonValue target, JsonValue patch, ByteWriter out) {
    if (!patch.isObject()) {
      patch.writeTo(out);
      return;
    }
    Map<String, JsonValue> changes = patch.members();
    int contentStart = out.writeByte('{').size();
    JsonValue member = target != null && target.isObject() ? target.first() : null;
    for (; member != null; member = member.next()) {
      JsonValue change = changes.remove(member.quotedName());
      if (change == null) {
        JsonText.separate(out, contentStart);
        member.writeNameTo(out);
        member.writeTo(out);
      } else {
        mergeMember(member, change, out, contentStart);
      }
    }
    changes.values().forEach(added -> mergeMember(null, added, out, contentStart));
    out.writeByte('}');
  }

  private static void mergeMember(
      @Nullable JsonValue member, JsonValue change, ByteWriter out, int contentStart) {
    if (change.type() != JsonType.NULL) {
      JsonText.separate(out, contentStart);
      change.writeNameTo(out);
      merge(member, change, out);
    }
  }
}
