package io.cartwheel.server.install;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.cartwheel.server.support.TextFile;
import io.cartwheel.storage.DataDirectory;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A directory of files that only the services' user can read. */
public record ConfigDirectory(Path path, UserPrincipal user, GroupPrincipal group) {
  Optional<String> read(String name) throws IOException {
    Path file = path.resolve(name);
    return Files.exists(file) ? Optional.of(TextFile.read(file)) : Optional.empty();
  }

  /** Replaces a file atomically, because a running node may read it at any time. */
  void write(String name, String text) throws IOException {
    Path next = path.resolve("." + name + ".new");
    Files.deleteIfExists(next);
    // The directory belongs to the services' user, so root must follow no link in it.
    try (FileChannel out =
        FileChannel.open(
            next,
            Set.of(CREATE_NEW, WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
      Channels.newOutputStream(out).write(text.getBytes(UTF_8));
      handOver(next);
      out.force(true);
      Files.move(next, path.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    } finally {
      // After a failure it may hold a part of a key, which not even a purge would delete.
      Files.deleteIfExists(next);
    }
    DataDirectory.syncDirectory(path);
  }

  void delete(String name) throws IOException {
    Files.deleteIfExists(path.resolve(name));
  }

  /** Makes a directory that looks as this one would after some changes. */
  ConfigDirectory stage(Path empty, Map<String, String> changes) throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      for (Path file : files.toList()) {
        Files.createSymbolicLink(empty.resolve(file.getFileName()), file);
      }
    }
    ConfigDirectory staged = new ConfigDirectory(empty, user, group);
    for (Map.Entry<String, String> change : changes.entrySet()) {
      staged.write(change.getKey(), change.getValue());
    }
    handOver(empty);
    return staged;
  }

  /** Deletes a directory that {@link #stage} has filled. */
  static void unstage(Path staged) throws IOException {
    try (Stream<Path> files = Files.list(staged)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(staged);
  }

  private void handOver(Path file) throws IOException {
    PosixFileAttributeView view =
        Files.getFileAttributeView(file, PosixFileAttributeView.class, NOFOLLOW_LINKS);
    view.setGroup(group);
    view.setOwner(user);
  }
}
