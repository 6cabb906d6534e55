package io.cartwheel.server.migration.live;

import io.cartwheel.resp.bloom.FilterException;
import io.cartwheel.resp.bloom.FilterHeader;
import io.cartwheel.resp.bloom.Layer;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.FilterParts;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.SkippedKeyException;
import io.cartwheel.server.migration.report.TornCopyException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Reads a Bloom filter with BF.SCANDUMP. The chunks are no snapshot, but bits are never cleared, so
 * the copy has every item that the filter had at the start.
 */
final class FilterPages {
  /** Well above the chunks of Redis and of Cartwheel. */
  private static final int MAX_CHUNK_BYTES = 64 << 20;

  private final RedisConnection connection;
  private final String pageCommand;
  private final byte[] key;
  private List<Layer> layers = List.of();
  private @Nullable Parts parts;
  private long cursor = FilterHeader.CURSOR;
  private ByteBuffer chunk = ByteBuffer.allocate(0);

  FilterPages(RedisConnection connection, String pageCommand, byte[] key) {
    this.connection = connection;
    this.pageCommand = pageCommand;
    this.key = key;
  }

  /** Reads one part, and returns whether more may follow. */
  boolean readPage(Queue<Part> page) throws IOException {
    if (parts == null) {
      FilterHeader header = readHeader();
      layers = header.layers();
      parts = FilterParts.of(header, this::nextBytes);
    }
    Part part = parts.next();
    if (part == null) {
      confirmLayers();
      return false;
    }
    page.add(part);
    return true;
  }

  /** Growth appends layers. A merge can also insert one, and that shifts the later chunks. */
  private void confirmLayers() throws IOException {
    List<Layer> now = readHeader().layers();
    if (now.size() < layers.size() || !now.subList(0, layers.size()).equals(layers)) {
      throw torn();
    }
  }

  private FilterHeader readHeader() throws IOException {
    try {
      return FilterHeader.decode(Replies.bytes(scan(0).get(1)));
    } catch (FilterException e) {
      boolean isTooLarge = e.reason() == FilterException.Reason.TOO_LARGE;
      throw new SkippedKeyException(
          isTooLarge ? Problem.Reason.TOO_LARGE : Problem.Reason.UNSUPPORTED_TYPE, e.text());
    }
  }

  private byte[] nextBytes(int count) throws IOException {
    byte[] bytes = new byte[count];
    for (int done = 0; done < count; ) {
      if (!chunk.hasRemaining()) {
        readChunk();
      }
      int taken = Math.min(count - done, chunk.remaining());
      chunk.get(bytes, done, taken);
      done += taken;
    }
    return bytes;
  }

  private void readChunk() throws IOException {
    List<Reply> page = scan(cursor);
    byte[] bytes = Replies.bytes(page.get(1));
    cursor += bytes.length;
    if (bytes.length == 0 || Replies.number(page.get(0)) != cursor) {
      throw torn();
    }
    chunk = ByteBuffer.wrap(bytes);
  }

  private List<Reply> scan(long from) throws IOException {
    try {
      List<Object> command = List.of(pageCommand, key, from);
      return Replies.items(Retries.call(connection, command, MAX_CHUNK_BYTES), 2);
    } catch (ErrorReplyException e) {
      if (e.text().startsWith("ERR unknown command")) {
        throw new SkippedKeyException(
            Problem.Reason.UNSUPPORTED_TYPE, "a Bloom filter of a server without BF.SCANDUMP");
      }
      throw e.text().startsWith("ERR not found") ? torn() : e;
    }
  }

  private static TornCopyException torn() {
    return new TornCopyException("the source deleted or replaced the filter during its copy");
  }
}
