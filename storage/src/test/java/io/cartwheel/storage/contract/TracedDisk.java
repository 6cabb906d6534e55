package io.cartwheel.storage.contract;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Replays the system calls of a process on a {@link PageCache}. */
@NullMarked
final class TracedDisk {
  private static final class Descriptor {
    final PageCache.Inode inode;
    final String flags;
    int offset;

    Descriptor(PageCache.Inode inode, String flags) {
      this.inode = inode;
      this.flags = flags;
    }

    PageCache.File file() {
      return (PageCache.File) inode;
    }
  }

  private final Path mount;
  private final PageCache.Directory root = new PageCache.Directory();
  private final Map<Integer, Descriptor> descriptors = new HashMap<>();

  /**
   * @param mount was empty when the process started
   */
  TracedDisk(Path mount) {
    this.mount = mount;
  }

  /** Creates at an absent path what a power loss at this moment may leave. */
  void writeImage(Path path, PageCache.Survival survival) throws IOException {
    root.writeImage(path, survival);
  }

  void apply(SystemCall call) {
    switch (call.name().replaceFirst("at2?$", "")) {
      case "open" -> open(path(call, 0), call.words().get(1), call.result());
      case "lseek" -> descriptor(call).offset = call.result();
      case "write" -> {
        Descriptor open = descriptor(call);
        open.offset =
            write(call, open.flags.contains("O_APPEND") ? open.file().length() : open.offset);
      }
      case "pwrite64" -> write(call, call.number(3));
      case "ftruncate" -> descriptor(call).file().truncate(call.number(1));
      case "fsync", "fdatasync" -> descriptor(call).inode.sync();
      case "mkdir" -> link(path(call, 0), new PageCache.Directory());
      case "link" -> link(path(call, 1), existing(path(call, 0)));
      case "unlink", "rmdir" -> unlink(path(call, 0));
      case "rename" -> rename(path(call, 0), path(call, 1));
      default -> throw new AssertionError("unknown system call " + call.name());
    }
  }

  private void open(Path path, String flags, int number) {
    if (find(path) == null) {
      link(path, new PageCache.File());
    }
    Descriptor open = new Descriptor(existing(path), flags);
    if (flags.contains("O_TRUNC")) {
      open.file().truncate(0);
    }
    descriptors.put(number, open);
  }

  /** Returns the offset after the written bytes. */
  private int write(SystemCall call, int offset) {
    Descriptor open = descriptor(call);
    open.file().write(offset, Arrays.copyOf(call.bytes(1), call.result()));
    if (open.flags.contains("SYNC")) {
      open.inode.sync();
    }
    return offset + call.result();
  }

  private void rename(Path from, Path to) {
    if (parent(from) == parent(to)) {
      parent(to).change(entries -> entries.put(name(to), entries.remove(name(from))));
    } else {
      link(to, existing(from));
      unlink(from);
    }
  }

  private void link(Path path, PageCache.Inode inode) {
    parent(path).change(entries -> entries.put(name(path), inode));
  }

  private void unlink(Path path) {
    parent(path).change(entries -> entries.remove(name(path)));
  }

  private PageCache.@Nullable Inode find(Path path) {
    return path.equals(mount) ? root : parent(path).get(name(path));
  }

  private PageCache.Inode existing(Path path) {
    return Objects.requireNonNull(find(path), path::toString);
  }

  private PageCache.Directory parent(Path path) {
    return (PageCache.Directory) existing(Objects.requireNonNull(path.getParent()));
  }

  private Descriptor descriptor(SystemCall call) {
    return Objects.requireNonNull(descriptors.get(call.number(0)), call::name);
  }

  private static Path path(SystemCall call, int index) {
    return Path.of(call.text(index)).normalize();
  }

  private static String name(Path path) {
    return String.valueOf(path.getFileName());
  }
}
