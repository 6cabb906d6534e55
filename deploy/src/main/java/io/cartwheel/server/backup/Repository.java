package io.cartwheel.server.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory of backups; docs/internals/formats.md has its layout. A backup gets its final name
 * only when all its files are on the disk, and loses it before any is deleted. For one thread.
 */
public final class Repository implements Closeable {
  private static final String PARTIAL = ".partial";
  private static final String MANIFEST = "manifest";
  private static final Pattern ID = Pattern.compile("\\d{8}T\\d{6}Z");
  private static final DateTimeFormatter ID_FORMAT =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  // The bytes of the lock file. Readers and one writer get along; prune needs both for itself.
  private static final int WRITER_BYTE = 0;
  private static final int READERS_BYTE = 1;

  /** What the repository is opened for. */
  public enum Use {
    READ,
    ADD,
    PRUNE
  }

  private final Path directory;
  private final Path backups;
  private final ChunkStore chunks;
  private final @Nullable FileChannel lock;

  private Repository(Path directory, @Nullable FileChannel lock) {
    this.directory = directory;
    this.backups = directory.resolve("backups");
    this.chunks = new ChunkStore(directory.resolve("chunks"));
    this.lock = lock;
  }

  /** Creates the directory if it is to be added to. Reading needs no right to write. */
  public static Repository open(Path directory, Use use) throws IOException {
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new IOException(directory + " is not a directory");
    } else if (use == Use.ADD) {
      PrivateFiles.createDirectories(directory.resolve("backups"));
    } else if (!Files.isReadable(directory)) {
      throw Files.exists(directory)
          ? new AccessDeniedException(directory.toString())
          : new NoSuchFileException(directory.toString());
    } else if (!Files.isDirectory(directory.resolve("backups"))) {
      throw new IOException(directory + " is no directory of backups");
    }
    Path file = directory.resolve("LOCK");
    if (use == Use.READ && Files.notExists(file)) {
      return new Repository(directory, null);
    }
    FileChannel lock = use == Use.READ ? FileChannel.open(file) : PrivateFiles.open(file);
    try {
      if (!tryLock(lock, use)) {
        throw new IOException(directory + " is in use by another backup command or a restore");
      }
    } catch (IOException e) {
      lock.close();
      throw e;
    }
    return new Repository(directory, lock);
  }

  private static boolean tryLock(FileChannel file, Use use) throws IOException {
    try {
      return switch (use) {
            case READ -> file.tryLock(READERS_BYTE, 1, true);
            case ADD -> file.tryLock(WRITER_BYTE, 1, false);
            case PRUNE -> file.tryLock(WRITER_BYTE, 2, false);
          }
          != null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      return false;
    }
  }

  ChunkStore chunks() {
    return chunks;
  }

  /** The IDs of the backups that were finished, oldest first. */
  public List<String> ids() throws IOException {
    return idsBefore("");
  }

  /** The IDs of those that were interrupted, or are being made. */
  public List<String> unfinishedIds() throws IOException {
    return idsBefore(PARTIAL);
  }

  private List<String> idsBefore(String suffix) throws IOException {
    try (Stream<Path> all = Files.list(backups)) {
      return all.map(path -> path.getFileName().toString())
          .filter(name -> name.endsWith(suffix))
          .map(name -> name.substring(0, name.length() - suffix.length()))
          .filter(ID.asMatchPredicate())
          .sorted()
          .toList();
    }
  }

  /** The ID of a finished backup: the one that is wanted, or the latest if that is null. */
  public String find(@Nullable String wanted) throws IOException {
    List<String> ids = ids();
    if (wanted == null && ids.isEmpty()) {
      throw new IOException(directory + " has no finished backup");
    } else if (wanted != null && !ids.contains(wanted)) {
      throw new IOException(
          unfinishedIds().contains(wanted)
              ? "backup " + wanted + " was not finished"
              : directory + " has no backup " + wanted + "; see cartwheel backup list");
    }
    return wanted == null ? ids.get(ids.size() - 1) : wanted;
  }

  public Manifest manifest(String id) throws IOException {
    return Manifest.read(backups.resolve(id).resolve(MANIFEST));
  }

  /** When a backup was made, also if its manifest is damaged. */
  static Instant timeOf(String id) {
    return Instant.from(ID_FORMAT.parse(id));
  }

  /** An ID for a backup of this time. It sorts after all others, whatever their clocks said. */
  String nextId(Instant time) throws IOException {
    List<String> ids = ids();
    String id = ID_FORMAT.format(time);
    String last = ids.isEmpty() ? "" : ids.get(ids.size() - 1);
    return id.compareTo(last) > 0 ? id : ID_FORMAT.format(timeOf(last).plusSeconds(1));
  }

  /** Begins a backup, in place of those that were interrupted; it reuses their chunks. */
  Manifest.Writer begin(String id) throws IOException {
    deleteUnfinished();
    Path partial = backups.resolve(id + PARTIAL);
    PrivateFiles.createDirectories(partial);
    return new Manifest.Writer(partial.resolve(MANIFEST));
  }

  /** Publishes a backup whose manifest is finished. */
  void commit(String id) throws IOException {
    Path partial = backups.resolve(id + PARTIAL);
    chunks.sync();
    PrivateFiles.syncDirectory(partial);
    PrivateFiles.syncDirectory(directory);
    Files.move(partial, backups.resolve(id), StandardCopyOption.ATOMIC_MOVE);
    PrivateFiles.syncDirectory(backups);
  }

  /** Turns a backup into an unfinished one. */
  void withdraw(String id) throws IOException {
    Files.move(backups.resolve(id), backups.resolve(id + PARTIAL), StandardCopyOption.ATOMIC_MOVE);
    PrivateFiles.syncDirectory(backups);
  }

  void deleteUnfinished() throws IOException {
    for (String id : unfinishedIds()) {
      Path partial = backups.resolve(id + PARTIAL);
      try (Stream<Path> files = Files.walk(partial)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    if (lock != null) {
      lock.close();
    }
  }
}
