package io.cartwheel.resp.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.protocol.GlobPattern;
import java.util.ArrayList;
import java.util.List;

/** The key patterns or the channel patterns of a selector. Immutable. */
final class Patterns {
  private static final String STAR = "*";

  static final Patterns NONE = new Patterns(List.of());
  static final Patterns ALL = new Patterns(List.of(new Pattern(STAR, KeyAccess.READ_WRITE)));

  private final List<Pattern> patterns;

  /** Channel patterns always have both rights. */
  record Pattern(String text, KeyAccess access, GlobPattern glob) {
    Pattern(String text, KeyAccess access) {
      this(text, access, new GlobPattern(text.getBytes(ISO_8859_1)));
    }
  }

  private Patterns(List<Pattern> patterns) {
    this.patterns = patterns;
  }

  List<Pattern> list() {
    return patterns;
  }

  boolean isAll() {
    return this == ALL;
  }

  /** Adds a pattern, or more rights to one that is there. */
  Patterns with(String text, KeyAccess access) {
    List<Pattern> next = new ArrayList<>(patterns);
    int index = 0;
    while (index < next.size() && !next.get(index).text.equals(text)) {
      index++;
    }
    if (index == next.size()) {
      next.add(new Pattern(text, access));
    } else {
      next.set(index, new Pattern(text, access.union(next.get(index).access)));
    }
    return of(next);
  }

  private static Patterns of(List<Pattern> patterns) {
    Patterns result = new Patterns(List.copyOf(patterns));
    return result.hasLiterally(STAR, KeyAccess.READ_WRITE) ? ALL : result;
  }

  /** As in Redis, one pattern must give all the access that is needed. */
  boolean match(byte[] name, KeyAccess needed) {
    if (isAll()) {
      return true;
    }
    for (int i = 0; i < patterns.size(); i++) {
      Pattern pattern = patterns.get(i);
      if (pattern.access.covers(needed) && pattern.glob.matches(name)) {
        return true;
      }
    }
    return false;
  }

  boolean matchEverything(KeyAccess needed) {
    return hasLiterally(STAR, needed);
  }

  /** Whether this very pattern is among them, or all names are allowed. */
  boolean hasLiterally(String text, KeyAccess needed) {
    return isAll()
        || patterns.stream().anyMatch(one -> one.text.equals(text) && one.access.covers(needed));
  }

  /**
   * The patterns that both have, or that one has and the other's star covers. Patterns that merely
   * overlap are dropped, so the result can allow less than both do, but never more.
   */
  Patterns intersection(Patterns other) {
    Patterns common = NONE;
    for (Pattern mine : patterns) {
      for (Pattern theirs : other.patterns) {
        KeyAccess access = mine.access.intersection(theirs.access);
        boolean isNested =
            mine.text.equals(theirs.text) || mine.text.equals(STAR) || theirs.text.equals(STAR);
        if (isNested && access != KeyAccess.METADATA) {
          common = common.with(mine.text.equals(STAR) ? theirs.text : mine.text, access);
        }
      }
    }
    return common;
  }

  void write(ByteWriter out) {
    out.writeList(
        patterns,
        (to, pattern) ->
            to.writeString(pattern.text)
                .writeBoolean(pattern.access.covers(KeyAccess.READ))
                .writeBoolean(pattern.access.covers(KeyAccess.WRITE)));
  }

  static Patterns read(ByteReader in) {
    return of(
        in.readList(from ->
            new Pattern(from.readString(), KeyAccess.of(from.readBoolean(), from.readBoolean()))));
  }
}
