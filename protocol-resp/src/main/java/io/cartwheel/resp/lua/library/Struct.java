package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.NIL;
import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.LuaNumber;
import io.cartwheel.resp.lua.LuaString;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.MeteredBytes;
import io.cartwheel.resp.lua.Numerals;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.ReadOnlyTable;
import io.cartwheel.resp.lua.Varargs;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code struct}, with the sizes of x86-64. An instance goes through one format, field by field.
 */
final class Struct {
  private static final int MAX_INTEGER_BYTES = 32;

  private final Passed in;
  private final LuaString format;
  private int next;
  private boolean isBigEndian;
  private int alignment = 1;

  /** The present field. */
  private int letter;

  private int sizeBytes;

  private Struct(Passed in) {
    this.in = in;
    this.format = in.string(1);
  }

  static ReadOnlyTable table() {
    return new ReadOnlyTable()
        .function("pack", in -> new Struct(in).pack())
        .function("unpack", in -> new Struct(in).unpack())
        .function("size", in -> new Struct(in).size());
  }

  private Varargs pack() {
    MeteredBytes out = new MeteredBytes(in.sandbox().meter());
    int index = 2;
    while (nextField()) {
      out.addInteger(0, padding(out.size()), false);
      switch (letter) {
        case 'x' -> out.add(0);
        case 's' -> out.add(in.string(index++)).add(0);
        case 'c' -> {
          LuaString string = in.string(index++);
          in.check(string.length() >= sizeBytes, index, "string too short");
          out.add(string, 0, sizeBytes == 0 ? string.length() : sizeBytes);
        }
        default -> out.addInteger(bitsOf(in.number(index++)), sizeBytes, isBigEndian);
      }
    }
    return out.toLua();
  }

  private long bitsOf(double number) {
    return switch (letter) {
      case 'f' -> Float.floatToRawIntBits((float) number);
      case 'd' -> Double.doubleToRawLongBits(number);
      default -> Numerals.unsigned(number);
    };
  }

  private Varargs unpack() {
    LuaString data = in.string(2);
    in.check(in.integer(3, 1) > 0, 3, "offset must be 1 or greater");
    long at = in.integer(3, 1) - 1L;
    List<LuaValue> values = new ArrayList<>();
    for (; nextField(); at += sizeBytes) {
      at += padding(at);
      if (letter == 'c' && sizeBytes == 0) {
        LuaValue length =
            values.isEmpty() ? NIL : Coercion.number(values.remove(values.size() - 1));
        require(!length.isNil(), "format 'c0' needs a previous size");
        sizeBytes = (int) ((LuaNumber) length).value();
      }
      in.check(sizeBytes >= 0 && at + sizeBytes <= data.length(), 2, "data string too short");
      require(values.size() < Passed.MAX_VALUES, "stack overflow (too many results)");
      if (letter != 'x') {
        values.add(read(data, (int) at));
      }
    }
    values.add(valueOf(at + 1.0));
    return Varargs.of(values.toArray(LuaValue[]::new));
  }

  private LuaValue read(LuaString data, int at) {
    if (letter == 'c') {
      return in.sandbox().part(data, at, at + sizeBytes);
    }
    if (letter == 's') {
      int end = at;
      while (end < data.length() && data.byteAt(end) != 0) {
        end++;
      }
      require(end < data.length(), "unfinished string in data");
      sizeBytes = end + 1 - at;
      return in.sandbox().part(data, at, end);
    }
    long bits = 0;
    for (int i = 0; i < sizeBytes; i++) {
      bits = bits << Byte.SIZE | data.byteAt(at + (isBigEndian ? i : sizeBytes - 1 - i));
    }
    int spare = Math.max(0, Long.SIZE - Byte.SIZE * sizeBytes);
    return switch (letter) {
      case 'f' -> valueOf(Float.intBitsToFloat((int) bits));
      case 'd' -> valueOf(Double.longBitsToDouble(bits));
      case 'b', 'h', 'i', 'l' -> valueOf((double) (bits << spare >> spare));
      default -> valueOf(Numerals.ofUnsigned(bits));
    };
  }

  private Varargs size() {
    long bytes = 0;
    while (nextField()) {
      in.check(letter != 's', 1, "option 's' has no fixed size");
      in.check(letter != 'c' || sizeBytes > 0, 1, "option 'c0' has no fixed size");
      bytes += (long) padding(bytes) + sizeBytes;
    }
    return valueOf((double) bytes);
  }

  private boolean nextField() {
    while (next < format.length()) {
      in.sandbox().meter().onWork(1);
      letter = format.byteAt(next++);
      if (letter == '<' || letter == '>') {
        isBigEndian = letter == '>';
      } else if (letter == '!') {
        alignment = count(Long.BYTES);
        require(
            Integer.bitCount(alignment) == 1, "alignment " + alignment + " is not a power of 2");
      } else if (letter != ' ') {
        sizeBytes = sizeOfField();
        if (letter != 'c' && sizeBytes > MAX_INTEGER_BYTES) {
          throw in.sandbox()
              .error(
                  "integral size " + sizeBytes + " is larger than limit of " + MAX_INTEGER_BYTES);
        }
        return true;
      }
    }
    return false;
  }

  private int sizeOfField() {
    return switch (letter) {
      case 's' -> 0;
      case 'b', 'B', 'x' -> 1;
      case 'h', 'H' -> Short.BYTES;
      case 'f' -> Float.BYTES;
      case 'l', 'L', 'T', 'd' -> Long.BYTES;
      case 'c' -> count(1);
      case 'i', 'I' -> count(Integer.BYTES);
      default -> throw in.bad(1, "invalid format option '" + (char) letter + "'");
    };
  }

  private int count(int ifNone) {
    int from = next;
    long count = 0;
    while (next < format.length() && Character.isDigit(format.byteAt(next))) {
      count = 10 * count + format.byteAt(next++) - '0';
      require(count <= Integer.MAX_VALUE, "integral size overflow");
    }
    return next == from ? ifNone : (int) count;
  }

  private int padding(long at) {
    int unit = Math.min(sizeBytes, alignment);
    return unit == 0 || letter == 'c' ? 0 : (int) (unit - (at & (unit - 1))) & (unit - 1);
  }

  private void require(boolean isSo, String otherwise) {
    if (!isSo) {
      throw in.sandbox().error(otherwise);
    }
  }
}
