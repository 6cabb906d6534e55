package io.cartwheel.server.kubernetes;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A pod of a StatefulSet. Its name is also its node's. */
public record Pod(String statefulSet, int ordinal) {
  private static final Pattern NAME = Pattern.compile("([a-z0-9][a-z0-9.-]*)-(0|[1-9]\\d{0,8})");

  /** Null if no StatefulSet gives such a name. */
  public static @Nullable Pod named(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches() ? new Pod(parts.group(1), Integer.parseInt(parts.group(2))) : null;
  }

  String name() {
    return statefulSet + "-" + ordinal;
  }

  /** Whether the node is a pod of the same StatefulSet, with this ordinal or a higher one. */
  boolean hasSiblingFrom(int firstOrdinal, String node) {
    Pod other = named(node);
    return other != null && other.statefulSet.equals(statefulSet) && other.ordinal >= firstOrdinal;
  }
}
