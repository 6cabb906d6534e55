package io.cartwheel.server.backup.store;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.cartwheel.storage.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A store in object storage. Each file is one upload, which S3 makes atomic and durable, so nothing
 * is renamed: an empty object stands for a folder that is not committed.
 */
public final class S3Store implements Store {
  private final Bucket bucket;
  private final Lease lease;
  private final Path scratch;
  private final Map<String, Path> copies = new HashMap<>();
  private final ScheduledExecutorService renewer = Executors.newSingleThreadScheduledExecutor();

  private S3Store(Bucket bucket, Lease lease, Path scratch) {
    this.bucket = bucket;
    this.lease = lease;
    this.scratch = scratch;
  }

  /**
   * Reading needs no right to write.
   *
   * @param notes told of waits and retries, on any thread
   */
  public static Store open(S3Location location, Use use, Consumer<String> notes)
      throws IOException {
    return open(location, use, notes, Lease.DURATION);
  }

  static Store open(S3Location location, Use use, Consumer<String> notes, Duration leaseDuration)
      throws IOException {
    Bucket bucket = Bucket.connect(location, notes);
    S3Store store =
        new S3Store(
            bucket,
            new Lease(bucket, use, leaseDuration),
            Files.createTempDirectory("cartwheel-s3"));
    try {
      // Before any write, for which some servers would create a mistyped bucket.
      if (store.folders(BACKUPS).isEmpty() && use != Use.ADD) {
        throw new IOException(location + " has no backups");
      }
      store.lock(use, notes);
      return store;
    } catch (IOException e) {
      store.close();
      throw e;
    }
  }

  private void lock(Use use, Consumer<String> notes) throws IOException {
    try {
      lease.acquire(notes);
    } catch (AccessDeniedException e) {
      if (use != Use.READ) {
        throw e;
      }
      notes.accept("these credentials cannot write a lock, so do not prune meanwhile");
      return;
    }
    long millis = lease.renewalPeriod().toMillis();
    renewer.scheduleWithFixedDelay(this::renew, millis, millis, TimeUnit.MILLISECONDS);
  }

  private void renew() {
    try {
      lease.renew();
    } catch (IOException reportedLater) {
      // Commits and deletes check the lease themselves.
    }
  }

  @Override
  public String describe(String name) {
    return bucket.describe(name);
  }

  @Override
  public byte[] read(String name, int maxBytes) throws IOException {
    return bucket.get(
        name,
        (object, in) -> {
          byte[] content = new byte[(int) Math.min(maxBytes, object.contentLength())];
          requireWhole(in.readNBytes(content, 0, content.length), content.length);
          return content;
        });
  }

  @Override
  public Path localCopy(String name) throws IOException {
    Path copy = copies.get(name);
    if (copy == null) {
      Path file = scratch.resolve("copy-" + copies.size());
      copy =
          bucket.get(
              name,
              (object, in) -> {
                requireWhole(Files.copy(in, file, REPLACE_EXISTING), object.contentLength());
                return file;
              });
      copies.put(name, copy);
    }
    return copy;
  }

  /** The JDK's HTTP client takes a broken connection for the end of the body. */
  private static void requireWhole(long received, long expected) throws IOException {
    if (received != expected) {
      throw new IOException("the download broke off");
    }
  }

  @Override
  public void write(String name, byte[] content) throws IOException {
    bucket.put(name, content);
  }

  @Override
  public void delete(String name) throws IOException {
    bucket.delete(name, lease::requireFresh);
  }

  @Override
  public void forEachFile(String folder, FileVisitor visitor) throws IOException {
    bucket.list(folder, entry -> visitor.visit(entry.name(), entry.bytes()));
  }

  /** Not by a delimiter, with which some servers also list folders whose objects are deleted. */
  @Override
  public List<String> folders(String parent) throws IOException {
    SortedSet<String> names = new TreeSet<>();
    forEachFile(
        parent, (name, bytes) -> names.add(name.substring(parent.length() + 1).split("/", 2)[0]));
    return List.copyOf(names);
  }

  @Override
  public FileChannel beginFolder(String folder, String file) throws IOException {
    write(folder + PARTIAL + "/" + file, new byte[0]);
    return PrivateFiles.overwrite(scratch.resolve(file));
  }

  /** Without the lease, a prune may have deleted the earlier writes, also during the upload. */
  @Override
  public void commitFolder(String folder, String file) throws IOException {
    bucket.put(folder + "/" + file, scratch.resolve(file), lease::renew);
    try {
      lease.requireFresh();
    } catch (IOException e) {
      bucket.delete(folder + "/" + file, Bucket.Guard.NONE);
      throw e;
    }
    deleteFolder(folder + PARTIAL);
  }

  @Override
  public void deleteFolder(String folder) throws IOException {
    forEachFile(folder, (name, bytes) -> delete(name));
  }

  @Override
  public void close() throws IOException {
    renewer.shutdown();
    lease.release();
    bucket.close();
    DurableFiles.deleteTree(scratch);
  }
}
