package io.cartwheel.server.doctor;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Finds keyspace events that a restart would turn off. Libraries turn them on by CONFIG SET when
 * the application starts, and not when it reconnects.
 */
@NullMarked
final class UnsavedEventsCheck {
  private UnsavedEventsCheck() {}

  static List<Finding> examine(NodeReport node) {
    if (node.info().number("unsaved_keyspace_events") == 0) {
      return List.of();
    }
    return List.of(
        Finding.warning(
            "%s has notify-keyspace-events '%s' only by CONFIG SET, and a restart would turn events off"
                .formatted(node.name(), node.settings().text("notify-keyspace-events")),
            "Send it CONFIG REWRITE, or put the value into the members' settings, which gateways inherit."));
  }
}
