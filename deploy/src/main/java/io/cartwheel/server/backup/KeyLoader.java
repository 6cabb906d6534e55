package io.cartwheel.server.backup;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.resp.command.backup.KeyPart;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerClock;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the keys of a backup from a position on. Writing a record again does no harm, so after any
 * failure a new loader starts at the stored position.
 */
final class KeyLoader {
  private final RedisConnection target;
  private final LoadConnections connections;
  private final RestoreOptions options;
  private final RestorePosition start;

  /** In a merge or an overwrite: whether the key at hand is being written in several parts. */
  private boolean ownsKey;

  /** In a merge: whether the target has the key at hand, whose further parts are to be skipped. */
  private boolean skipsKey;

  private @Nullable Overwriter overwriter;

  /**
   * @param target for the position
   */
  KeyLoader(
      RedisConnection target,
      LoadConnections connections,
      RestoreOptions options,
      RestorePosition start) {
    this.target = target;
    this.connections = connections;
    this.options = options;
    this.start = start;
    this.ownsKey = start.ownsKey();
  }

  Counts load(SegmentReader segments, FlushWatch flushes, Listener listener) throws IOException {
    if (start.mode() == RestoreOptions.Mode.OVERWRITE) {
      overwriter =
          new Overwriter(
              connections, KeyspaceLine.keyspacesOf(target), ServerClock.of(target)::nowMillis);
    }
    segments.forEachFrom(
        start.chunk(),
        (index, records) -> {
          if (load(index, records) && (overwriter == null || !overwriter.holdsParts())) {
            store(index + 1, 0);
          }
          flushes.pollIfDue(target);
          double fraction = (index + 1.0) / segments.manifest().segments();
          listener.onProgress("restoring", fraction, connections.counts().written());
          return true;
        });
    return connections.counts();
  }

  /** Returns whether any record was selected. */
  private boolean load(long chunk, ByteReader records) throws IOException {
    boolean hasAny = false;
    for (int record = 0; records.remaining() > 0; record++) {
      StoredPart stored = StoredPart.read(records);
      if ((chunk > start.chunk() || record >= start.record())
          && options.selects(stored.database(), stored.key())) {
        hasAny = true;
        KeyPart part = KeyPart.decode(stored.part());
        if (start.mode() == RestoreOptions.Mode.MERGE) {
          merge(stored, part, chunk, record);
        } else if (overwriter != null) {
          ownsKey = overwriter.write(stored, part, ownsKey);
        } else {
          connections.send(stored, part.isLast(), "REPLACE");
        }
      }
    }
    return hasAny;
  }

  /**
   * A key of several parts is claimed in the position first. Otherwise a resumed merge would take
   * its own half-written key for one of the target's.
   */
  private void merge(StoredPart stored, KeyPart part, long chunk, int record) throws IOException {
    if (!ownsKey && !skipsKey && part.isFirst()) {
      if (part.isLast()) {
        connections.send(stored, true, "KEEP");
        return;
      }
      if (!connections.targetHasKeyOf(stored)) {
        ownsKey = true;
        store(chunk, record);
      }
    }
    if (ownsKey) {
      connections.send(stored, part.isLast(), "REPLACE");
    } else if (part.isLast()) {
      connections.countKept();
    }
    skipsKey = !ownsKey && !part.isLast();
    ownsKey &= !part.isLast();
  }

  private void store(long chunk, int record) throws IOException {
    connections.drain();
    start.at(chunk, record, ownsKey, connections.counts()).store(target);
  }
}
