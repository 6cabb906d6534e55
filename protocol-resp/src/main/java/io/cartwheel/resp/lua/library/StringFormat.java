package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.LuaString;
import io.cartwheel.resp.lua.MeteredBytes;
import io.cartwheel.resp.lua.Numerals;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.Varargs;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One directive of {@code string.format}.
 *
 * @param precision -1 for none
 */
record StringFormat(String flags, int width, int precision, char conversion) {
  private static final Pattern DIRECTIVE =
      Pattern.compile("(?s)%([-+ #0]{0,5})(\\d{0,2})(?:\\.(\\d{0,2}))?(.?)");
  private static final int DEFAULT_PRECISION = 6;
  private static final int MAX_FLAGS = 5;
  private static final int LONG_STRING_BYTES = 100;

  static Varargs format(Passed in) {
    LuaString format = in.string(1);
    MeteredBytes out = new MeteredBytes(in.sandbox().meter());
    Matcher found = DIRECTIVE.matcher(in.text(1));
    int from = 0;
    for (int index = 2; found.find(); from = found.end()) {
      in.sandbox().meter().onWork(10);
      out.add(format, from, found.start());
      if (found.group().equals("%%")) {
        out.add('%');
      } else {
        of(found).write(in, index++, out);
      }
    }
    return out.add(format, from, format.length()).toLua();
  }

  private static StringFormat of(Matcher found) {
    return new StringFormat(
        found.group(1),
        Integer.parseInt("0" + found.group(2)),
        found.group(3) == null ? -1 : Integer.parseInt("0" + found.group(3)),
        (found.group(4) + "\0").charAt(0));
  }

  private void write(Passed in, int index, MeteredBytes out) {
    in.check(index <= in.count(), index, "no value");

    switch (conversion) {
      case 'd', 'i' -> out.add(signed(Long.toString(Numerals.signed(in.number(index)))));
      case 'u' -> out.add(unsigned(in.number(index), 10));
      case 'o' -> out.add(unsigned(in.number(index), 8));
      case 'x', 'X' -> out.add(unsigned(in.number(index), 16));
      case 'e', 'E', 'f', 'g', 'G' -> out.add(signed(floating(in.number(index))));
      case 'c' ->
          out.add(Coercion.cString(valueOf(padded(Character.toString(in.integer(index) & 0xff)))));
      case 's' -> out.add(string(in.string(index)));
      case 'q' -> quote(in.string(index), out);
      default -> throw in.sandbox().error(complaint());
    }
  }

  private String complaint() {
    if (flags.length() == MAX_FLAGS && "-+ #0".indexOf(conversion) >= 0) {
      return "invalid format (repeated flags)";
    }
    return Character.isDigit(conversion)
        ? "invalid format (width or precision too long)"
        : "invalid option '%" + (conversion == 0 ? "" : conversion) + "' to 'format'";
  }

  /** Lua hands short strings to C, for which a zero byte ends them. */
  private String string(LuaString string) {
    if (precision < 0 && string.length() >= LONG_STRING_BYTES) {
      return string.toString();
    }
    String text = Coercion.cString(string);
    return padded(precision < 0 ? text : text.substring(0, Math.min(precision, text.length())));
  }

  private String floating(double value) {
    int digits = precision < 0 ? DEFAULT_PRECISION : precision;
    boolean keepsPoint = flags.contains("#") && Double.isFinite(value);
    String numeral =
        switch (conversion) {
          case 'f' -> Numerals.fixed(value, digits);
          case 'e', 'E' -> Numerals.scientific(value, digits);
          default ->
              keepsPoint
                  ? withTrailingZeros(value, Math.max(1, digits))
                  : Numerals.general(value, digits);
        };
    return keepsPoint && !numeral.contains(".") ? numeral.replaceFirst("e|$", ".$0") : numeral;
  }

  /** {@code %#g} */
  private static String withTrailingZeros(double value, int digits) {
    String scientific = Numerals.scientific(value, digits - 1);
    int exponent = Integer.parseInt(scientific.substring(scientific.indexOf('e') + 1));
    return exponent < -4 || exponent >= digits
        ? scientific
        : Numerals.fixed(value, digits - 1 - exponent);
  }

  private String signed(String numeral) {
    return numeral.startsWith("-")
        ? number("-", numeral.substring(1))
        : number(flags.contains("+") ? "+" : flags.contains(" ") ? " " : "", numeral);
  }

  private String unsigned(double value, int base) {
    long bits = Numerals.unsigned(value);
    String digits = Long.toUnsignedString(bits, base);
    if (base == 8 && flags.contains("#")) {
      return number("", bits == 0 ? "0" : "0" + digits);
    }
    return number(base == 16 && flags.contains("#") && bits != 0 ? "0x" : "", digits);
  }

  private String number(String prefix, String numeral) {
    String digits = numeral;
    int least = 0;
    if (precision >= 0 && "diuoxX".indexOf(conversion) >= 0) {
      least = precision;
      // A precision of 0 gives 0 no digit, unless "#o" asks for one.
      digits =
          precision == 0 && digits.equals("0") && !(conversion == 'o' && flags.contains("#"))
              ? ""
              : digits;
    } else if (flags.contains("0") && !flags.contains("-") && !digits.contains("n")) {
      least = width - prefix.length();
    }
    String text = padded(prefix + "0".repeat(Math.max(0, least - digits.length())) + digits);
    return Character.isUpperCase(conversion) ? text.toUpperCase(Locale.ROOT) : text;
  }

  private String padded(String text) {
    String spaces = " ".repeat(Math.max(0, width - text.length()));
    return flags.contains("-") ? text + spaces : spaces + text;
  }

  private static void quote(LuaString string, MeteredBytes out) {
    out.add('"');
    for (int i = 0; i < string.length(); i++) {
      int c = string.byteAt(i);
      switch (c) {
        case '"', '\\', '\n' -> out.add('\\').add(c);
        case '\r' -> out.add("\\r");
        case 0 -> out.add("\\000");
        default -> out.add(c);
      }
    }
    out.add('"');
  }
}
