package io.cartwheel.server.backup;

import io.cartwheel.resp.command.backup.KeyPart;
import java.io.IOException;
import java.util.function.LongSupplier;

/**
 * Writes the keys of {@code restore --overwrite}. The first part of a key deletes the target's
 * value, so nothing of a key is sent until some of it turns out not to have expired.
 */
final class Overwriter {
  private final LoadConnections connections;
  private final SiblingChoice siblings;
  private final LongSupplier nowMillis;

  /**
   * @param nowMillis the target's time
   */
  Overwriter(LoadConnections connections, SiblingChoice siblings, LongSupplier nowMillis) {
    this.connections = connections;
    this.siblings = siblings;
    this.nowMillis = nowMillis;
  }

  /**
   * @param hasBegun whether an earlier part of this key has replaced the target's value
   * @return the same for the next group
   */
  boolean write(RecordGroup group, boolean hasBegun) throws IOException {
    if (!hasBegun && !siblings.showsAnything(group, nowMillis.getAsLong())) {
      if (group.last().isLast()) {
        connections.countExpired();
      }
      return false;
    }
    for (int i = 0; i < group.parts().size(); i++) {
      StoredPart stored = group.records().get(i);
      KeyPart part = group.parts().get(i);
      boolean begins = i == 0 && !hasBegun;
      connections.send(
          begins && !part.isFirst() ? stored.with(part.placed(true, part.isLast())) : stored,
          part.isLast(),
          "REPLACE");
      if (begins && !part.isLast()) {
        // If this part fails, the further ones must not be added to the target's own value.
        connections.drain();
      }
    }
    return !group.last().isLast();
  }
}
