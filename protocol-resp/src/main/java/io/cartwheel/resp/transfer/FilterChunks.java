package io.cartwheel.resp.transfer;

import io.cartwheel.resp.bloom.FilterHeader;
import io.cartwheel.resp.bloom.Layer;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.Spool;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns the parts of a Bloom filter into the arguments of BF.LOADCHUNK. The first chunk describes
 * all layers, whereas the parts describe each layer after the bytes of the one before. So the bytes
 * are spooled.
 */
public final class FilterChunks implements PartWriter {
  private static final int MAX_CHUNK_BYTES = 256 << 10;

  private record Chunk(long cursor, byte[] bytes) {}

  private final Parts source;
  private final Spool spool;
  private final byte[] zeros;
  private final List<Layer> layers = new ArrayList<>();
  private @Nullable InputStream bytes;
  private long cursor = FilterHeader.CURSOR;
  private int begunLayers;
  private long leftInLayer;

  public FilterChunks(Parts source, PartWriter.Limits limits) {
    this.source = source;
    this.spool = new Spool(limits.spoolDirectory());
    this.zeros = new byte[Math.min(MAX_CHUNK_BYTES, limits.maxValueBytes())];
  }

  @Override
  public boolean writeNext(CommandBatch batch) throws IOException {
    Chunk chunk = next();
    if (chunk != null) {
      batch.addCommand("BF.LOADCHUNK", batch.key(), chunk.cursor, chunk.bytes);
      batch.count(0, chunk.bytes.length);
    }
    return chunk != null;
  }

  @Override
  public boolean isIdempotent() {
    return true;
  }

  /**
   * Null at the end. Chunks of zeros are left out, since the first chunk creates an empty filter.
   */
  private @Nullable Chunk next() throws IOException {
    if (bytes == null) {
      List<Long> counts = readSource();
      bytes = spool.input();
      return layers.isEmpty() ? null : new Chunk(cursor, new FilterHeader(layers, counts).encode());
    }
    while (leftInLayer > 0 || begunLayers < layers.size()) {
      leftInLayer = leftInLayer > 0 ? leftInLayer : layers.get(begunLayers++).sizeBytes();
      int count = (int) Math.min(zeros.length, leftInLayer);
      byte[] chunk = bytes.readNBytes(count);
      leftInLayer -= count;
      cursor += count;
      if (!Arrays.equals(chunk, 0, count, zeros, 0, count)) {
        return new Chunk(cursor, chunk);
      }
    }
    return null;
  }

  /** Returns the layers' numbers of items. */
  private List<Long> readSource() throws IOException {
    List<Long> counts = new ArrayList<>();
    for (Part part = source.next(); part != null; part = source.next()) {
      if (part instanceof Part.LayerStart start) {
        layers.add(start.layer());
      } else if (part instanceof Part.LayerBytes piece) {
        spool.output().raw(piece.bytes());
      } else if (part instanceof Part.LayerEnd end) {
        counts.add(end.items());
      }
    }
    return counts;
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
