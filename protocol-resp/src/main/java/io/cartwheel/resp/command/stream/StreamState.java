package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.version.Row;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Merges the concurrent values of a {@link ElementKind#STREAM_STATE} element. The cluster does not
 * know their formats, and by itself shows only the latest.
 */
@NullMarked
public final class StreamState {
  private StreamState() {}

  /**
   * The one value that means to every command what the row's values mean together.
   *
   * @param name without the kind's code
   * @return null if the row has no value
   */
  public static byte @Nullable [] merged(byte[] name, Row row) {
    if (row.liveCount(0) > 1) {
      if (Group.isProgress(name)) {
        return GroupProgress.merged(row).bytes();
      } else if (Past.isNamed(name)) {
        return Past.merged(row).element().value();
      }
    }
    Element latest = Element.of(ElementKind.STREAM_STATE, name, row);
    return latest == null ? null : latest.value();
  }
}
