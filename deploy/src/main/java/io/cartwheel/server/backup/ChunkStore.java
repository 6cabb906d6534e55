package io.cartwheel.server.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Compressed files that are named after their checksums, so that backups share what they have in
 * common. For one thread.
 */
final class ChunkStore {
  private static final String TEMPORARY = "writing";
  private static final String DIGITS = "0123456789abcdef";

  private final Path directory;
  private long addedBytes;

  ChunkStore(Path directory) {
    this.directory = directory;
  }

  Path pathOf(Chunk chunk) {
    return directory.resolve(chunk.sha256().substring(0, 1)).resolve(chunk.sha256());
  }

  /** How much {@link #put} has had to write. */
  long addedBytes() {
    return addedBytes;
  }

  /** Stores the content unless an intact copy is there; so it also repairs earlier backups. */
  Chunk put(byte[] content, int length) throws IOException {
    byte[] file = compress(content, length);
    Chunk chunk = Chunk.of(file);
    Path path = pathOf(chunk);
    if (isPresent(chunk) && Arrays.equals(Files.readAllBytes(path), file)) {
      return chunk;
    }
    PrivateFiles.createDirectories(Objects.requireNonNull(path.getParent()));
    Path temporary = directory.resolve(TEMPORARY);
    try (FileChannel out = PrivateFiles.open(temporary)) {
      Channels.newOutputStream(out.truncate(0)).write(file);
      out.force(true);
    }
    Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
    addedBytes += file.length;
    return chunk;
  }

  private static byte[] compress(byte[] content, int length) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    try (DeflaterOutputStream out = new DeflaterOutputStream(file, deflater, 1 << 16)) {
      out.write(content, 0, length);
    } finally {
      deflater.end();
    }
    return file.toByteArray();
  }

  /** Makes all that {@link #put} has returned durable. */
  void sync() throws IOException {
    for (Path folder : folders()) {
      PrivateFiles.syncDirectory(folder);
    }
    PrivateFiles.syncDirectory(directory);
  }

  private List<Path> folders() {
    return DIGITS
        .chars()
        .mapToObj(digit -> directory.resolve(Character.toString(digit)))
        .filter(Files::isDirectory)
        .toList();
  }

  /** Whether there is a file of the right name and size. */
  boolean isPresent(Chunk chunk) throws IOException {
    Path path = pathOf(chunk);
    return Files.isRegularFile(path) && Files.size(path) == chunk.bytes();
  }

  /** The file, after a check of its checksum. */
  byte[] check(Chunk chunk) throws IOException {
    Path path = pathOf(chunk);
    if (Files.notExists(path)) {
      throw new IOException(path + " is missing");
    }
    byte[] file = isPresent(chunk) ? Files.readAllBytes(path) : new byte[0];
    if (!Chunk.of(file).equals(chunk)) {
      throw new IOException(path + " is damaged: its checksum is wrong");
    }
    return file;
  }

  byte[] get(Chunk chunk) throws IOException {
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(check(chunk)))) {
      return in.readAllBytes();
    }
  }

  /** Deletes all chunks but those with these checksums; returns their bytes. */
  long retain(Set<String> checksums) throws IOException {
    Files.deleteIfExists(directory.resolve(TEMPORARY));
    long freed = 0;
    for (Path folder : folders()) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
        for (Path file : files) {
          String name = file.getFileName().toString();
          if (name.matches("[0-9a-f]{64}") && !checksums.contains(name)) {
            freed += Files.size(file);
            Files.delete(file);
          }
        }
      }
    }
    return freed;
  }
}
