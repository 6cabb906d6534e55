package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.Numerals;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.ReadOnlyTable;
import io.cartwheel.resp.lua.Varargs;
import java.util.Random;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;

/** {@code math} */
final class MathLibrary {
  private static final double RADIANS_PER_DEGREE = Math.PI / 180;

  private MathLibrary() {}

  static ReadOnlyTable table() {
    return new ReadOnlyTable()
        .with("pi", valueOf(Math.PI))
        .with("huge", valueOf(Double.POSITIVE_INFINITY))
        .function("abs", unary(Math::abs))
        .function("ceil", unary(Math::ceil))
        .function("floor", unary(Math::floor))
        .function("sqrt", unary(Math::sqrt))
        .function("exp", unary(Math::exp))
        .function("log", unary(Math::log))
        .function("log10", unary(Math::log10))
        .function("sin", unary(Math::sin))
        .function("cos", unary(Math::cos))
        .function("tan", unary(Math::tan))
        .function("asin", unary(Math::asin))
        .function("acos", unary(Math::acos))
        .function("atan", unary(Math::atan))
        .function("sinh", unary(Math::sinh))
        .function("cosh", unary(Math::cosh))
        .function("tanh", unary(Math::tanh))
        .function("deg", unary(radians -> radians / RADIANS_PER_DEGREE))
        .function("rad", unary(degrees -> degrees * RADIANS_PER_DEGREE))
        .function("atan2", in -> valueOf(Math.atan2(in.number(1), in.number(2))))
        .function("pow", in -> valueOf(Numerals.power(in.number(1), in.number(2))))
        .function("fmod", in -> valueOf(in.number(1) % in.number(2)))
        .function("mod", in -> valueOf(in.number(1) % in.number(2)))
        .function("ldexp", in -> valueOf(Math.scalb(in.number(1), in.integer(2))))
        .function("frexp", in -> mantissaAndExponent(in.number(1)))
        .function("modf", in -> wholeAndFraction(in.number(1)))
        .function("min", in -> fold(in, (a, b) -> b < a ? b : a))
        .function("max", in -> fold(in, (a, b) -> b > a ? b : a))
        .function("random", MathLibrary::random)
        .function("randomseed", MathLibrary::seed);
  }

  private static Function<Passed, Varargs> unary(DoubleUnaryOperator operator) {
    return in -> valueOf(operator.applyAsDouble(in.number(1)));
  }

  private static Varargs fold(Passed in, DoubleBinaryOperator operator) {
    double result = in.number(1);
    for (int i = 2; i <= in.count(); i++) {
      result = operator.applyAsDouble(result, in.number(i));
    }
    return valueOf(result);
  }

  private static Varargs mantissaAndExponent(double value) {
    int exponent = 0;
    if (value != 0 && Double.isFinite(value)) {
      int shift = Math.abs(value) < Double.MIN_NORMAL ? Double.SIZE : 0;
      exponent = Math.getExponent(Math.scalb(value, shift)) - shift + 1;
    }
    return Varargs.of(valueOf(Math.scalb(value, -exponent)), valueOf(exponent));
  }

  private static Varargs wholeAndFraction(double value) {
    double fraction = Double.isInfinite(value) ? 0 : value % 1;
    return Varargs.of(
        valueOf(Math.copySign(value - fraction, value)), valueOf(Math.copySign(fraction, value)));
  }

  private static Varargs random(Passed in) {
    double drawn =
        (double) ((generator(in).nextInt() >>> 1) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
    if (in.count() == 0) {
      return valueOf(drawn);
    }
    if (in.count() > 2) {
      throw in.sandbox().error("wrong number of arguments");
    }
    double least = in.count() == 1 ? 1 : in.integer(1);
    double greatest = in.integer(in.count());
    in.check(least <= greatest, in.count(), "interval is empty");
    return valueOf(Math.floor(drawn * (greatest - least + 1)) + least);
  }

  /** Java's generator is POSIX's {@code rand48}, which Redis uses; only it scrambles its seed. */
  private static Varargs seed(Passed in) {
    generator(in).setSeed((Numerals.signed(in.number(1)) << 16 | 0x330E) ^ 0x5DEECE66DL);
    return Varargs.none();
  }

  private static Random generator(Passed in) {
    return in.sandbox().state(Random.class, () -> new Random(in.sandbox().seed()));
  }
}
