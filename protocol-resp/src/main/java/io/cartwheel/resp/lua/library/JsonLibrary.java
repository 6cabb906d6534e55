package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.Numerals;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.ReadOnlyTable;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.Varargs;

/** {@code cjson} */
final class JsonLibrary {
  private JsonLibrary() {}

  static ReadOnlyTable table() {
    return new ReadOnlyTable()
        .with("null", LuaValue.NULL)
        .function("encode", JsonWriter::encode)
        .function("decode", JsonReader::decode)
        .function("encode_max_depth", JsonLibrary::encodeDepth)
        .function("decode_max_depth", JsonLibrary::decodeDepth)
        .function("encode_number_precision", JsonLibrary::digits)
        .function("encode_invalid_numbers", JsonLibrary::invalidNumbers)
        .function("encode_sparse_array", JsonLibrary::sparseArrays)
        // No script can tell whether a buffer is kept.
        .function("encode_keep_buffer", in -> valueOf(flag(in, true)));
  }

  private static Varargs encodeDepth(Passed in) {
    JsonSettings settings = JsonSettings.of(in);
    settings.encodeDepth =
        Math.min(Sandbox.MAX_NESTING, upTo(in, Integer.MAX_VALUE, settings.encodeDepth));
    return valueOf(settings.encodeDepth);
  }

  private static Varargs decodeDepth(Passed in) {
    JsonSettings settings = JsonSettings.of(in);
    settings.decodeDepth =
        Math.min(Sandbox.MAX_NESTING, upTo(in, Integer.MAX_VALUE, settings.decodeDepth));
    return valueOf(settings.decodeDepth);
  }

  private static Varargs digits(Passed in) {
    JsonSettings settings = JsonSettings.of(in);
    settings.digits = upTo(in, Numerals.LUA_DIGITS, settings.digits);
    return valueOf(settings.digits);
  }

  private static Varargs invalidNumbers(Passed in) {
    JsonSettings settings = JsonSettings.of(in);
    settings.encodesInvalidNumbers = flag(in, settings.encodesInvalidNumbers);
    return valueOf(settings.encodesInvalidNumbers);
  }

  private static Varargs sparseArrays(Passed in) {
    JsonSettings settings = JsonSettings.of(in);
    settings.convertsSparse = flag(in, settings.convertsSparse);
    settings.sparseRatio = in.integer(2, settings.sparseRatio);
    settings.sparseSafe = in.integer(3, settings.sparseSafe);
    return Varargs.of(
        valueOf(settings.convertsSparse),
        valueOf(settings.sparseRatio),
        valueOf(settings.sparseSafe));
  }

  private static int upTo(Passed in, int most, int present) {
    int value = in.integer(1, present);
    in.check(value >= 1 && value <= most, 1, "expected integer between 1 and " + most);
    return value;
  }

  private static boolean flag(Passed in, boolean present) {
    if (in.at(1).isNil() || in.at(1).isBoolean()) {
      return in.at(1).isNil() ? present : in.at(1).isTrue();
    }
    String word = in.text(1);
    in.check(word.equals("on") || word.equals("off"), 1, "invalid option '" + word + "'");
    return word.equals("on");
  }
}
