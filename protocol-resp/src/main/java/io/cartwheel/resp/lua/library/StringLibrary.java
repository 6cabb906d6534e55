package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.LuaString;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.Meter;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.ReadOnlyTable;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.Varargs;
import java.util.Arrays;

/** {@code string} */
final class StringLibrary {
  private StringLibrary() {}

  static ReadOnlyTable table() {
    return new ReadOnlyTable()
        .function("len", in -> valueOf(in.string(1).length()))
        .function("sub", in -> part(in.sandbox(), in.string(1), in.integer(2), in.integer(3, -1)))
        .function("byte", StringLibrary::codes)
        .function("char", StringLibrary::ofCodes)
        .function("lower", in -> withCase(in, 'A', 'a'))
        .function("upper", in -> withCase(in, 'a', 'A'))
        .function(
            "reverse",
            in -> in.sandbox().string(new StringBuilder(in.text(1)).reverse().toString()))
        .function("rep", StringLibrary::repeated)
        .function("format", StringFormat::format)
        .function("find", Searches::find)
        .function("match", Searches::match)
        .function("gmatch", Searches::each)
        .function("gfind", Searches::each)
        .function("gsub", Searches::replace);
  }

  /** Both count from 1, or from the end if they are negative. */
  private static LuaString part(Sandbox sandbox, LuaString string, int first, int last) {
    int from = Math.max(0, first < 0 ? string.length() + first : first - 1);
    int to = Math.min(string.length(), last < 0 ? string.length() + last + 1 : last);
    return from < to ? sandbox.part(string, from, to) : LuaString.EMPTY;
  }

  private static Varargs codes(Passed in) {
    LuaString string = in.string(1);
    int first = in.integer(2, 1);
    LuaString part = part(in.sandbox(), string, first, in.integer(3, first));
    if (part.length() > Passed.MAX_VALUES) {
      throw in.sandbox().error("stack overflow (string slice too long)");
    }
    LuaValue[] codes = new LuaValue[part.length()];
    Arrays.setAll(codes, i -> valueOf(part.byteAt(i)));
    return Varargs.of(codes);
  }

  private static Varargs ofCodes(Passed in) {
    byte[] bytes = new byte[in.count()];
    for (int i = 1; i <= bytes.length; i++) {
      int code = in.integer(i);
      in.check(code >= 0 && code <= 0xff, i, "invalid value");
      bytes[i - 1] = (byte) code;
    }
    return in.sandbox().string(bytes);
  }

  private static Varargs withCase(Passed in, char fromA, char toA) {
    byte[] bytes = in.string(1).toBytes();
    for (int i = 0; i < bytes.length; i++) {
      int letter = bytes[i] - fromA;
      if (letter >= 0 && letter <= 'z' - 'a') {
        bytes[i] = (byte) (toA + letter);
      }
    }
    return in.sandbox().string(bytes);
  }

  private static Varargs repeated(Passed in) {
    String text = in.text(1);
    int times = Math.max(0, in.integer(2));
    in.sandbox().meter().onBytes(Meter.OBJECT_BYTES + (long) text.length() * times);
    return valueOf(text.repeat(times));
  }
}
