package io.cartwheel.cluster.version;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;

/**
 * The binary form of a {@link Tally}, as a part of {@link RowCodec}'s.
 *
 * <pre>
 * tally   = set (1 byte), [moment], folded (1 byte), [last time (varint), digest (8 bytes), number],
 *           count, then for each chain: moment, last time less the moment's (varint), number
 * moment  = time (varint), actor (8 bytes)
 * number  = digits after the point (varint), length (varint), all digits in two's complement
 * </pre>
 */
final class TallyCodec {
  /** The exact value of the least double has so many digits after the point. */
  private static final int MAX_SCALE = 1_074;

  private static final int LEAST_CHAIN_BYTES = 13;

  /** The most that a chain takes, and all before the chains, without the digits of their sums. */
  private static final int CHAIN_BYTES = 32;

  private static final int HEADER_BYTES = 44;

  private TallyCodec() {}

  /** Slightly overestimated. */
  static int sizeBytes(Tally tally) {
    int bytes = HEADER_BYTES + tally.folded().sum().precision() / 2;
    for (Tally.Chain chain : tally.chains()) {
      bytes += CHAIN_BYTES + chain.sum().precision() / 2;
    }
    return bytes;
  }

  static void write(ByteWriter out, Tally tally) {
    boolean isSet = !tally.origin().equals(Tally.Moment.NEVER);
    out.writeBoolean(isSet);
    if (isSet) {
      writeMoment(out, tally.origin());
    }
    Tally.Folded folded = tally.folded();
    out.writeBoolean(!folded.isEmpty());
    if (!folded.isEmpty()) {
      writeNumber(out.writeVarint(folded.lastTime()).writeLong(folded.digest()), folded.sum());
    }
    out.writeVarint(tally.chains().size());
    for (Tally.Chain chain : tally.chains()) {
      writeMoment(out, chain.first());
      writeNumber(out.writeVarint(chain.lastTime() - chain.first().time()), chain.sum());
    }
  }

  /**
   * @throws MalformedException if the bytes are not a tally
   */
  static Tally read(ByteReader in) {
    Tally.Moment origin = in.readBoolean() ? readMoment(in) : Tally.Moment.NEVER;
    Tally.Folded folded =
        in.readBoolean()
            ? new Tally.Folded(in.readVarint(), in.readLong(), readNumber(in))
            : Tally.Folded.NONE;
    Tally.Chain[] chains = new Tally.Chain[in.readCount(LEAST_CHAIN_BYTES)];
    for (int i = 0; i < chains.length; i++) {
      Tally.Moment first = readMoment(in);
      chains[i] = new Tally.Chain(first, first.time() + in.readVarint(), readNumber(in));
      if (chains[i].lastTime() < 0 || (i > 0 && chains[i - 1].first().compareTo(first) >= 0)) {
        throw new MalformedException("the times of a tally out of order");
      }
    }
    return new Tally(origin, folded, List.of(chains));
  }

  /** Passes over a tally without checking its numbers, for a reader of versions only. */
  static void skip(ByteReader in) {
    if (in.readBoolean()) {
      skipMoment(in);
    }
    if (in.readBoolean()) {
      in.readVarint();
      in.skip(Long.BYTES);
      skipNumber(in);
    }
    for (int chains = in.readCount(LEAST_CHAIN_BYTES); chains > 0; chains--) {
      skipMoment(in);
      in.readVarint();
      skipNumber(in);
    }
  }

  private static void skipMoment(ByteReader in) {
    in.readVarint();
    in.skip(Long.BYTES);
  }

  private static void skipNumber(ByteReader in) {
    in.readVarint();
    in.skipBytes();
  }

  private static void writeMoment(ByteWriter out, Tally.Moment moment) {
    out.writeVarint(moment.time()).writeLong(moment.actor());
  }

  private static Tally.Moment readMoment(ByteReader in) {
    return new Tally.Moment(in.readVarint(), in.readLong());
  }

  private static void writeNumber(ByteWriter out, BigDecimal number) {
    out.writeVarint(number.scale());
    if (number.scale() != 0 || number.precision() > Notation.Decimal.LONG_DIGITS) {
      out.writeBytes(number.unscaledValue().toByteArray());
      return;
    }
    // The same bytes without a BigInteger: nearly all sums are small integers.
    long value = number.longValue();
    int length =
        (Long.SIZE - Long.numberOfLeadingZeros(value < 0 ? ~value : value)) / Byte.SIZE + 1;
    out.writeVarint(length);
    for (int i = length - 1; i >= 0; i--) {
      out.writeByte((int) (value >> (i * Byte.SIZE)));
    }
  }

  private static BigDecimal readNumber(ByteReader in) {
    int scale = in.readVarint(MAX_SCALE);
    int length = in.readCount(1);
    if (length == 0) {
      throw new MalformedException("a number without digits");
    }
    if (length > Long.BYTES) {
      return new BigDecimal(new BigInteger(in.readRaw(length)), scale);
    }
    long value = (byte) in.readByte();
    for (int i = 1; i < length; i++) {
      value = value << Byte.SIZE | in.readByte();
    }
    return BigDecimal.valueOf(value, scale);
  }
}
