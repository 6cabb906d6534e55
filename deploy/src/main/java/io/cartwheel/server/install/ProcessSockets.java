package io.cartwheel.server.install;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/** The sockets of a process on Linux; see proc(5). */
final class ProcessSockets {
  private static final int ADDRESS_COLUMN = 1;
  private static final int STATE_COLUMN = 3;
  private static final int USER_COLUMN = 7;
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
    listeners(pid).forEach(row -> listening.add("socket:[" + row[INODE_COLUMN] + "]"));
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

  /** The users whose sockets could take a connection to an address, in the process's network. */
  static Set<Long> ownersOfListeners(long pid, InetSocketAddress target) throws IOException {
    Set<Long> owners = new HashSet<>();
    for (String[] row : listeners(pid)) {
      String[] hostAndPort = row[ADDRESS_COLUMN].split(":", 2);
      InetAddress host = addressOf(hostAndPort[0]);
      if (Integer.parseInt(hostAndPort[1], 16) == target.getPort()
          && (host.isAnyLocalAddress() || host.equals(target.getAddress()))) {
        owners.add(Long.parseLong(row[USER_COLUMN]));
      }
    }
    return owners;
  }

  static long userOf(long pid) throws IOException {
    return Files.readAllLines(Path.of("/proc", Long.toString(pid), "status")).stream()
        .filter(line -> line.startsWith("Uid:"))
        .map(line -> Long.parseLong(line.split("\\s+", -1)[1]))
        .findFirst()
        .orElseThrow(() -> new IOException("process " + pid + " has no user"));
  }

  private static List<String[]> listeners(long pid) throws IOException {
    List<String[]> rows = new ArrayList<>();
    for (String name : List.of("net/tcp", "net/tcp6")) {
      Path table = Path.of("/proc", Long.toString(pid), name);
      if (Files.exists(table)) {
        Files.readAllLines(table).stream()
            .map(row -> row.strip().split("\\s+"))
            .filter(row -> row[STATE_COLUMN].equals(LISTEN))
            .forEach(rows::add);
      }
    }
    return rows;
  }

  /** The kernel prints an address as 32-bit words in the machine's byte order. */
  private static InetAddress addressOf(String hex) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
    for (int at = 0; at < hex.length(); at += 8) {
      bytes.putInt(HexFormat.fromHexDigits(hex, at, at + 8));
    }
    return InetAddress.getByAddress(bytes.array());
  }

  private static String targetOf(Path descriptor) throws IOException {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (NoSuchFileException closed) {
      return "";
    }
  }
}
