package io.cartwheel.resp.lua.library;

import io.cartwheel.resp.lua.Numerals;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.Sandbox;

/** What a script has set of {@code cjson}; unlike in Redis, it ends with the script. */
final class JsonSettings {

  int encodeDepth = Sandbox.MAX_NESTING;
  int decodeDepth = Sandbox.MAX_NESTING;
  int digits = Numerals.LUA_DIGITS;
  boolean encodesInvalidNumbers;
  boolean convertsSparse;
  int sparseRatio = 2;
  int sparseSafe = 10;

  static JsonSettings of(Passed in) {
    return in.sandbox().state(JsonSettings.class, JsonSettings::new);
  }
}
