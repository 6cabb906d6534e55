package io.cartwheel.storage.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.cartwheel.storage.DurableFiles;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.RocksDB;

/**
 * A second copy of the manifest. Only the manifest tells which table file has a key's latest
 * version, so without it no row can be trusted. And RocksDB takes a manifest that has lost its end
 * for one that a crash has cut short: it opens with the older values, and deletes the newer files.
 *
 * <p>The mirror gets only bytes that are synced in the manifest. So a manifest with fewer valid
 * edits than its mirror is damaged, and no crash can cause that.
 */
final class ManifestMirror {
  private static final String CURRENT = "CURRENT";
  private static final String MANIFEST = "MANIFEST-\\d{1,18}";
  private static final String SUFFIX = ".mirror";
  private static final int BUFFER_BYTES = 32 << 10;

  private final Path data;

  /** The manifest that is being mirrored, and how much of it. */
  private @Nullable Path mirrored;

  private long mirroredBytes;

  ManifestMirror(Path data) {
    this.data = data;
  }

  /** Updates the mirror after RocksDB's own changes, before it deletes the replaced files. */
  AbstractEventListener newListener() {
    return new AbstractEventListener(
        AbstractEventListener.EnabledEventCallback.ON_FLUSH_COMPLETED,
        AbstractEventListener.EnabledEventCallback.ON_COMPACTION_COMPLETED) {
      @Override
      public void onFlushCompleted(RocksDB db, FlushJobInfo flush) {
        update();
      }

      @Override
      public void onCompactionCompleted(RocksDB db, CompactionJobInfo compaction) {
        update();
      }
    };
  }

  /** Appends the manifest's new bytes. Only for a database that has opened, or a checkpoint. */
  synchronized void update() {
    try {
      Path manifest = current();
      if (manifest == null) {
        return;
      }
      boolean isNew = !manifest.equals(mirrored);
      mirroredBytes = copy(manifest, mirrorOf(manifest), isNew ? 0 : mirroredBytes);
      if (isNew) {
        mirrored = manifest;
        DurableFiles.sync(data);
        for (Path mirror : mirrors()) {
          if (!mirror.equals(mirrorOf(manifest))) {
            Files.delete(mirror);
          }
        }
      }
    } catch (IOException e) {
      // A mirror that lags is still right, so a full disk must not fail a write here.
    }
  }

  /** The manifest or {@code CURRENT}, if the mirror proves it damaged; otherwise null. */
  @Nullable Path findDamage() throws IOException {
    Path manifest = mirroredManifest();
    if (manifest == null) {
      return null;
    }
    long mirrorBytes = Manifest.validBytes(mirrorOf(manifest));
    if (mirrorBytes == 0) {
      return null;
    } else if (!Files.exists(manifest)
        || Manifest.validBytes(manifest) < mirrorBytes
        || SectorReader.hasBadSector(manifest)) {
      return manifest;
    }
    return manifest.equals(current()) ? null : data.resolve(CURRENT);
  }

  /**
   * Removes an edit of which a power loss has left only some pages; RocksDB would take it for
   * damage. Such an edit lies beyond the mirror, and has a sector that was never written.
   */
  void dropTornEdit() throws IOException {
    Path manifest = mirroredManifest();
    if (manifest == null || Files.notExists(manifest)) {
      return;
    }
    long mirrorBytes = Files.size(mirrorOf(manifest));
    long validBytes = Manifest.validBytes(manifest);
    if (mirrorBytes > 0
        && validBytes >= mirrorBytes
        && Manifest.hasBlankSector(manifest, validBytes)) {
      Manifest.dropInvalidEnd(manifest);
    }
  }

  /** Writes the manifest and {@code CURRENT} into another directory, mended if they are damaged. */
  void copyManifestTo(Path target) throws IOException {
    Path damaged = findDamage() == null ? null : mirroredManifest();
    Path manifest = damaged == null ? current() : damaged;
    if (manifest == null) {
      throw new IOException(data.resolve(CURRENT) + " names no manifest");
    }
    Path copy = target.resolve(manifest.getFileName());
    if (damaged == null) {
      copy(manifest, copy, 0);
    } else {
      // Beyond the mirror's valid edits, the manifest may have further ones, and either file may
      // have a sector that is bad in the other.
      copyReadableSectors(mirrorOf(manifest), copy);
      if (Files.exists(manifest)) {
        copyReadableSectors(manifest, copy);
      }
      transfer(mirrorOf(manifest), copy, 0, Manifest.validBytes(mirrorOf(manifest)));
      Manifest.dropInvalidEnd(copy);
    }
    DurableFiles.sync(Files.writeString(target.resolve(CURRENT), manifest.getFileName() + "\n"));
  }

  /** Null without a mirror, or if a release that keeps none has begun another manifest since. */
  private @Nullable Path mirroredManifest() throws IOException {
    Path latest = current();
    if (latest == null) {
      latest =
          Stream.concat(filesNamed(MANIFEST).stream(), mirrors().stream().map(this::manifestOf))
              .max(Comparator.comparingLong(ManifestMirror::numberOf))
              .orElse(null);
    }
    return latest != null && Files.exists(mirrorOf(latest)) ? latest : null;
  }

  /** Null unless {@code CURRENT} names a manifest that exists. */
  private @Nullable Path current() throws IOException {
    Path file = data.resolve(CURRENT);
    String text =
        Files.exists(file) && !SectorReader.hasBadSector(file)
            ? Files.readString(file, ISO_8859_1)
            : "";
    boolean isValid = text.matches(MANIFEST + "\n") && Files.exists(data.resolve(text.strip()));
    return isValid ? data.resolve(text.strip()) : null;
  }

  private Path mirrorOf(Path manifest) {
    return data.resolve(String.valueOf(manifest.getFileName()).toLowerCase(Locale.ROOT) + SUFFIX);
  }

  private Path manifestOf(Path mirror) {
    String name = String.valueOf(mirror.getFileName());
    return data.resolve(name.replace(SUFFIX, "").toUpperCase(Locale.ROOT));
  }

  private static long numberOf(Path manifest) {
    return Long.parseLong(String.valueOf(manifest.getFileName()).replaceAll("\\D", ""));
  }

  private List<Path> mirrors() throws IOException {
    return filesNamed("manifest-\\d{1,18}\\" + SUFFIX);
  }

  private List<Path> filesNamed(String pattern) throws IOException {
    try (Stream<Path> files = Files.list(data)) {
      return files.filter(file -> String.valueOf(file.getFileName()).matches(pattern)).toList();
    }
  }

  /** Copies the bytes from an offset on, once they are synced. Returns the new offset. */
  private static long copy(Path from, Path to, long offset) throws IOException {
    long end = Files.size(from);
    if (end <= offset) {
      return offset;
    }
    DurableFiles.sync(from);
    transfer(from, to, offset, end);
    return end;
  }

  private static void copyReadableSectors(Path from, Path to) throws IOException {
    try (SectorReader source = new SectorReader(from);
        RandomAccessFile target = new RandomAccessFile(to.toFile(), "rw")) {
      for (long at = 0, end = Files.size(from); at < end; at += SectorReader.SECTOR_BYTES) {
        target.seek(at);
        target.write(source.read(at, 1));
      }
    }
  }

  private static void transfer(Path from, Path to, long offset, long end) throws IOException {
    try (FileChannel source = FileChannel.open(from, READ);
        FileChannel target = FileChannel.open(to, CREATE, WRITE)) {
      // Not transferTo, with which a file system may let both files share their blocks.
      ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
      for (long at = offset; at < end; ) {
        if (source.read(buffer.clear().limit((int) Math.min(BUFFER_BYTES, end - at)), at) < 0) {
          throw new EOFException(from.toString());
        }
        for (buffer.flip(); buffer.hasRemaining(); ) {
          at += target.write(buffer, at);
        }
      }
      target.force(false);
    }
  }
}
