package io.cartwheel.server;

import io.cartwheel.cluster.membership.OldCopyException;
import io.cartwheel.cluster.time.ClockAheadException;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.StorageException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node running in this process. It starts the node again after the failures that a start
 * can mend: damaged files, which it salvages first; an old copy of the data directory; and a time
 * that has run far ahead. Any other failure ends the process.
 */
final class Supervisor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Supervisor.class);

  /** A failed node that takes longer to end is left to the service manager. */
  private static final int ABORT_SECONDS = 60;

  private final Supplier<Settings> settings;
  private final String file;
  private final Supplier<String> secretAtNextStart;
  private volatile @Nullable Server server;
  private volatile boolean closed;

  /**
   * @param settings read anew for each restart, as a new process would
   */
  Supervisor(Supplier<Settings> settings, String file, Supplier<String> secretAtNextStart) {
    this.settings = settings;
    this.file = file;
    this.secretAtNextStart = secretAtNextStart;
  }

  /**
   * Starts the node, after a salvage if its opening finds damage.
   *
   * @throws UserError as {@link Server#launch}, or if the damage needs an operator
   */
  synchronized void start(Settings present) {
    while (server == null && !closed) {
      AtomicBoolean hasFailed = new AtomicBoolean();
      try {
        server =
            Server.launch(
                present,
                file,
                secretAtNextStart,
                cause -> {
                  // What follows the first failure are its effects.
                  if (!hasFailed.getAndSet(true)) {
                    onFailed(new NodeSalvage(present), cause);
                  }
                });
      } catch (StorageException failure) {
        if (hasFailed.getAndSet(true)) {
          return;
        }
        new NodeSalvage(present).mend(failure);
      }
    }
  }

  private static boolean needsOnlyRestart(Throwable cause) {
    return cause instanceof OldCopyException || cause instanceof ClockAheadException;
  }

  private void onFailed(NodeSalvage salvage, Throwable cause) {
    if (closed || !(needsOnlyRestart(cause) || salvage.isDamage(cause))) {
      Server.halt(cause);
    } else {
      Thread thread = new Thread(() -> restart(salvage, cause), "restart");
      // It is the only thread that keeps the process alive meanwhile.
      thread.setDaemon(false);
      thread.start();
    }
  }

  private synchronized void restart(NodeSalvage salvage, Throwable cause) {
    try {
      log.error("restarting the node: {}", cause.getMessage());
      abort(cause);
      if (!needsOnlyRestart(cause)) {
        salvage.mend(cause);
      }
      start(settings.get());
    } catch (RuntimeException | Error e) { // The edge of the thread.
      Server.halt(e);
    }
  }

  private void abort(Throwable cause) {
    Server failed = server;
    server = null;
    if (failed != null) {
      CompletableFuture<Void> ended = new CompletableFuture<>();
      CompletableFuture.delayedExecutor(ABORT_SECONDS, TimeUnit.SECONDS)
          .execute(
              () -> {
                if (!ended.isDone()) {
                  Server.halt(cause);
                }
              });
      failed.abort();
      ended.complete(null);
    }
  }

  /** Stops the node cleanly. Does not wait for a salvage, which the next start repeats. */
  @Override
  public void close() {
    closed = true;
    Server running = server;
    if (running != null) {
      running.close();
    }
  }
}
