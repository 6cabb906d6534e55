package io.cartwheel.resp.command.script;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.RecentlyUsed;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;

/**
 * The {@link KeyFamily}s of the scripts that have lately had to wait for undeclared keys at this
 * node. Safe for use by all threads: a lost update costs only a guess.
 */
@NullMarked
final class KeyFamilies {
  static final int MAX_FAMILIES = 6;
  static final int MAX_SUFFIXES = 8;
  static final int MAX_KEY_BYTES = 160;

  private static final long MEMORY_BYTES = 4 << 20;

  /** The most that a script takes: each suffix, leader and ID is a string of up to a key's size. */
  private static final long SCRIPT_BYTES =
      MAX_FAMILIES * (MAX_SUFFIXES + 4) * (48L + MAX_KEY_BYTES);

  private final RecentlyUsed<AtomicReference<List<KeyFamily>>> byScript =
      new RecentlyUsed<>(MEMORY_BYTES, families -> SCRIPT_BYTES);

  /** Queues share their scripts, so the first key is a part of the name. */
  static String nameOf(ScriptCall call) {
    String firstKey = call.keyCount() == 0 ? "" : Args.text(call.words().get(0), MAX_KEY_BYTES);
    return call.source().id() + ' ' + call.caller().database() + ' ' + firstKey;
  }

  List<KeyFamily> get(String script) {
    AtomicReference<List<KeyFamily>> known = byScript.get(script);
    return known == null ? List.of() : Objects.requireNonNull(known.get());
  }

  void put(String script, List<KeyFamily> families) {
    AtomicReference<List<KeyFamily>> known = byScript.get(script);
    if (known != null) {
      known.set(families);
    } else if (!families.isEmpty()) {
      byScript.put(script, new AtomicReference<>(families));
    }
  }
}
