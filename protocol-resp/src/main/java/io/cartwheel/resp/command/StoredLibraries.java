package io.cartwheel.resp.command;

import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.request.SystemDatabase.Contents;
import io.cartwheel.cluster.request.SystemDatabase.Entry;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.NamedValue;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The libraries in one snapshot of the system database, each under {@code functions/NAME}.
 * Immutable.
 *
 * <p>Loads that overlap in time do not see each other. Of two versions of one library the later one
 * counts, and a function that two libraries register is that of the first by name.
 */
public final class StoredLibraries {
  private static final String PREFIX = "functions/";

  /** The system database is on the heap, and has other users. */
  public static final int MAX_BYTES = 8 << 20;

  static final StoredLibraries NONE = new StoredLibraries(Contents.EMPTY, Map.of());

  /** A function, and the library that has registered it. */
  public record Found(Library library, Library.Function function) {}

  private final Contents contents;
  private final Map<Dot, Library> byDot = new HashMap<>();
  private final SortedMap<String, Library> libraries = new TreeMap<>();
  private final Map<String, Found> functions = new HashMap<>();

  private StoredLibraries(Contents contents, Map<Dot, Library> decoded) {
    this.contents = contents;
    for (Entry entry : contents.under(PREFIX).values()) {
      NamedValue latest =
          Collections.max(entry.siblings(), Comparator.comparingLong(NamedValue::time));
      Library library = decoded.get(latest.dot());
      if (library == null && latest.value() != null) {
        library = Library.decode(latest.name().substring(PREFIX.length()), latest.value());
      }
      if (library != null) {
        byDot.put(latest.dot(), library);
        add(library);
      }
    }
  }

  private void add(Library library) {
    libraries.put(library.name(), library);
    for (Library.Function function : library.functions()) {
      functions.putIfAbsent(Library.Function.keyOf(function.name()), new Found(library, function));
    }
  }

  /** Those of another snapshot; it decodes only the libraries that have changed. */
  @SuppressWarnings("ReferenceEquality") // To compare the entries would cost more than it saves.
  StoredLibraries in(Contents other) {
    return other == contents ? this : new StoredLibraries(other, byDot);
  }

  /** By name. */
  public Collection<Library> all() {
    return Collections.unmodifiableCollection(libraries.values());
  }

  public @Nullable Found function(String name) {
    return functions.get(Library.Function.keyOf(name));
  }

  public int functionCount() {
    return functions.size();
  }

  public long sizeBytes() {
    return contents.under(PREFIX).values().stream().mapToLong(Entry::sizeBytes).sum();
  }

  /**
   * The changes that leave exactly these libraries. A removal is an eviction: a load that is
   * concurrent with it counts as the later of the two, so no tombstone is needed.
   *
   * @throws ReplyException if they would take too much memory
   */
  List<Change> changesTo(Map<String, Library> wanted) throws ReplyException {
    List<Change> changes = new ArrayList<>();
    long bytes = 0;
    for (Library library : wanted.values()) {
      String name = PREFIX + library.name();
      Entry held = contents.get(name);
      if (held != null && library.equals(libraries.get(library.name()))) {
        bytes += held.sizeBytes();
      } else {
        changes.add(new Change.Put(name, library.encode()));
        bytes += sizeOf(library);
      }
    }
    if (!changes.isEmpty()) {
      requireRoomFor(bytes);
    }
    libraries.keySet().stream()
        .filter(name -> !wanted.containsKey(name))
        .forEach(name -> changes.add(new Change.Evict(PREFIX + name)));
    return changes;
  }

  /** About how much memory a stored library takes. */
  public static long sizeOf(Library library) {
    return (long) NamedValue.OVERHEAD_BYTES + library.name().length() + library.encode().length;
  }

  public static void requireRoomFor(long bytes) throws ReplyException {
    if (bytes > MAX_BYTES) {
      throw new ReplyException(
          Reply.err("all libraries together may take " + MAX_BYTES + " bytes; nothing was loaded"));
    }
  }

  Map<String, Library> copy() {
    return new TreeMap<>(libraries);
  }
}
