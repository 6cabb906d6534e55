package io.cartwheel.resp.rdb;

import io.cartwheel.resp.bloom.FilterHeader;
import io.cartwheel.resp.bloom.Layer;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The parts of a Bloom filter, made from its header and its bytes. */
public final class FilterParts implements Parts {
  /** The bytes of all layers in sequence. */
  @FunctionalInterface
  public interface Bytes {
    byte[] next(int count) throws IOException;
  }

  private final FilterHeader header;
  private final Bytes bytes;
  private int position;

  /** How many bytes of the current layer are still to come; -1 before its start. */
  private long remaining = -1;

  private FilterParts(FilterHeader header, Bytes bytes) {
    this.header = header;
    this.bytes = bytes;
  }

  public static Parts of(FilterHeader header, Bytes bytes) {
    Part totals = new Part.FilterTotals(header.items(), header.layers().size(), header.growth());
    return Parts.of(List.of(totals)).followedBy(new FilterParts(header, bytes));
  }

  @Override
  public @Nullable Part next() throws IOException {
    if (position == header.layers().size()) {
      return null;
    } else if (remaining < 0) {
      Layer layer = header.layers().get(position);
      remaining = layer.sizeBytes();
      return new Part.LayerStart(layer);
    } else if (remaining == 0) {
      remaining = -1;
      return new Part.LayerEnd(header.counts().get(position++));
    }
    int count = (int) Math.min(Part.LayerBytes.LENGTH, remaining);
    remaining -= count;
    return new Part.LayerBytes(bytes.next(count));
  }
}
