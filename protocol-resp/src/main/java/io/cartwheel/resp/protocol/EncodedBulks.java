package io.cartwheel.resp.protocol;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The items of a long reply, all of them bulk strings, encoded page by page as they are collected.
 * The pages go to the socket as they are, so the reply is never in memory twice. For one thread at
 * a time.
 */
@NullMarked
public final class EncodedBulks extends AbstractList<Reply> {
  private static final int PAGE_OVERHEAD_BYTES = 112;
  private static final int LINE_END_BYTES = 2;

  /** Encoded items, and the offset at which each one ends. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Page(byte[] encoded, int[] ends) {}

  private final NavigableMap<Integer, Page> pagesByFirstIndex = new TreeMap<>();
  private int size;
  private long encodedBytes;

  /** Appends at least one item, and returns the memory that the new page takes. */
  public long addPage(List<byte[]> items) {
    ReplySink sink = new ReplySink();
    int[] ends = new int[items.size()];
    for (int i = 0; i < ends.length; i++) {
      RespEncoder.write(new Reply.Bulk(items.get(i)), 2, sink);
      ends[i] = sink.size();
    }
    pagesByFirstIndex.put(size, new Page(sink.toByteArray(), ends));
    size += ends.length;
    encodedBytes += sink.size();
    return (long) Integer.BYTES * ends.length + sink.size() + PAGE_OVERHEAD_BYTES;
  }

  @Override
  public Reply get(int index) {
    Map.Entry<Integer, Page> entry =
        Objects.requireNonNull(pagesByFirstIndex.floorEntry(Objects.checkIndex(index, size)));
    Page page = entry.getValue();
    int item = index - entry.getKey();
    int headerEnd = item == 0 ? 0 : page.ends[item - 1];
    while (page.encoded[headerEnd] != '\n') {
      headerEnd++;
    }
    return new Reply.Bulk(
        Arrays.copyOfRange(page.encoded, headerEnd + 1, page.ends[item] - LINE_END_BYTES));
  }

  @Override
  public int size() {
    return size;
  }

  public long encodedBytes() {
    return encodedBytes;
  }

  /** The pages are the same in RESP2 and RESP3, and must not be changed. */
  public void forEachPage(Consumer<byte[]> output) {
    pagesByFirstIndex.values().forEach(page -> output.accept(page.encoded));
  }
}
