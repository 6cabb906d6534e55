package io.cartwheel.resp.bloom;

import static io.cartwheel.resp.bloom.FilterException.requireSound;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * A filter without its bits, and the first chunk of BF.SCANDUMP. The layers' bytes follow it, and a
 * chunk's cursor is one more than the offset at which the chunk ends.
 *
 * <pre>
 * header = items (8), layers (4), options (4), expansion (4), layers
 * layer  = bytes (8), bits (8), items (8), error (8), bits per item (8), probes (4), capacity (8), 0
 * </pre>
 *
 * Numbers are little-endian.
 *
 * @param layers at least one
 * @param counts how many items each layer has
 */
public record FilterHeader(List<Layer> layers, List<Long> counts) {
  /** The cursor that goes with the header. */
  public static final long CURSOR = 1;

  /** So that no sum of counts overflows. */
  private static final long MAX_ITEMS = 1L << 48;

  private static final int TOTALS_BYTES = 20;
  private static final int LAYER_BYTES = 53;

  /** Checks a number of items that was read from a dump. */
  public static long checkedCount(long items) throws FilterException {
    requireSound(items >= 0 && items <= MAX_ITEMS, "an impossible number of items");
    return items;
  }

  public static FilterHeader decode(byte[] chunk) throws FilterException {
    requireSound(chunk.length > TOTALS_BYTES, "a truncated header");
    ByteBuffer in = ByteBuffer.wrap(chunk).order(ByteOrder.LITTLE_ENDIAN);
    long items = in.getLong();
    long layerCount = Integer.toUnsignedLong(in.getInt());
    requireSound(
        chunk.length == TOTALS_BYTES + layerCount * LAYER_BYTES, "a header of the wrong length");
    Growth growth = Growth.of(Integer.toUnsignedLong(in.getInt()), in.getInt());
    List<Layer> layers = new ArrayList<>();
    List<Long> counts = new ArrayList<>();
    for (int index = 0; index < layerCount; index++) {
      long bytes = in.getLong();
      long bits = in.getLong();
      counts.add(checkedCount(in.getLong()));
      double error = in.getDouble();
      double bitsPerItem = in.getDouble();
      int probes = in.getInt();
      Layer layer = new Layer(index, in.getLong(), error, probes, bitsPerItem, bits, growth);
      requireSound(in.get() == 0 && bytes == layer.sizeBytes(), "contradictory sizes");
      layers.add(layer.checked());
    }
    FilterHeader header = new FilterHeader(layers, counts);
    FilterLimits.require(layerCount, header.sizeBytes());
    requireSound(items == header.items(), "contradictory numbers of items");
    return header;
  }

  public byte[] encode() {
    ByteBuffer out =
        ByteBuffer.allocate(TOTALS_BYTES + layers.size() * LAYER_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(items()).putInt(layers.size());
    out.putInt(growth().options()).putInt(growth().expansion());
    for (int i = 0; i < layers.size(); i++) {
      Layer layer = layers.get(i);
      out.putLong(layer.sizeBytes()).putLong(layer.bits()).putLong(counts.get(i));
      out.putDouble(layer.error()).putDouble(layer.bitsPerItem());
      out.putInt(layer.probes()).putLong(layer.capacity()).put((byte) 0);
    }
    return out.array();
  }

  /** The layers of a merged filter can disagree on it, and then the last one decides. */
  public Growth growth() {
    return layers.get(layers.size() - 1).growth();
  }

  public long items() {
    return counts.stream().mapToLong(Long::longValue).sum();
  }

  public long capacity() {
    return layers.stream().mapToLong(Layer::capacity).sum();
  }

  /** Of the layers' bits. */
  public long sizeBytes() {
    return layers.stream().mapToLong(Layer::sizeBytes).sum();
  }
}
