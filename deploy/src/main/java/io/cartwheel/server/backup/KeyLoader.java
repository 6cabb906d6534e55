package io.cartwheel.server.backup;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.resp.command.backup.KeyPart;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerClock;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the keys of a backup from a position on, by commands or in {@link PageWindows}. Writing a
 * record again does no harm, so after any failure a new loader starts at the stored position.
 */
final class KeyLoader {
  private final PositionStore positions;
  private final LoadConnections connections;
  private final PageWindows pages;
  private final RestoreOptions options;
  private final RestorePosition start;
  private final Mode mode;

  /** The one that was stored last. */
  private RestorePosition position;

  /** In a merge or an overwrite: whether the key at hand is being written in several parts. */
  private boolean ownsKey;

  /** In a merge: whether the target has the key at hand, whose further parts are to be skipped. */
  private boolean skipsKey;

  /** Whether commands have begun the key at hand. A page with its last part would overtake them. */
  private boolean isWithinKey;

  private @Nullable Overwriter overwriter;

  KeyLoader(
      PositionStore positions,
      LoadConnections connections,
      PageWindows pages,
      RestoreOptions options,
      RestorePosition start) {
    this.positions = positions;
    this.connections = connections;
    this.pages = pages;
    this.options = options;
    this.start = start;
    this.mode = start.run().mode();
    this.position = start;
    this.ownsKey = start.ownsKey();
  }

  Counts load(SegmentReader segments, FlushWatch flushes, Listener listener) throws IOException {
    RedisConnection target = positions.target();
    if (mode == Mode.OVERWRITE) {
      overwriter =
          new Overwriter(
              connections, KeyspaceLine.keyspacesOf(target), ServerClock.of(target)::nowMillis);
    }
    SegmentRange range = segments.range();
    segments.forEachFrom(
        start.chunk(),
        (index, records) -> {
          endSegment(index, load(index, records), range);
          flushes.pollIfDue(target);
          listener.onProgress(
              "restoring", range.fractionAfter(index), connections.counts().written());
          return true;
        });
    return connections.counts();
  }

  private void endSegment(long index, boolean hasAny, SegmentRange range) throws IOException {
    RestorePosition.Window window = pages.window();
    if (window != null && index + 1 < Math.min(range.end(), window.segments().end())) {
      positions.loadOwn();
    } else if (window != null || (hasAny && (overwriter == null || !overwriter.holdsParts()))) {
      pages.finish();
      store(index + 1, 0);
    }
  }

  /** Returns whether any record was selected. */
  private boolean load(long chunk, ByteReader records) throws IOException {
    boolean hasAny = false;
    for (int record = 0; records.remaining() > 0; record++) {
      StoredPart stored = StoredPart.read(records);
      if ((chunk > start.chunk() || record >= start.record())
          && options.selects(stored.database(), stored.key())) {
        KeyPart part = KeyPart.decode(stored.part());
        if (mode == Mode.MERGE) {
          merge(stored, part, chunk, record);
        } else if (overwriter != null) {
          ownsKey = overwriter.write(stored, part, ownsKey);
        } else {
          if (!hasAny && pages.window() == null && pages.tryOpen(chunk)) {
            positions.store(position.withWindow(pages.window()));
          }
          replace(stored, part);
        }
        hasAny = true;
      }
    }
    return hasAny;
  }

  private void replace(StoredPart stored, KeyPart part) throws IOException {
    if (isWithinKey || !pages.trySend(stored, part)) {
      connections.send(stored, part.isLast(), "REPLACE");
    }
    isWithinKey = !part.isLast();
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
    position = start.at(chunk, record, ownsKey, connections.counts());
    positions.store(position);
  }
}
