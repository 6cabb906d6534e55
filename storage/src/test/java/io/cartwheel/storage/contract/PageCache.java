package io.cartwheel.storage.contract;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A model of files and directories that knows what a power loss may leave of them. Each page of a
 * file, and its length, independently has any value that it has had since the file's last sync. A
 * directory has any state that it has had since its own last sync.
 */
@NullMarked
final class PageCache {
  private static final int PAGE_BYTES = 4096;

  private PageCache() {}

  /** A file or a directory. */
  interface Inode {
    void sync();

    /** Creates what is left of it at an absent path. */
    void writeImage(Path path, Survival survival) throws IOException;
  }

  /** Decides what reaches the disk: an unsynced value is the latest with this probability. */
  record Survival(RandomGenerator random, double probability) {}

  /** The synced value of something, and its later ones. */
  private static final class History<T> {
    private final List<T> values = new ArrayList<>();

    History(T synced) {
      values.add(synced);
    }

    T latest() {
      return values.get(values.size() - 1);
    }

    void set(T value) {
      values.add(value);
    }

    void sync() {
      values.subList(0, values.size() - 1).clear();
    }

    T survivor(Survival survival) {
      return values.size() == 1 || survival.random.nextDouble() < survival.probability
          ? latest()
          : values.get(survival.random.nextInt(values.size() - 1));
    }
  }

  static final class File implements Inode {
    private final Map<Integer, History<byte[]>> pages = new TreeMap<>();
    private final History<Integer> length = new History<>(0);

    int length() {
      return length.latest();
    }

    void write(int offset, byte[] bytes) {
      for (int done = 0; done < bytes.length; ) {
        int at = (offset + done) % PAGE_BYTES;
        int count = Math.min(PAGE_BYTES - at, bytes.length - done);
        History<byte[]> page =
            pages.computeIfAbsent(
                (offset + done) / PAGE_BYTES, number -> new History<>(new byte[PAGE_BYTES]));
        byte[] changed = page.latest().clone();
        System.arraycopy(bytes, done, changed, at, count);
        page.set(changed);
        done += count;
        if (offset + done > length()) {
          length.set(offset + done);
        }
      }
    }

    void truncate(int bytes) {
      write(bytes, new byte[Math.max(0, length() - bytes)]);
      length.set(bytes);
    }

    @Override
    public void sync() {
      pages.values().forEach(History::sync);
      length.sync();
    }

    @Override
    public void writeImage(Path path, Survival survival) throws IOException {
      byte[] bytes = new byte[length.survivor(survival)];
      pages.forEach((number, page) -> {
        int offset = number * PAGE_BYTES;
        if (offset < bytes.length) {
          System.arraycopy(
              page.survivor(survival),
              0,
              bytes,
              offset,
              Math.min(PAGE_BYTES, bytes.length - offset));
        }
      });
      Files.write(path, bytes);
    }
  }

  static final class Directory implements Inode {
    private final History<Map<String, Inode>> entries = new History<>(Map.of());

    @Nullable Inode get(String name) {
      return entries.latest().get(name);
    }

    /** Changes the entries in one atomic step. */
    void change(Consumer<Map<String, Inode>> edit) {
      Map<String, Inode> changed = new TreeMap<>(entries.latest());
      edit.accept(changed);
      entries.set(changed);
    }

    @Override
    public void sync() {
      entries.sync();
    }

    @Override
    public void writeImage(Path path, Survival survival) throws IOException {
      Files.createDirectory(path);
      for (Map.Entry<String, Inode> entry : entries.survivor(survival).entrySet()) {
        entry.getValue().writeImage(path.resolve(entry.getKey()), survival);
      }
    }
  }
}
