package io.cartwheel.server.backup.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Files that appear whole or not at all, under relative names such as {@code chunks/0/0a1b}. A
 * store is locked for one {@link Use} from its opening until it is closed. Any thread may read,
 * write and delete files; all else is for one thread.
 */
public interface Store extends Closeable {
  /** The folder by which a store is told from any other place. */
  String BACKUPS = "backups";

  /** Ends the name of a folder that is being written or deleted. */
  String PARTIAL = ".partial";

  /** What a store is opened for. Readers and one writer get along; a prune runs alone. */
  enum Use {
    READ,
    ADD,
    PRUNE;

    boolean excludes(Use other) {
      return this == PRUNE || other == PRUNE || (this == ADD && other == ADD);
    }
  }

  /** The store has failed or refused a request, which says nothing about the file. */
  final class UnavailableException extends IOException {
    UnavailableException(String message) {
      super(message);
    }

    static UnavailableException inUse(Object store) {
      return new UnavailableException(store + " is in use by another backup command or a restore");
    }
  }

  @FunctionalInterface
  interface FileVisitor {
    void visit(String name, long bytes) throws IOException;
  }

  /** The path or URL of a file, for messages; that of the store for the empty name. */
  String describe(String name);

  /**
   * The content of a file, cut off after {@code maxBytes}.
   *
   * @throws NoSuchFileException if there is none
   */
  byte[] read(String name, int maxBytes) throws IOException;

  /**
   * A local file with the same content, valid until the store is closed.
   *
   * @throws NoSuchFileException if there is none
   */
  Path localCopy(String name) throws IOException;

  /** Creates or replaces a file. It is durable after the next {@link #commitFolder}. */
  void write(String name, byte[] content) throws IOException;

  void delete(String name) throws IOException;

  /** Visits the files below a folder, at any depth. The visitor may delete them. */
  void forEachFile(String folder, FileVisitor visitor) throws IOException;

  /** The simple names of the folders in a folder, in ascending order. */
  List<String> folders(String parent) throws IOException;

  /**
   * Begins a folder of one file, which is listed with {@link #PARTIAL} until it is committed. The
   * caller writes, forces and closes the channel.
   */
  FileChannel beginFolder(String folder, String file) throws IOException;

  /** Makes all earlier writes durable, and then gives the folder its name. */
  void commitFolder(String folder, String file) throws IOException;

  /** Deletes such a folder, committed or not, atomically and durably. */
  void deleteFolder(String folder) throws IOException;
}
