package io.cartwheel.server.backup;

import io.cartwheel.server.backup.store.Store;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.text.ParsePosition;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The backups in a {@link Store}; docs/internals/formats.md has the layout. A backup gets its final
 * name only when all its files are stored, and loses it before any is deleted. For one thread.
 */
public final class Repository implements Closeable {
  private static final String MANIFEST = "manifest";
  private static final Pattern FOLDER = Pattern.compile("(\\d{8}T\\d{6}Z)(?:\\.\\d+)?(.*)");
  private static final DateTimeFormatter ID_FORMAT =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Store store;
  private final ChunkStore chunks;

  /** Closes the store when it is closed. */
  public Repository(Store store) {
    this.store = store;
    this.chunks = new ChunkStore(store);
  }

  ChunkStore chunks() {
    return chunks;
  }

  /** The IDs of the backups that were finished, oldest first. */
  public List<String> ids() throws IOException {
    return List.copyOf(folders("").keySet());
  }

  /** The IDs of those that were interrupted, or are being made. */
  public List<String> unfinishedIds() throws IOException {
    List<String> finished = ids();
    return folders(Store.PARTIAL).keySet().stream().filter(id -> !finished.contains(id)).toList();
  }

  /** The folders with this suffix, by their backups' IDs. */
  private SortedMap<String, String> folders(String suffix) throws IOException {
    SortedMap<String, String> folders = new TreeMap<>();
    for (String name : store.folders(Store.BACKUPS)) {
      Matcher parts = FOLDER.matcher(name);
      if (parts.matches() && parts.group(2).equals(suffix)) {
        // Release 1.0.0 may reuse the ID of a backup that it does not see.
        String id = folders.containsKey(parts.group(1)) ? name : parts.group(1);
        folders.put(id, Store.BACKUPS + "/" + name);
      }
    }
    return folders;
  }

  /** The number hides a backup of a later format from the prune of release 1.0.0. */
  private static String folderOf(String id, int format) {
    return Store.BACKUPS + "/" + id + (format == 1 ? "" : "." + format);
  }

  /** That of a finished backup. */
  String folderOf(String id) throws IOException {
    return folders("").getOrDefault(id, folderOf(id, 1));
  }

  /** The ID of a finished backup: the one that is wanted, or the latest if that is null. */
  public String find(@Nullable String wanted) throws IOException {
    List<String> ids = ids();
    if (wanted == null && ids.isEmpty()) {
      throw new IOException(this + " has no finished backup");
    } else if (wanted != null && !ids.contains(wanted)) {
      throw new IOException(
          unfinishedIds().contains(wanted)
              ? "backup " + wanted + " was not finished"
              : this + " has no backup " + wanted + "; see cartwheel backup list");
    }
    return wanted == null ? ids.get(ids.size() - 1) : wanted;
  }

  public Manifest manifest(String id) throws IOException {
    String name = folderOf(id) + "/" + MANIFEST;
    try {
      return Manifest.read(id, store.localCopy(name), store.describe(name));
    } catch (NoSuchFileException e) {
      throw new IOException(store.describe(name) + " is missing", e);
    }
  }

  /** When a backup was made, also if its manifest is damaged. */
  static Instant timeOf(String id) {
    return Instant.from(ID_FORMAT.parse(id, new ParsePosition(0)));
  }

  /** An ID for a backup of this time. It sorts after all others, whatever their clocks said. */
  String nextId(Instant time) throws IOException {
    List<String> ids = ids();
    String id = ID_FORMAT.format(time);
    String last = ids.isEmpty() ? "" : ids.get(ids.size() - 1);
    return id.compareTo(last) > 0 ? id : ID_FORMAT.format(timeOf(last).plusSeconds(1));
  }

  /** Begins a backup, in place of those that were interrupted; it reuses their chunks. */
  Manifest.Writer begin(String id, int format) throws IOException {
    deleteUnfinished();
    return new Manifest.Writer(store.beginFolder(folderOf(id, format), MANIFEST), format);
  }

  /** Publishes a backup whose manifest is finished. */
  void commit(String id, int format) throws IOException {
    store.commitFolder(folderOf(id, format), MANIFEST);
  }

  /** Deletes backups, but not their chunks. */
  void delete(List<String> ids) throws IOException {
    SortedMap<String, String> folders = folders("");
    folders.keySet().retainAll(ids);
    for (String folder : folders.values()) {
      store.deleteFolder(folder);
    }
  }

  void deleteUnfinished() throws IOException {
    for (String folder : folders(Store.PARTIAL).values()) {
      store.deleteFolder(folder);
    }
  }

  @Override
  public void close() throws IOException {
    store.close();
  }

  @Override
  public String toString() {
    return store.describe("");
  }
}
