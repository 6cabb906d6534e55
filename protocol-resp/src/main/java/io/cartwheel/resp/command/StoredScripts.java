package io.cartwheel.resp.command;

import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.request.SystemDatabase.Contents;
import io.cartwheel.cluster.request.SystemDatabase.Entry;
import io.cartwheel.cluster.version.NamedValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The scripts in one snapshot of the system database, each under {@code
 * scripts/GENERATION/KIND/SHA}. Immutable.
 *
 * <p>Each SCRIPT FLUSH writes the entry {@code script-flush}, whose dots name the generation. So a
 * flush also ends the scripts that it has not seen, such as those of a node that was cut off.
 */
final class StoredScripts {
  private static final String PREFIX = "scripts/";
  private static final String FLUSH = "script-flush";

  /** The longest name of a script. */
  private static final int NAME_BYTES = 80;

  /** Scripts of EVAL have their own budget, so that they evict none that was loaded. */
  enum Kind {
    LOADED(16 << 20),
    EVALUATED(4 << 20);

    private final long maxBytes;
    private final String folder = name().toLowerCase(Locale.ROOT) + "/";

    Kind(long maxBytes) {
      this.maxBytes = maxBytes;
    }
  }

  private final Contents contents;
  private final String generation;

  StoredScripts(Contents contents) {
    this.contents = contents;
    Entry flush = contents.get(FLUSH);
    long number =
        flush == null
            ? 0
            : flush.siblings().stream()
                .mapToLong(write -> write.dot().actor() + write.dot().counter())
                .sum();
    this.generation = PREFIX + Long.toHexString(number) + "/";
  }

  /** About how much memory a stored script takes. */
  static long sizeOf(byte[] body) {
    return (long) NamedValue.OVERHEAD_BYTES + NAME_BYTES + body.length;
  }

  boolean isFlushedSince(StoredScripts earlier) {
    return !generation.equals(earlier.generation);
  }

  byte @Nullable [] find(String sha) {
    for (Kind kind : Kind.values()) {
      Entry entry = contents.get(generation + kind.folder + sha);
      if (entry != null) {
        return bodyOf(entry);
      }
    }
    return null;
  }

  void forEach(BiConsumer<String, byte[]> shaAndBody) {
    contents
        .under(generation)
        .forEach((name, entry) ->
            shaAndBody.accept(name.substring(name.lastIndexOf('/') + 1), bodyOf(entry)));
  }

  /** Siblings have the same SHA-1. */
  private static byte[] bodyOf(Entry entry) {
    return entry.values().get(0);
  }

  List<Change> flushing() {
    List<Change> changes = new ArrayList<>();
    contents.under(PREFIX).keySet().forEach(name -> changes.add(new Change.Evict(name)));
    changes.add(new Change.Put(FLUSH, new byte[0]));
    return changes;
  }

  /** Stores scripts by their SHA-1, as many as the budget holds, in place of the oldest. */
  List<Change> adding(Kind kind, Map<String, byte[]> bodies) {
    List<Change> changes = new ArrayList<>();
    long addedBytes = 0;
    for (Map.Entry<String, byte[]> script : bodies.entrySet()) {
      String name = generation + kind.folder + script.getKey();
      if (contents.get(name) == null && addedBytes + sizeOf(script.getValue()) <= kind.maxBytes) {
        changes.add(new Change.Put(name, script.getValue()));
        addedBytes += sizeOf(script.getValue());
      }
    }
    if (!changes.isEmpty()) {
      evictOldest(kind, addedBytes, changes);
      contents.under(PREFIX).keySet().stream()
          .filter(name -> !name.startsWith(generation))
          .forEach(name -> changes.add(new Change.Evict(name)));
    }
    return changes;
  }

  /** Frees an eighth of the budget at once, so that not every write has to sort all scripts. */
  private void evictOldest(Kind kind, long addedBytes, List<Change> changes) {
    Map<String, Entry> held = contents.under(generation + kind.folder);
    long bytes = addedBytes + held.values().stream().mapToLong(Entry::sizeBytes).sum();
    if (bytes <= kind.maxBytes) {
      return;
    }
    List<Map.Entry<String, Entry>> oldestFirst = new ArrayList<>(held.entrySet());
    oldestFirst.sort(Comparator.comparingLong(script -> script.getValue().time()));
    for (int i = 0; i < oldestFirst.size() && bytes > kind.maxBytes - kind.maxBytes / 8; i++) {
      changes.add(new Change.Evict(oldestFirst.get(i).getKey()));
      bytes -= oldestFirst.get(i).getValue().sizeBytes();
    }
  }
}
