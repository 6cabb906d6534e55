package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.NIL;
import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.Builtin;
import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.LuaFunction;
import io.cartwheel.resp.lua.LuaString;
import io.cartwheel.resp.lua.LuaTable;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.MeteredBytes;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.Varargs;

/** {@code string.find}, {@code match}, {@code gmatch} and {@code gsub}. */
final class Searches {
  private static final int ITERATOR_BYTES = 512;

  private Searches() {}

  static Varargs find(Passed in) {
    PatternMatch match = matchOf(in);
    if (in.at(4).isTrue() || isPlain(in)) {
      return findPlain(in);
    }
    return match.find(from(in), match.isAnchored())
        ? match.captures(0).after(valueOf(match.start() + 1), valueOf(match.end()))
        : NIL;
  }

  private static boolean isPlain(Passed in) {
    in.sandbox().meter().onWork(in.string(2).length());
    return Coercion.cString(in.string(2)).chars().allMatch(c -> "^$*+?.([%-".indexOf(c) < 0);
  }

  private static Varargs findPlain(Passed in) {
    LuaString subject = in.string(1);
    LuaString sought = in.string(2);
    for (int at = from(in); at <= subject.length() - sought.length(); at++) {
      int same = 0;
      while (same < sought.length() && subject.byteAt(at + same) == sought.byteAt(same)) {
        same++;
      }
      in.sandbox().meter().onWork(1L + same);
      if (same == sought.length()) {
        return Varargs.of(valueOf(at + 1), valueOf(at + same));
      }
    }
    return NIL;
  }

  static Varargs match(Passed in) {
    PatternMatch match = matchOf(in);
    return match.find(from(in), match.isAnchored()) ? match.captures(1) : NIL;
  }

  static Varargs each(Passed in) {
    in.sandbox().meter().onBytes(ITERATOR_BYTES);
    PatternMatch match = matchOf(in);
    int[] from = {0};
    return new Builtin(
        _ -> {
          if (!match.find(from[0], false)) {
            return Varargs.none();
          }
          from[0] = match.next();
          return match.captures(1);
        },
        in.string(1),
        in.string(2));
  }

  static Varargs replace(Passed in) {
    LuaString subject = in.string(1);
    PatternMatch match = matchOf(in);
    LuaValue by = in.at(3);
    int most =
        Math.min(in.integer(4, Integer.MAX_VALUE), match.isAnchored() ? 1 : Integer.MAX_VALUE);
    in.check(
        by.isStringOrNumber() || by instanceof LuaTable || by instanceof LuaFunction,
        3,
        "string/function/table expected");
    MeteredBytes out = new MeteredBytes(in.sandbox().meter());
    int count = 0;
    int copied = 0;
    for (int from = 0; count < most && match.find(from, match.isAnchored()); from = match.next()) {
      out.add(subject, copied, match.start());
      if (by.isStringOrNumber()) {
        expand(in, match, out);
      } else {
        lookUp(in, match, out);
      }
      copied = match.end();
      count++;
    }
    return Varargs.of(out.add(subject, copied, subject.length()).toLua(), valueOf(count));
  }

  private static void expand(Passed in, PatternMatch match, MeteredBytes out) {
    LuaString template = in.string(3);
    for (int i = 0; i < template.length(); i++) {
      boolean isEscaped = template.byteAt(i) == '%';
      i += isEscaped ? 1 : 0;
      int c = i < template.length() ? template.byteAt(i) : 0;
      if (!isEscaped || c < '0' || c > '9') {
        out.add(c);
      } else if (c == '0') {
        out.add(in.string(1), match.start(), match.end());
      } else {
        out.add(Coercion.string(match.capture(c - '1')));
      }
    }
  }

  private static void lookUp(Passed in, PatternMatch match, MeteredBytes out) {
    in.sandbox().meter().onInstruction();
    LuaValue by = in.at(3);
    LuaValue value =
        by instanceof LuaTable
            ? in.sandbox().index(by, match.capture(0))
            : in.sandbox().call(by, match.captures(1)).first();
    if (!value.isTrue()) {
      out.add(in.string(1), match.start(), match.end());
    } else if (value.isStringOrNumber()) {
      out.add(Coercion.string(value));
    } else {
      throw in.sandbox().error("invalid replacement value (a " + value.typeName() + ")");
    }
  }

  /** In Lua 5.1 a zero byte ends a pattern. */
  private static PatternMatch matchOf(Passed in) {
    LuaString subject = in.string(1);
    LuaString pattern = in.string(2);
    int end = 0;
    while (end < pattern.length() && pattern.byteAt(end) != 0) {
      end++;
    }
    return new PatternMatch(
        in.sandbox(),
        subject,
        end == pattern.length() ? pattern : in.sandbox().part(pattern, 0, end));
  }

  private static int from(Passed in) {
    int length = in.string(1).length();
    int first = in.integer(3, 1);
    return Math.max(0, Math.min(length, first < 0 ? length + first : first - 1));
  }
}
