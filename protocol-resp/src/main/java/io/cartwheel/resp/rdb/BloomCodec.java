package io.cartwheel.resp.rdb;

import static io.cartwheel.resp.bloom.FilterException.requireSound;

import io.cartwheel.resp.bloom.FilterException;
import io.cartwheel.resp.bloom.FilterHeader;
import io.cartwheel.resp.bloom.FilterLimits;
import io.cartwheel.resp.bloom.Growth;
import io.cartwheel.resp.bloom.Layer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Bloom filters. Earlier encodings hash or size their layers differently.
 *
 * <pre>
 * filter = items, number of layers, options, expansion, layers
 * layer  = capacity, error, probes, bits per item, bits, 0, its bytes as one string, items
 * </pre>
 */
final class BloomCodec implements ModuleCodec {
  private static final int ENCODING = 4;

  @Override
  public int writtenEncoding() {
    return ENCODING;
  }

  @Override
  public boolean canRead(int encoding) {
    return encoding == ENCODING;
  }

  @Override
  public Parts reader(int encoding, RdbInput in) {
    return new Reader(in);
  }

  @Override
  public void write(Part part, RdbOutput out) {
    switch ((Part.OfFilter) part) {
      case Part.FilterTotals totals -> {
        Growth growth = totals.growth();
        writeUnsigned(out, totals.items(), totals.layers(), growth.options(), growth.expansion());
      }
      case Part.LayerStart start -> {
        Layer layer = start.layer();
        writeUnsigned(out, layer.capacity());
        writeDouble(out, layer.error());
        writeUnsigned(out, layer.probes());
        writeDouble(out, layer.bitsPerItem());
        writeUnsigned(out, layer.bits(), 0);
        out.u8(ModuleData.STRING).length(layer.sizeBytes());
      }
      case Part.LayerBytes piece -> out.raw(piece.bytes());
      case Part.LayerEnd end -> writeUnsigned(out, end.items());
    }
  }

  private static void writeUnsigned(RdbOutput out, long... numbers) {
    for (long number : numbers) {
      out.u8(ModuleData.UNSIGNED).length(number);
    }
  }

  private static void writeDouble(RdbOutput out, double number) {
    out.u8(ModuleData.DOUBLE).signed(Double.doubleToLongBits(number), Long.BYTES);
  }

  private static final class Reader implements Parts {
    private final RdbInput in;
    private Part.@Nullable FilterTotals totals;

    /** The bytes of the current layer; null between layers. */
    private @Nullable LongString bytes;

    private int layers;
    private long sizeBytes;
    private long items;
    private boolean hasEnded;

    Reader(RdbInput in) {
      this.in = in;
    }

    @Override
    public @Nullable Part next() throws IOException {
      if (hasEnded || in.isSkipping()) {
        skipRest();
        return null;
      }
      try {
        return read();
      } catch (FilterException e) {
        return refuse(e);
      }
    }

    /** Damage ends the whole file, and any other reason costs only this key. */
    private @Nullable Part refuse(FilterException why) throws IOException {
      in.require(why.reason() != FilterException.Reason.DAMAGED, why.text());
      skipRest();
      if (why.reason() == FilterException.Reason.UNSUPPORTED) {
        return new Part.Unsupported(why.text(), true);
      }
      in.refuse(new TooLargeException(why.text()));
      return null;
    }

    private void skipRest() throws IOException {
      if (!hasEnded) {
        hasEnded = true;
        if (bytes != null) {
          bytes.skipRest();
        }
        ModuleData.skipItems(in);
      }
    }

    private @Nullable Part read() throws IOException, FilterException {
      if (totals == null) {
        totals = readTotals();
        return totals;
      } else if (bytes != null && bytes.remaining() > 0) {
        return new Part.LayerBytes(
            bytes.read((int) Math.min(Part.LayerBytes.LENGTH, bytes.remaining())));
      } else if (bytes != null) {
        bytes = null;
        long count = FilterHeader.checkedCount(readUnsigned());
        items += count;
        return new Part.LayerEnd(count);
      } else if (layers < totals.layers()) {
        return new Part.LayerStart(readLayer(totals.growth()));
      }
      requireSound(items == totals.items(), "contradictory numbers of items");
      requireTag(ModuleData.END);
      hasEnded = true;
      return null;
    }

    private Part.FilterTotals readTotals() throws IOException, FilterException {
      long total = FilterHeader.checkedCount(readUnsigned());
      long count = readUnsigned();
      Growth growth = Growth.of(readUnsigned(), readUnsigned());
      requireSound(count > 0, "no layers");
      FilterLimits.require(count, 0);
      return new Part.FilterTotals(total, (int) count, growth);
    }

    private Layer readLayer(Growth growth) throws IOException, FilterException {
      long capacity = readUnsigned();
      double error = readDouble();
      int probes = (int) Math.max(0, Math.min(Integer.MAX_VALUE, readUnsigned()));
      Layer layer =
          new Layer(layers++, capacity, error, probes, readDouble(), readUnsigned(), growth)
              .checked();
      sizeBytes += layer.sizeBytes();
      FilterLimits.require(layers, sizeBytes);
      requireSound(readUnsigned() == 0, "contradictory sizes");
      requireTag(ModuleData.STRING);
      bytes = new LongString(in);
      requireSound(bytes.length() == layer.sizeBytes(), "contradictory sizes");
      return layer;
    }

    private long readUnsigned() throws IOException, FilterException {
      requireTag(ModuleData.UNSIGNED);
      return in.length();
    }

    private double readDouble() throws IOException, FilterException {
      requireTag(ModuleData.DOUBLE);
      return Double.longBitsToDouble(in.signed(Long.BYTES));
    }

    private void requireTag(int tag) throws IOException, FilterException {
      requireSound(in.u8() == tag, "an unexpected field");
    }
  }
}
