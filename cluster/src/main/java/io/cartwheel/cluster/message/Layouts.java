package io.cartwheel.cluster.message;

import static io.cartwheel.cluster.format.DataFormat.OLDEST_SERVED;

import io.cartwheel.cluster.format.StoredVersion;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Chooses the layout in which a message is sent. Immutable. */
@NullMarked
final class Layouts {
  /** By cluster version, from the oldest served one on. Looked up for every message. */
  private final List<IdentityHashMap<Class<?>, Format<?>>> byType = new ArrayList<>();

  Layouts(List<Format<?>> formats, int newestVersion) {
    for (int version = OLDEST_SERVED; version <= newestVersion; version++) {
      IdentityHashMap<Class<?>, Format<?>> latest = new IdentityHashMap<>();
      for (Format<?> format : formats) {
        if (format.firstVersion() <= version) {
          latest.merge(
              format.type(), format, (a, b) -> a.firstVersion() > b.firstVersion() ? a : b);
        }
      }
      byType.add(latest);
    }
  }

  /**
   * The latest layout of the sender's active version, or else of its required one; null if neither
   * has the message. A peer can activate a version as soon as the sender requires it. The sender
   * must then answer that version's new requests, although it starts none yet.
   */
  @Nullable Format<?> of(Message message, StoredVersion sender) {
    Format<?> active = at(message, sender.active());
    return active != null ? active : at(message, sender.required());
  }

  /** A node that has yet to learn or raise its version writes as at the oldest served one. */
  private @Nullable Format<?> at(Message message, int version) {
    int index = Math.clamp(version - OLDEST_SERVED, 0, byType.size() - 1);
    return byType.get(index).get(message.getClass());
  }
}
