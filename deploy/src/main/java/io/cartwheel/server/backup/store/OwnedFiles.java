package io.cartwheel.server.backup.store;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * Creates the {@link PrivateFiles} of one directory of backups. Root gives them to the user who
 * owns the backups, who could otherwise neither add to a backup made with sudo, nor prune it.
 */
@NullMarked
final class OwnedFiles {
  private static final Integer ROOT = 0;
  private static final String UID = "unix:uid";
  private static final String GID = "unix:gid";

  private final Path directory;

  OwnedFiles(Path directory) {
    this.directory = directory;
  }

  void createDirectories(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      Path parent = folder.getParent();
      if (parent != null && parent.startsWith(directory)) {
        createDirectories(parent);
      }
      PrivateFiles.createDirectories(folder);
      handOver(folder);
    }
  }

  FileChannel open(Path file) throws IOException {
    return opened(file, PrivateFiles::open);
  }

  FileChannel overwrite(Path file) throws IOException {
    return opened(file, PrivateFiles::overwrite);
  }

  private interface Opener {
    FileChannel open(Path file) throws IOException;
  }

  private FileChannel opened(Path file, Opener opener) throws IOException {
    boolean isNew = Files.notExists(file, NOFOLLOW_LINKS);
    FileChannel channel = opener.open(file);
    try {
      if (isNew) {
        handOver(file);
      }
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private void handOver(Path created) throws IOException {
    if (!created.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return;
    }
    Path backups = directory.resolve(Store.BACKUPS);
    Path model = created.equals(backups) || Files.notExists(backups) ? directory : backups;
    try {
      Object owner = Files.getAttribute(model, UID);
      // A symbolic link must not get its owner a file elsewhere.
      if (!owner.equals(ROOT)
          && Files.getAttribute(created, UID, NOFOLLOW_LINKS).equals(ROOT)
          && created.toRealPath().startsWith(directory.toRealPath())) {
        Files.setAttribute(created, UID, owner, NOFOLLOW_LINKS);
        Files.setAttribute(created, GID, Files.getAttribute(model, GID), NOFOLLOW_LINKS);
      }
    } catch (FileSystemException unsupported) {
      // Some mounts and containers let root write, but not change an owner.
    }
  }
}
