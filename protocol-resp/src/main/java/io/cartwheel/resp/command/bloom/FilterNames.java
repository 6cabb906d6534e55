package io.cartwheel.resp.command.bloom;

import io.cartwheel.resp.bloom.Growth;
import io.cartwheel.resp.bloom.Layer;
import java.nio.ByteBuffer;

/**
 * The names of a filter's elements. They are stored, and never change.
 *
 * <pre>
 * layer = index (2), capacity (8), error (8), probes (2), bits per item (8), bits (8),
 *         whether it scales (1), expansion (4)
 * block = its layer's index (2) and size in bytes (4), its number within the layer (4)
 * </pre>
 *
 * A layer's name is its whole geometry, so different layers that were created concurrently are both
 * kept. Those of equal index and size share their blocks, which can only add false positives.
 */
final class FilterNames {
  /** An add rewrites one block for each probe, and each block costs a row and an index item. */
  static final int BLOCK_BYTES = 256;

  private static final int LAYER_NAME_BYTES = 41;
  private static final int BLOCK_NAME_BYTES = 10;

  private FilterNames() {}

  static byte[] of(Layer layer) {
    return ByteBuffer.allocate(LAYER_NAME_BYTES)
        .putShort((short) layer.index())
        .putLong(layer.capacity())
        .putDouble(layer.error())
        .putShort((short) layer.probes())
        .putDouble(layer.bitsPerItem())
        .putLong(layer.bits())
        .put((byte) (layer.growth().isScaling() ? 1 : 0))
        .putInt(layer.growth().expansion())
        .array();
  }

  static Layer layerIn(byte[] name) {
    ByteBuffer in = ByteBuffer.wrap(name);
    return new Layer(
        in.getShort(),
        in.getLong(),
        in.getDouble(),
        in.getShort(),
        in.getDouble(),
        in.getLong(),
        new Growth(in.get() != 0, in.getInt()));
  }

  static byte[] ofBlock(Layer layer, int number) {
    return ByteBuffer.allocate(BLOCK_NAME_BYTES)
        .putShort((short) layer.index())
        .putInt((int) layer.sizeBytes())
        .putInt(number)
        .array();
  }

  static int blockNumberIn(byte[] name) {
    return ByteBuffer.wrap(name).getInt(BLOCK_NAME_BYTES - Integer.BYTES);
  }

  /** The number of the block that has a byte of a layer. */
  static int blockAt(long offset) {
    return (int) (offset / BLOCK_BYTES);
  }
}
