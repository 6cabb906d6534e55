package io.cartwheel.resp.command.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Args;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * What a script did in its latest transactions at this node. It only saves time: a wrong guess
 * costs a lock that was not needed, or a detour. Safe for use by all threads.
 *
 * <p>Each undeclared key costs a round of locking, during which the script holds its other locks.
 * But most such keys are another key plus a fixed suffix, like {@code KEYS[1] .. ":lock"}. A suffix
 * that two runs in a row have used is locked together with the key that it extends.
 */
final class ScriptHistory {
  /** An estimate, for the cache of histories. */
  static final long SIZE_BYTES = 4 << 10;

  private static final int MAX_LEARNED_KEYS = 16;
  private static final int MAX_SUFFIX_BYTES = 48;

  /** In place of an index in KEYS: any undeclared key that was not predicted. */
  private static final int ANY_FOUND = -1;

  /** How a key is made: a suffix after the declared key at this index. */
  private record Derivation(int base, String suffix) {
    Key of(Key key) {
      return new Key(key.database(), (Args.text(key.bytes()) + suffix).getBytes(ISO_8859_1));
    }
  }

  private volatile List<Derivation> latest = List.of();
  private volatile List<Derivation> repeated = List.of();
  private volatile boolean exceedsShortPath;

  /** Whether its latest run would have left the short path, so that trying it is a waste. */
  boolean exceedsShortPath() {
    return exceedsShortPath;
  }

  /** The undeclared keys that a call with these KEYS will probably use. */
  List<Key> predict(List<Key> declared) {
    List<Key> keys = new ArrayList<>();
    for (Derivation derivation : repeated) {
      if (derivation.base != ANY_FOUND && derivation.base < declared.size()) {
        keys.add(derivation.of(declared.get(derivation.base)));
      }
    }
    return keys;
  }

  /** Watches one run, on its thread. */
  final class Recorder {
    private final List<Key> declared;
    private final Set<Key> predicted;
    private final Set<Key> seen;
    private final List<Key> found = new ArrayList<>();
    private final Set<Derivation> derivations = new LinkedHashSet<>();
    private int learnedKeys;

    Recorder(List<Key> declared) {
      this.declared = declared;
      this.predicted = new HashSet<>(predict(declared));
      this.seen = new HashSet<>(declared);
    }

    /** A command uses this key. Returns the keys that will probably follow from it. */
    List<Key> onKey(Key key) {
      if (learnedKeys == MAX_LEARNED_KEYS || !seen.add(key)) {
        return List.of();
      }
      learnedKeys++;
      learn(key);
      if (predicted.contains(key)) {
        return List.of();
      }
      found.add(key);
      List<Key> next =
          repeated.stream().filter(it -> it.base == ANY_FOUND).map(it -> it.of(key)).toList();
      predicted.addAll(next);
      return next;
    }

    /** Takes the longest known key that this one begins with as its base. */
    private void learn(Key key) {
      int base = ANY_FOUND;
      int length = -1;
      for (int i = 0; i < declared.size() + found.size(); i++) {
        Key known = i < declared.size() ? declared.get(i) : found.get(i - declared.size());
        if (known.bytes().length > length && isPrefix(known, key)) {
          base = i < declared.size() ? i : ANY_FOUND;
          length = known.bytes().length;
        }
      }
      int suffixBytes = key.bytes().length - length;
      if (length >= 0 && suffixBytes <= MAX_SUFFIX_BYTES) {
        derivations.add(
            new Derivation(base, new String(key.bytes(), length, suffixBytes, ISO_8859_1)));
      }
    }

    /**
     * @param work as a {@link io.cartwheel.resp.lua.Meter} has counted it
     */
    void end(long work) {
      exceedsShortPath = learnedKeys > 0 || work > ShortPath.MAX_WORK;
      // A worker that finds its queue empty has not changed its ways.
      if (learnedKeys > 0) {
        repeated = latest.stream().filter(derivations::contains).toList();
        latest = List.copyOf(derivations);
      }
    }
  }

  private static boolean isPrefix(Key prefix, Key key) {
    int length = prefix.bytes().length;
    return prefix.database() == key.database()
        && length < key.bytes().length
        && Arrays.equals(prefix.bytes(), 0, length, key.bytes(), 0, length);
  }
}
