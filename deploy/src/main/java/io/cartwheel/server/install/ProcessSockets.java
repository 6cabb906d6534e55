package io.cartwheel.server.install;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The sockets of a process on Linux; see proc(5). */
final class ProcessSockets {
  private static final int STATE_COLUMN = 3;
  private static final int INODE_COLUMN = 9;
  private static final String LISTEN = "0A";

  private ProcessSockets() {}

  /**
   * Whether the process has a listening TCP socket. A connection would not tell whose that is.
   *
   * @throws IOException if the process has ended, or its descriptors are hidden from this one
   */
  static boolean listens(long pid) throws IOException {
    Path process = Path.of("/proc", Long.toString(pid));
    Set<String> listening = new HashSet<>();
    for (Path table : List.of(process.resolve("net/tcp"), process.resolve("net/tcp6"))) {
      if (Files.exists(table)) {
        Files.readAllLines(table).stream()
            .map(row -> row.strip().split("\\s+"))
            .filter(row -> row[STATE_COLUMN].equals(LISTEN))
            .forEach(row -> listening.add("socket:[" + row[INODE_COLUMN] + "]"));
      }
    }
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
      for (Path descriptor : descriptors) {
        if (listening.contains(targetOf(descriptor))) {
          return true;
        }
      }
      return false;
    } catch (DirectoryIteratorException e) {
      throw new IOException(e);
    }
  }

  private static String targetOf(Path descriptor) throws IOException {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (NoSuchFileException closed) {
      return "";
    }
  }
}
