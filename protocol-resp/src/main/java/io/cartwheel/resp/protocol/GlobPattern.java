package io.cartwheel.resp.protocol;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Redis's glob patterns, as its {@code stringmatchlen} has them: {@code *}, {@code ?}, {@code
 * [abc]}, {@code [^a]}, {@code [a-z]}, and a backslash before a byte that stands for itself; an
 * unclosed class ends with the pattern. Works on bytes. A star that has failed once is never tried
 * again from an earlier place, so that time grows with pattern times text, not exponentially.
 * Immutable.
 */
public final class GlobPattern {
  private final byte[] pattern;
  private final boolean ignoreCase;

  /** A pattern that is case-sensitive. */
  public GlobPattern(byte[] pattern) {
    this(pattern, false);
  }

  public GlobPattern(byte[] pattern, boolean ignoreCase) {
    this.pattern = pattern.clone();
    this.ignoreCase = ignoreCase;
  }

  /** The bytes with which every matching text begins. */
  public byte[] literalPrefix() {
    ByteArrayOutputStream prefix = new ByteArrayOutputStream();
    int p = 0;
    while (!ignoreCase && p < pattern.length && "*?[".indexOf(pattern[p]) < 0) {
      if (pattern[p] == '\\' && p + 1 < pattern.length) {
        p++;
      }
      prefix.write(pattern[p++]);
    }
    return prefix.toByteArray();
  }

  public boolean matches(String text) {
    return matches(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Whether the whole text matches. */
  public boolean matches(byte[] text) {
    return matches(text, () -> {});
  }

  /**
   * The same, for a caller whose time is limited.
   *
   * @param onMove is run for each move in the pattern, and may throw
   */
  public boolean matches(byte[] text, Runnable onMove) {
    int p = 0;
    int t = 0;
    int afterStar = -1;
    int starTook = 0;
    while (true) {
      onMove.run();
      while (p < pattern.length && pattern[p] == '*') {
        onMove.run();
        p++;
        afterStar = p;
        starTook = t;
      }
      if (t == text.length) {
        return p == pattern.length;
      }
      int next = p < pattern.length ? matchOne(p, text[t], onMove) : -1;
      if (next >= 0) {
        p = next;
        t++;
      } else if (afterStar >= 0) {
        p = afterStar;
        starTook++;
        t = starTook;
      } else {
        return false;
      }
    }
  }

  /** Where the pattern goes on after the element at {@code p} took {@code b}, or -1. */
  private int matchOne(int p, byte b, Runnable onMove) {
    return switch (pattern[p]) {
      case '?' -> p + 1;
      case '[' -> matchClass(p + 1, b, onMove);
      case '\\' -> {
        int escaped = p + 1 < pattern.length ? p + 1 : p;
        yield same(pattern[escaped], b) ? escaped + 1 : -1;
      }
      default -> same(pattern[p], b) ? p + 1 : -1;
    };
  }

  private int matchClass(int start, byte b, Runnable onMove) {
    int p = start;
    boolean negated = p < pattern.length && pattern[p] == '^';
    if (negated) {
      p++;
    }
    boolean found = false;
    int value = fold(b);
    while (p < pattern.length && pattern[p] != ']') {
      onMove.run();
      if (pattern[p] == '\\' && p + 1 < pattern.length) {
        p++;
        found |= pattern[p] == b;
        p++;
      } else if (p + 2 < pattern.length && pattern[p + 1] == '-') {
        int low = fold(pattern[p]);
        int high = fold(pattern[p + 2]);
        found |= value >= Math.min(low, high) && value <= Math.max(low, high);
        p += 3;
      } else {
        found |= same(pattern[p], b);
        p++;
      }
    }
    return found == negated ? -1 : Math.min(p + 1, pattern.length);
  }

  private boolean same(byte a, byte b) {
    return fold(a) == fold(b);
  }

  private int fold(byte b) {
    return ignoreCase && b >= 'A' && b <= 'Z' ? b + 32 : b & 0xff;
  }

  @Override
  public String toString() {
    return new String(pattern, StandardCharsets.ISO_8859_1);
  }
}
