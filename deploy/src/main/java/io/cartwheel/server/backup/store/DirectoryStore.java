package io.cartwheel.server.backup.store;

import io.cartwheel.storage.DurableFiles;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A store in a local or mounted directory. Renames make it atomic, and a file lock exclusive. */
public final class DirectoryStore implements Store {

  private static final String TEMPORARY = "chunks/writing";

  /**
   * The most bytes in one read or write. The JDK copies them through a direct buffer that it keeps
   * for the thread, so whole files on dozens of threads would exhaust the direct memory.
   */
  private static final int SLICE_BYTES = 64 << 10;

  // The bytes of the lock file; a prune takes both.
  private static final int WRITER_BYTE = 0;
  private static final int READERS_BYTE = 1;

  private final Path directory;
  private final OwnedFiles files;
  private final @Nullable FileChannel lock;

  /** Also those that were only read: an interrupted backup leaves files that are not synced. */
  private final Set<Path> usedFolders = ConcurrentHashMap.newKeySet();

  private DirectoryStore(Path directory, @Nullable FileChannel lock) {
    this.directory = directory;
    this.files = new OwnedFiles(directory);
    this.lock = lock;
  }

  /** Creates the directory if it is to be added to. Reading needs no right to write. */
  public static Store open(Path directory, Use use) throws IOException {
    OwnedFiles files = new OwnedFiles(directory);
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new IOException(directory + " is not a directory");
    } else if (use == Use.ADD) {
      files.createDirectories(directory.resolve(BACKUPS));
    } else if (!Files.isReadable(directory)) {
      throw Files.exists(directory)
          ? new AccessDeniedException(directory.toString())
          : new NoSuchFileException(directory.toString());
    } else if (!Files.isDirectory(directory.resolve(BACKUPS))) {
      throw new IOException(directory + " is no directory of backups");
    }
    Path file = directory.resolve("LOCK");
    if (use == Use.READ && Files.notExists(file)) {
      return new DirectoryStore(directory, null);
    }
    FileChannel lock = use == Use.READ ? FileChannel.open(file) : files.open(file);
    DirectoryStore store = new DirectoryStore(directory, lock);
    try {
      if (!tryLock(lock, use)) {
        throw UnavailableException.inUse(directory);
      } else if (use != Use.READ) {
        store.delete(TEMPORARY);
      }
      return store;
    } catch (IOException e) {
      store.close();
      throw e;
    }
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

  @Override
  public String describe(String name) {
    return directory.resolve(name).toString();
  }

  @Override
  public byte[] read(String name, int maxBytes) throws IOException {
    Path file = directory.resolve(name);
    try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
      usedFolders.add(parentOf(file));
      byte[] content = new byte[(int) Math.min(maxBytes, Files.size(file))];
      for (int at = 0; at < content.length; at += SLICE_BYTES) {
        in.readFully(content, at, Math.min(SLICE_BYTES, content.length - at));
      }
      return content;
    }
  }

  @Override
  public Path localCopy(String name) throws IOException {
    Path file = directory.resolve(name);
    if (Files.notExists(file)) {
      throw new NoSuchFileException(file.toString());
    }
    return file;
  }

  /** One at a time, because there is one temporary file, which the next command can find. */
  @Override
  public synchronized void write(String name, byte[] content) throws IOException {
    Path file = directory.resolve(name);
    Path temporary = directory.resolve(TEMPORARY);
    files.createDirectories(parentOf(file));
    try (FileChannel out = files.overwrite(temporary)) {
      OutputStream stream = Channels.newOutputStream(out);
      for (int at = 0; at < content.length; at += SLICE_BYTES) {
        stream.write(content, at, Math.min(SLICE_BYTES, content.length - at));
      }
      out.force(true);
    }
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    usedFolders.add(parentOf(file));
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  @Override
  public void forEachFile(String folder, FileVisitor visitor) throws IOException {
    if (Files.notExists(directory.resolve(folder))) {
      return;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory.resolve(folder))) {
      for (Path entry : entries) {
        String name = folder + "/" + entry.getFileName();
        if (Files.isDirectory(entry)) {
          forEachFile(name, visitor);
        } else {
          visitor.visit(name, Files.size(entry));
        }
      }
    }
  }

  @Override
  public List<String> folders(String parent) throws IOException {
    try (Stream<Path> all = Files.list(directory.resolve(parent))) {
      return all.map(path -> path.getFileName().toString()).sorted().toList();
    }
  }

  @Override
  public FileChannel beginFolder(String folder, String file) throws IOException {
    Path partial = directory.resolve(folder + PARTIAL);
    files.createDirectories(partial);
    return files.overwrite(partial.resolve(file));
  }

  @Override
  public void commitFolder(String folder, String file) throws IOException {
    Path partial = directory.resolve(folder + PARTIAL);
    Set<Path> unsynced = new HashSet<>(List.of(directory, partial));
    usedFolders.forEach(used -> Collections.addAll(unsynced, used, parentOf(used)));
    for (Path one : unsynced) {
      PrivateFiles.syncDirectory(one);
    }
    rename(partial, directory.resolve(folder));
  }

  @Override
  public void deleteFolder(String folder) throws IOException {
    Path partial = directory.resolve(folder.endsWith(PARTIAL) ? folder : folder + PARTIAL);
    if (!folder.endsWith(PARTIAL)) {
      rename(directory.resolve(folder), partial);
    }
    DurableFiles.deleteTree(partial);
  }

  private static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    PrivateFiles.syncDirectory(parentOf(to));
  }

  private static Path parentOf(Path path) {
    return Objects.requireNonNull(path.getParent());
  }

  @Override
  public void close() {
    try {
      if (lock != null) {
        lock.close();
      }
    } catch (IOException nothingWasWritten) {
      // An rclone mount fails to close a file that was opened for writing without truncation.
    }
  }
}
