package io.cartwheel.server.backup;

import io.cartwheel.resp.command.backup.KeyPart;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerClock;
import java.io.IOException;

/**
 * Writes the keys of a backup from a position on, by commands or in {@link PageWindows}. Writing a
 * record again does no harm, so after any failure a new loader starts at the stored position.
 */
final class KeyLoader {
  private final PositionStore positions;
  private final LoadConnections connections;
  private final PageWindows pages;
  private final BackupSelection selection;
  private final SiblingChoice siblings;
  private final Overwriter overwriter;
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

  /** Whether the segment at hand has a selected record. */
  private boolean hasRecords;

  /** How many keys were written without some of their siblings. */
  private long reducedKeys;

  KeyLoader(
      PositionStore positions,
      LoadConnections connections,
      PageWindows pages,
      BackupSelection selection,
      RestorePosition start)
      throws IOException {
    RedisConnection target = positions.target();
    ServerClock clock = ServerClock.of(target);
    this.positions = positions;
    this.connections = connections;
    this.pages = pages;
    this.selection = selection;
    this.start = start;
    this.mode = start.run().mode();
    this.position = start;
    this.ownsKey = start.ownsKey();
    this.siblings =
        new SiblingChoice(
            selection.originalKeyspaces(),
            KeyspaceLine.keyspacesOf(target),
            RestoreLimits.of(target),
            clock.askedMillis());
    this.overwriter = new Overwriter(connections, siblings, clock::nowMillis);
  }

  Counts load(UnfitKeys unfit, FlushWatch flushes, Listener listener) throws IOException {
    SegmentRange range = selection.segments().range();
    selection
        .segments()
        .forEachFrom(
            start.chunk(),
            (chunk, records) -> {
              hasRecords = false;
              RecordGroup.forEach(
                  records,
                  selection.options(),
                  (record, group) -> {
                    if (chunk > start.chunk() || record >= start.record()) {
                      StoredPart first = group.first();
                      load(group, unfit.include(first.database(), first.key()), chunk, record);
                      hasRecords = true;
                    }
                  });
              endSegment(chunk, range);
              flushes.pollIfDue(positions.target());
              listener.onProgress(
                  "restoring", range.fractionAfter(chunk), connections.counts().written());
              return true;
            });
    if (reducedKeys > 0) {
      listener.note("keys whose hidden siblings were left out: " + reducedKeys);
    }
    return connections.counts();
  }

  private void endSegment(long index, SegmentRange range) throws IOException {
    RestorePosition.Window window = pages.window();
    if (window != null && index + 1 < Math.min(range.end(), window.segments().end())) {
      positions.loadOwn();
    } else if (window != null || hasRecords) {
      pages.finish();
      store(index + 1, 0);
    }
  }

  private void load(RecordGroup stored, boolean isUnfit, long chunk, int record)
      throws IOException {
    if ((mode == Mode.EMPTY || mode == Mode.REPLACE)
        && !hasRecords
        && pages.window() == null
        && pages.tryOpen(chunk)) {
      positions.store(position.withWindow(pages.window()));
    }
    RecordGroup group = siblings.of(stored);
    if (isUnfit || siblings.isExpiredAndUnfit(group)) {
      leaveOut(group, isUnfit);
      return;
    }
    reducedKeys += group.parts().size() < stored.parts().size() ? 1 : 0;
    if (mode == Mode.OVERWRITE) {
      ownsKey = overwriter.write(group, ownsKey);
      return;
    }
    for (int i = 0; i < group.parts().size(); i++) {
      if (mode == Mode.MERGE) {
        merge(group.records().get(i), group.parts().get(i), chunk, record);
      } else {
        replace(group.records().get(i), group.parts().get(i), stored.hasSiblings());
      }
    }
  }

  private void leaveOut(RecordGroup group, boolean isUnfit) {
    if (!group.last().isLast()) {
      return;
    }
    ownsKey = false;
    skipsKey = false;
    isWithinKey = false;
    if (isUnfit) {
      connections.countUnfit(group.first());
    } else {
      connections.countExpired();
    }
  }

  /**
   * @param hadSiblings such a key takes commands, because a window is settled with the backup's own
   *     records
   */
  private void replace(StoredPart stored, KeyPart part, boolean hadSiblings) throws IOException {
    if (isWithinKey || hadSiblings || !pages.trySend(stored, part)) {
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
    if (connections.isWithinFailedKey()) {
      // A restore that resumed here would count the key as written.
      positions.loadOwn();
      return;
    }
    position = start.at(chunk, record, ownsKey, connections.counts());
    positions.store(position);
  }
}
