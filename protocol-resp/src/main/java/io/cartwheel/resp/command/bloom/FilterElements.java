package io.cartwheel.resp.command.bloom;

import static io.cartwheel.resp.command.bloom.FilterNames.BLOCK_BYTES;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.resp.bloom.FilterHeader;
import io.cartwheel.resp.bloom.Layer;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.FilterParts;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.ValueKind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Converts between a filter's elements and the parts of the RDB format. */
public final class FilterElements {
  /** About so many copies of a dump are in memory while it is encoded. */
  private static final int DUMP_COPIES = 4;

  private static final Reply NO_DUMP =
      Reply.err("the filter is too large for DUMP; use BF.SCANDUMP");

  private final Parts parts;
  private final Queue<Element> ahead = new ArrayDeque<>();
  private @Nullable Layer layer;
  private int nextBlock;

  public FilterElements(Parts parts) {
    this.parts = parts;
  }

  /** The next element, named {@linkplain ElementKind#stored as it is stored}; null at the end. */
  public @Nullable Element next() throws IOException {
    while (ahead.isEmpty()) {
      Part part = parts.next();
      if (part == null) {
        return null;
      } else if (part instanceof Part.LayerStart start) {
        layer = start.layer();
        nextBlock = 0;
      } else if (part instanceof Part.LayerBytes piece) {
        addBlocks(Objects.requireNonNull(layer), piece.bytes());
      } else if (part instanceof Part.LayerEnd end) {
        Element count = StoredFilter.elementOf(Objects.requireNonNull(layer), end.items());
        ahead.add(new Element(ElementKind.FILTER_LAYER.stored(count.name()), count.value()));
      }
    }
    return ahead.remove();
  }

  private void addBlocks(Layer owner, byte[] bytes) {
    for (int from = 0; from < bytes.length; from += BLOCK_BYTES, nextBlock++) {
      int to = Math.min(bytes.length, from + BLOCK_BYTES);
      if (!StoredFilter.isZero(bytes, from, to)) {
        byte[] name = ElementKind.FILTER_BLOCK.stored(FilterNames.ofBlock(owner, nextBlock));
        ahead.add(new Element(name, Arrays.copyOfRange(bytes, from, to)));
      }
    }
  }

  /** What DUMP answers for a filter. */
  public static Reply dump(Draft key) {
    StoredFilter filter = new StoredFilter(key);
    if (!filter.exists()) {
      return Reply.NULL;
    }
    FilterHeader header = filter.header();
    if (header.sizeBytes() > key.execution().coordinator().maxBytes() / DUMP_COPIES) {
      return NO_DUMP;
    }
    // Blocks that are zero are not read, so the step's limit on reads does not cover them.
    key.execution().onShown(header.sizeBytes());
    byte[] bytes = new byte[Math.toIntExact(header.sizeBytes())];
    int at = 0;
    for (Layer one : header.layers()) {
      filter.read(one, 0, bytes, at, (int) one.sizeBytes());
      at += (int) one.sizeBytes();
    }
    Parts parts = FilterParts.of(header, new ByteArrayInputStream(bytes)::readNBytes);
    return Reply.bulk(DumpPayload.encode(ValueKind.BLOOM, parts));
  }
}
