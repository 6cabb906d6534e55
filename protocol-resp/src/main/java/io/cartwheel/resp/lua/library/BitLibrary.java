package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.ReadOnlyTable;
import io.cartwheel.resp.lua.Varargs;
import java.util.HexFormat;
import java.util.function.IntBinaryOperator;

/** {@code bit}: LuaBitOp's operations on signed numbers of 32 bits. */
final class BitLibrary {
  private static final int HEX_DIGITS = 8;

  private BitLibrary() {}

  static ReadOnlyTable table() {
    return new ReadOnlyTable()
        .function("tobit", in -> valueOf(bits(in, 1)))
        .function("bnot", in -> valueOf(~bits(in, 1)))
        .function("bswap", in -> valueOf(Integer.reverseBytes(bits(in, 1))))
        .function("band", in -> fold(in, (a, b) -> a & b))
        .function("bor", in -> fold(in, (a, b) -> a | b))
        .function("bxor", in -> fold(in, (a, b) -> a ^ b))
        .function("lshift", in -> valueOf(bits(in, 1) << bits(in, 2)))
        .function("rshift", in -> valueOf(bits(in, 1) >>> bits(in, 2)))
        .function("arshift", in -> valueOf(bits(in, 1) >> bits(in, 2)))
        .function("rol", in -> valueOf(Integer.rotateLeft(bits(in, 1), bits(in, 2))))
        .function("ror", in -> valueOf(Integer.rotateRight(bits(in, 1), bits(in, 2))))
        .function("tohex", BitLibrary::toHex);
  }

  /** The sum has the rounded number in the lowest bits of its mantissa. */
  private static int bits(Passed in, int index) {
    return (int) Double.doubleToRawLongBits(in.number(index) + 0x1.8p52);
  }

  private static Varargs fold(Passed in, IntBinaryOperator operator) {
    int result = bits(in, 1);
    for (int i = 2; i <= in.count(); i++) {
      result = operator.applyAsInt(result, bits(in, i));
    }
    return valueOf(result);
  }

  private static Varargs toHex(Passed in) {
    long digits = in.count() < 2 ? HEX_DIGITS : bits(in, 2);
    HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
    return in.sandbox()
        .string(format.toHexDigits(bits(in, 1), (int) Math.min(HEX_DIGITS, Math.abs(digits))));
  }
}
