package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.lua.LuaString;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.Varargs;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Matches one of Lua's patterns (reference manual, 5.4.1) by backtracking. That can take for ever,
 * so each step counts as an instruction. Indexes are from 0.
 */
final class PatternMatch {
  /** In place of an index. */
  static final int FAILED = -1;

  private static final int MAX_CAPTURES = 32;
  private static final int MAX_DEPTH = 200;

  /** In place of the end of a capture. */
  private static final int OPEN = -1;

  private static final int POSITION = -2;

  private final Sandbox sandbox;
  private final LuaString subject;
  private final LuaString pattern;
  private final int[] starts = new int[MAX_CAPTURES];
  private final int[] ends = new int[MAX_CAPTURES];
  private int captures;
  private int depth;
  private int start;
  private int end;

  PatternMatch(Sandbox sandbox, LuaString subject, LuaString pattern) {
    this.sandbox = sandbox;
    this.subject = subject;
    this.pattern = pattern;
  }

  boolean isAnchored() {
    return symbol(0) == '^';
  }

  /** Looks for the first match from an index on; if it is anchored, only there. */
  boolean find(int from, boolean isAnchored) {
    for (start = from; start <= (isAnchored ? from : subject.length()); start++) {
      captures = 0;
      depth = 0;
      end = rest(start, isAnchored ? 1 : 0);
      if (end != FAILED) {
        return true;
      }
    }
    return false;
  }

  int start() {
    return start;
  }

  int end() {
    return end;
  }

  /** Where to look for the match after this one. */
  int next() {
    return Math.max(end, start + 1);
  }

  /**
   * @param least 1 if the whole match stands in where there are none, else 0
   */
  Varargs captures(int least) {
    LuaValue[] values = new LuaValue[Math.max(least, captures)];
    Arrays.setAll(values, this::capture);
    return Varargs.of(values);
  }

  LuaValue capture(int index) {
    if (index == 0 && captures == 0) {
      return sandbox.part(subject, start, end);
    }
    require(index < captures, "invalid capture index");
    require(ends[index] != OPEN, "unfinished capture");
    return ends[index] == POSITION
        ? valueOf(starts[index] + 1)
        : sandbox.part(subject, starts[index], ends[index]);
  }

  /** Where the pattern from {@code item} on ends in the subject, if it begins {@code at}. */
  private int rest(int at, int item) {
    if (++depth > MAX_DEPTH) {
      throw Halt.beyond(MAX_DEPTH + " choices in a pattern");
    }
    int result = sequence(at, item);
    depth--;
    return result;
  }

  private int sequence(int from, int firstItem) {
    int at = from;
    int item = firstItem;
    while (at != FAILED && item < pattern.length()) {
      sandbox.meter().onWork(1);
      int symbol = symbol(item);
      int escaped = symbol == '%' ? symbol(item + 1) : 0;
      if (symbol == '(') {
        return open(at, item + 1);
      } else if (symbol == ')') {
        return close(at, item + 1);
      } else if (symbol == '$' && item + 1 == pattern.length()) {
        return at == subject.length() ? at : FAILED;
      } else if (escaped == 'b') {
        at = balanced(at, symbol(item + 2), symbol(item + 3));
        item += 4;
      } else if (escaped == 'f') {
        require(symbol(item + 2) == '[', "missing '[' after '%f' in pattern");
        int after = afterClass(item + 2);
        at =
            !isInSet(byteAt(at - 1), item + 2, after) && isInSet(byteAt(at), item + 2, after)
                ? at
                : FAILED;
        item = after;
      } else if (escaped >= '0' && escaped <= '9') {
        at = again(at, escaped - '1');
        item += 2;
      } else {
        int after = afterClass(item);
        if ("?*+-".indexOf(symbol(after)) >= 0) {
          return repeated(at, item, after);
        }
        at = fits(at, item, after) ? at + 1 : FAILED;
        item = after;
      }
    }
    return at;
  }

  private int repeated(int from, int item, int after) {
    int quantifier = symbol(after);
    int at = from;
    int result = FAILED;
    if (quantifier == '-') {
      do {
        result = rest(at, after + 1);
      } while (result == FAILED && fits(at++, item, after));
      return result;
    }
    while ((quantifier != '?' || at == from) && fits(at, item, after)) {
      at++;
    }
    for (int least = quantifier == '+' ? from + 1 : from; result == FAILED && at >= least; at--) {
      result = rest(at, after + 1);
    }
    return result;
  }

  private int open(int at, int item) {
    require(captures < MAX_CAPTURES, "too many captures");
    boolean isPosition = symbol(item) == ')';
    starts[captures] = at;
    ends[captures++] = isPosition ? POSITION : OPEN;
    int result = rest(at, isPosition ? item + 1 : item);
    captures -= result == FAILED ? 1 : 0;
    return result;
  }

  private int close(int at, int item) {
    int index = captures - 1;
    while (index >= 0 && ends[index] != OPEN) {
      index--;
    }
    require(index >= 0, "invalid pattern capture");
    ends[index] = at;
    int result = rest(at, item);
    ends[index] = result == FAILED ? OPEN : at;
    return result;
  }

  private int balanced(int from, int opening, int closing) {
    require(closing >= 0, "unbalanced pattern");
    int open = 1;
    for (int at = from + 1; byteAt(from) == opening && at < subject.length(); at++) {
      sandbox.meter().onWork(1);
      open += byteAt(at) == closing ? -1 : byteAt(at) == opening ? 1 : 0;
      if (open == 0) {
        return at + 1;
      }
    }
    return FAILED;
  }

  private int again(int at, int index) {
    require(index >= 0 && index < captures && ends[index] != OPEN, "invalid capture index");
    int length = ends[index] - starts[index];
    if (ends[index] == POSITION || length > subject.length() - at) {
      return FAILED;
    }
    sandbox.meter().onWork(length);
    return subject.repeats(starts[index], at, length) ? at + length : FAILED;
  }

  private int afterClass(int item) {
    if (symbol(item) == '%') {
      require(item + 1 < pattern.length(), "malformed pattern (ends with '%')");
      return item + 2;
    }
    int last = item;
    if (symbol(item) == '[') {
      last += symbol(item + 1) == '^' ? 2 : 1;
      do {
        sandbox.meter().onWork(1);
        require(last < pattern.length(), "malformed pattern (missing ']')");
        last += symbol(last) == '%' ? 2 : 1;
      } while (symbol(last) != ']');
    }
    return last + 1;
  }

  private boolean fits(int at, int item, int after) {
    sandbox.meter().onWork(after - item);
    return at < subject.length()
        && switch (symbol(item)) {
          case '.' -> true;
          case '%' -> isInClass(byteAt(at), symbol(item + 1));
          case '[' -> isInSet(byteAt(at), item, after);
          default -> byteAt(at) == symbol(item);
        };
  }

  private boolean isInSet(int c, int item, int after) {
    boolean isNegated = symbol(item + 1) == '^';
    boolean isListed = false;
    for (int i = item + (isNegated ? 2 : 1); i < after - 1 && !isListed; i++) {
      if (symbol(i) == '%') {
        isListed = isInClass(c, symbol(++i));
      } else if (symbol(i + 1) == '-' && i + 3 < after) {
        isListed = c >= symbol(i) && c <= symbol(i + 2);
        i += 2;
      } else {
        isListed = c == symbol(i);
      }
    }
    return isListed != isNegated;
  }

  private static boolean isInClass(int c, int letter) {
    if ("acdlpsuwxzACDLPSUWXZ".indexOf(letter) < 0) {
      return c == letter;
    }
    boolean isIn =
        c < 0x80
            && switch (Character.toLowerCase(letter)) {
              case 'a' -> Character.isLetter(c);
              case 'c' -> Character.isISOControl(c);
              case 'd' -> Character.isDigit(c);
              case 'l' -> Character.isLowerCase(c);
              case 'p' -> c > ' ' && c <= '~' && !Character.isLetterOrDigit(c);
              case 's' -> Coercion.isSpace(c);
              case 'u' -> Character.isUpperCase(c);
              case 'w' -> Character.isLetterOrDigit(c);
              case 'x' -> HexFormat.isHexDigit(c);
              default -> c == 0;
            };
    return isIn == Character.isLowerCase(letter);
  }

  /** -1 after the end. */
  private int symbol(int index) {
    return index < pattern.length() ? pattern.byteAt(index) : -1;
  }

  /** 0 outside. */
  private int byteAt(int at) {
    return at >= 0 && at < subject.length() ? subject.byteAt(at) : 0;
  }

  private void require(boolean isSo, String otherwise) {
    if (!isSo) {
      throw sandbox.error(otherwise);
    }
  }
}
