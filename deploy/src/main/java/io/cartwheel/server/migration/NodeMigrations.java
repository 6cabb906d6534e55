package io.cartwheel.server.migration;

import io.cartwheel.resp.command.Migrations;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The jobs of one node: at most one import, one verification and one snapshot at a time. */
public final class NodeMigrations implements Migrations {
  private static final Logger log = LoggerFactory.getLogger(NodeMigrations.class);
  private static final String SNAPSHOT = "snapshot.rdb";

  private final Supplier<ServerUrl> self;
  private final Path directory;
  private final BooleanSupplier hasDiskSpace;
  private final AtomicBoolean hasSnapshot = new AtomicBoolean();

  /** Writes and reads the snapshot. Its one thread exists only while it has work. */
  private final Executor snapshotThread =
      new ThreadPoolExecutor(
          0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), NodeMigrations::daemon);

  private @Nullable ImportJob latestImport;
  private @Nullable VerifyJob latestVerification;

  /**
   * @param self this node's client port, with its current password
   * @param directory for the jobs' files; it is created when one is written
   */
  public NodeMigrations(Supplier<ServerUrl> self, Path directory, BooleanSupplier hasDiskSpace) {
    this.self = self;
    this.directory = directory;
    this.hasDiskSpace = hasDiskSpace;
    deleteLeftovers();
  }

  private static Thread daemon(Runnable work) {
    Thread thread = new Thread(work, "snapshot");
    thread.setDaemon(true);
    return thread;
  }

  /** A process that was killed during a snapshot has left its file, which can be large. */
  private void deleteLeftovers() {
    try (Stream<Path> files = Files.exists(directory) ? Files.list(directory) : Stream.empty()) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().startsWith(SNAPSHOT)) {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      log.warn("cannot clean up {}: {}", directory, e.toString());
    }
  }

  @Override
  public synchronized void startImport(ImportRequest request) throws ReplyException {
    require(!isImporting(), "an import is running on this node; see RING IMPORT STATUS");
    require(!isVerifying(), "a verification is running on this node; see RING IMPORT STATUS");
    ServerUrl source;
    try {
      source = ServerUrl.parse(request.url());
    } catch (IllegalArgumentException e) {
      throw new ReplyException(Reply.err(String.valueOf(e.getMessage())));
    }
    source = request.password() == null ? source : source.withPassword(request.password());
    latestImport = new ImportJob(source, request, self, directory.resolve("problems.jsonl"));
    latestVerification = null;
    latestImport.task().start();
  }

  @Override
  public synchronized String importStatus() {
    Status status = latestImport == null ? Status.parse("state=none") : latestImport.status();
    if (latestVerification != null) {
      latestVerification.describe(status.addLine());
    }
    return status.toString();
  }

  @Override
  public synchronized void stopImport(boolean drains) throws ReplyException {
    require(isImporting() || isVerifying(), "no import is running on this node");
    if (drains) {
      Objects.requireNonNull(latestImport).drain();
    } else {
      cancelAll();
    }
  }

  /** Also for when the node stops. */
  public synchronized void cancelAll() {
    if (latestImport != null) {
      latestImport.task().cancel();
    }
    if (latestVerification != null) {
      latestVerification.task().cancel();
    }
  }

  @Override
  public synchronized void verifyImport() throws ReplyException {
    require(latestImport != null, "this node has run no import since it started");
    require(!isVerifying(), "a verification is running on this node; see RING IMPORT STATUS");
    latestVerification =
        new VerifyJob(
            Objects.requireNonNull(latestImport),
            self.get(),
            directory.resolve("differences.jsonl"));
    latestVerification.task().start();
  }

  private boolean isImporting() {
    return latestImport != null && latestImport.task().isRunning();
  }

  private boolean isVerifying() {
    return latestVerification != null && latestVerification.task().isRunning();
  }

  private static void require(boolean condition, String otherwise) throws ReplyException {
    if (!condition) {
      throw new ReplyException(Reply.err(otherwise));
    }
  }

  @Override
  public void takeSnapshot(Consumer<Snapshot> done, Consumer<Reply> failed) {
    if (hasSnapshot.compareAndSet(false, true)) {
      snapshotThread.execute(() -> writeSnapshot(done, failed));
    } else {
      failed.accept(Reply.err("this node is busy with another snapshot"));
    }
  }

  private void writeSnapshot(Consumer<Snapshot> done, Consumer<Reply> failed) {
    Snapshot snapshot;
    try {
      Path path = Files.createDirectories(directory).resolve(SNAPSHOT);
      snapshot =
          SnapshotFile.write(
              self.get(), path, hasDiskSpace, snapshotThread, () -> hasSnapshot.set(false));
    } catch (IOException | RuntimeException e) { // The edge of the thread: a client is waiting.
      String why = e instanceof IOException failure ? FailureText.of(failure) : e.toString();
      log.warn("a snapshot for SYNC has failed: {}", why);
      hasSnapshot.set(false);
      failed.accept(Reply.err(why));
      return;
    }
    done.accept(snapshot);
  }
}
