package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.List;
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
      List<byte[]> values =
          row.siblings().stream()
              .filter(sibling -> sibling.form() == Sibling.Form.VALUE)
              .map(Sibling::value)
              .toList();
      if (Group.isProgress(name)) {
        return values.stream().map(Progress::of).reduce(Progress::merge).orElseThrow().bytes();
      } else if (Past.isNamed(name)) {
        return values.stream().map(Past::of).reduce(Past::merge).orElseThrow().element().value();
      }
    }
    Element latest = Element.of(ElementKind.STREAM_STATE, name, row);
    return latest == null ? null : latest.value();
  }
}
