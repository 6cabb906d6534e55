package io.cartwheel.resp.command.bloom;

import static io.cartwheel.resp.command.bloom.FilterNames.BLOCK_BYTES;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.resp.bloom.FilterException;
import io.cartwheel.resp.bloom.FilterHeader;
import io.cartwheel.resp.bloom.Layer;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** BF.SCANDUMP and BF.LOADCHUNK, with the cursors that {@link FilterHeader} describes. */
final class Chunks {
  private static final int MAX_CHUNK_BYTES = 1 << 20;
  private static final String BAD_CURSOR = "invalid cursor";
  private static final Reply OUTSIDE = Reply.err("the chunk does not lie within a layer");

  /** A byte of a filter. */
  private record Place(Layer layer, long offset) {
    /** Null if the offset lies beyond the last layer. */
    static @Nullable Place of(List<Layer> layers, long offsetInFilter) {
      long offset = offsetInFilter;
      for (Layer layer : layers) {
        if (offset < layer.sizeBytes()) {
          return new Place(layer, offset);
        }
        offset -= layer.sizeBytes();
      }
      return null;
    }

    long bytesLeft() {
      return layer.sizeBytes() - offset;
    }
  }

  private Chunks() {}

  /** Parses BF.SCANDUMP. */
  static final class Scan implements Action.Parser {
    /** Adds the length of the longest chunk, since BF.LOADCHUNK must take it as one word. */
    @Override
    public byte[][] words(Call call) {
      long maxBytes = Math.min(MAX_CHUNK_BYTES, call.maxValueSizeBytes());
      return new byte[][] {
        call.arg(0), call.arg(1), call.arg(2), Long.toString(maxBytes).getBytes(US_ASCII)
      };
    }

    @Override
    public Action parse(byte[][] argv) throws ReplyException {
      return scan(argv);
    }
  }

  private static Action scan(byte[][] argv) throws ReplyException {
    long cursor = Arguments.atLeast(0, argv[2], BAD_CURSOR);
    long maxBytes = argv.length > 3 ? Arguments.integer(argv[3]) : MAX_CHUNK_BYTES;
    return step -> {
      StoredFilter filter = StoredFilter.existing(step);
      if (cursor == 0) {
        return chunk(FilterHeader.CURSOR, filter.header().encode());
      }
      Place start = Place.of(filter.layers(), cursor - FilterHeader.CURSOR);
      if (start == null) {
        return chunk(0, new byte[0]);
      }
      byte[] bytes = new byte[(int) Math.min(maxBytes, start.bytesLeft())];
      filter.read(start.layer, start.offset, bytes, 0, bytes.length);
      return chunk(cursor + bytes.length, bytes);
    };
  }

  private static Reply chunk(long cursor, byte[] bytes) {
    return new Reply.Array(List.of(Reply.integer(cursor), Reply.bulk(bytes)));
  }

  static Action load(byte[][] argv) throws ReplyException {
    long cursor = Arguments.atLeast(FilterHeader.CURSOR, argv[2], BAD_CURSOR);
    if (cursor > FilterHeader.CURSOR) {
      return step -> loadBytes(step, cursor, argv);
    }
    try {
      FilterHeader header = FilterHeader.decode(argv[3]);
      return step -> loadHeader(step, header);
    } catch (FilterException e) {
      throw new ReplyException(Reply.err("received bad data: " + e.text()));
    }
  }

  private static Reply loadHeader(Step step, FilterHeader header) throws ReplyException {
    StoredFilter filter = StoredFilter.of(step);
    if (filter.exists()) {
      // A client may repeat a header whose reply it has not received.
      return filter.header().equals(header) ? Reply.OK : StoredFilter.EXISTS;
    }
    filter.create(header);
    step.tell(0, KeyEvent.BLOOM_LOADCHUNK);
    return Reply.OK;
  }

  private static Reply loadBytes(Step step, long cursor, byte[][] argv) throws ReplyException {
    byte[] bytes = argv[3];
    StoredFilter filter = StoredFilter.existing(step);
    long offset = cursor - FilterHeader.CURSOR - bytes.length;
    Place start = offset < 0 ? null : Place.of(filter.layers(), offset);
    if (start == null || bytes.length > start.bytesLeft()) {
      return OUTSIDE;
    }
    long blocks = Math.min(StoredFilter.blocksPerStep(step), Integer.MAX_VALUE);
    int count = (int) Math.min(bytes.length, blocks * BLOCK_BYTES);
    filter.unite(start.layer, start.offset, Arrays.copyOf(bytes, count));
    step.tell(0, KeyEvent.BLOOM_LOADCHUNK);
    if (count == bytes.length) {
      return Reply.OK;
    }
    // The cursor marks the chunk's end, so it also fits the rest.
    byte[] rest = Arrays.copyOfRange(bytes, count, bytes.length);
    return step.goOn(Reply.OK, new byte[][] {argv[0], argv[1], argv[2], rest});
  }
}
