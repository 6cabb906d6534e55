package io.cartwheel.resp.command.list;

import io.cartwheel.cluster.collection.Draft;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a list's note says of its latest {@linkplain Draft#tryKeepOnly rewrite}. That makes old
 * items look new, and a {@link ListSweep} under way needs their real age.
 *
 * @param time of the rewrite, which all its items bear
 * @param latestItemTime when the newest of them was really written
 */
@NullMarked
record RewriteNote(long time, long latestItemTime) {
  private static final int BYTES = 2 * Long.BYTES;

  static @Nullable RewriteNote of(Draft list) {
    if (list.note().length != BYTES) {
      return null;
    }
    ByteBuffer note = ByteBuffer.wrap(list.note());
    return new RewriteNote(note.getLong(), note.getLong());
  }

  static void onRewritten(Draft list, long latestItemTime) {
    if (list.type() != Draft.NONE) {
      list.note(
          ByteBuffer.allocate(BYTES).putLong(list.writeTime()).putLong(latestItemTime).array());
    }
  }

  /** The commands of a script share one time, so a new item can bear that of the rewrite. */
  static void onItemWritten(Draft list) {
    RewriteNote note = of(list);
    if (note != null && note.time == list.writeTime()) {
      onRewritten(list, note.time);
    }
  }
}
