package io.cartwheel.server.process;

import io.cartwheel.cluster.membership.gossip.FormerSeat;
import io.cartwheel.cluster.membership.lease.ClusterReplacedException;
import io.cartwheel.cluster.membership.stored.OldCopyException;
import io.cartwheel.cluster.time.ClockAheadException;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.RolledBackException;
import io.cartwheel.storage.StorageException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node running in this process. It starts the node again after the failures that a start
 * can mend: damaged files, which it salvages first; an old copy of the data directory or of its
 * database; a time that has run far ahead; and the replacement of a gateway's cluster. Any other
 * failure ends the process. A member that leaves the ring is followed by a gateway, or by an empty
 * member if it is to join again.
 */
public final class Supervisor {
  private static final Logger log = LoggerFactory.getLogger(Supervisor.class);

  /** A failed node that takes longer to end is left to the service manager. */
  private static final int ABORT_SECONDS = 60;

  /** How long a clean stop may make no progress, beyond its wait for the requests under way. */
  private static final int STALL_SECONDS = 30;

  /** The exit code after a clean stop, if the JVM's own is not wanted. The image sets it. */
  private static final @Nullable Integer STOP_CODE = Integer.getInteger("cartwheel-stop-code");

  private final Supplier<Settings> settings;
  private final String file;
  private final Supplier<Map<String, String>> atNextStart;
  private final SettingsWatch watch;
  private volatile @Nullable Server server;

  /** Null unless the node is the gateway of a member that has left. */
  private @Nullable FormerSeat former;

  private volatile boolean closed;
  private volatile long stallLimitSeconds;

  /**
   * @param settings read anew for each restart, as a new process would
   */
  public Supervisor(
      Supplier<Settings> settings,
      String file,
      Supplier<Map<String, String>> atNextStart,
      SettingsWatch watch) {
    this.watch = watch;
    this.settings = settings;
    this.file = file;
    this.atNextStart = atNextStart;
  }

  /**
   * Starts the node, after a salvage if its opening finds damage.
   *
   * @throws UserError as {@link Server#launch}, or if the damage needs an operator
   */
  public synchronized void start(Settings present) {
    start(Succession.first(present));
  }

  private void start(Succession next) {
    Settings present = next.settings();
    stallLimitSeconds =
        STALL_SECONDS + TimeUnit.MILLISECONDS.toSeconds(present.number("request-timeout"));
    while (server == null && !closed) {
      AtomicBoolean hasFailed = new AtomicBoolean();
      try {
        server =
            Server.launch(
                next,
                new Server.Host(
                    file,
                    atNextStart,
                    watch::isUnusable,
                    cause -> {
                      // What follows the first failure are its effects.
                      if (!hasFailed.getAndSet(true)) {
                        onFailed(present, cause);
                      }
                    },
                    () -> startRestart(() -> restartAfterLeave(hasFailed))));
      } catch (StorageException failure) {
        if (hasFailed.getAndSet(true)) {
          return;
        }
        new NodeSalvage(present).mend(failure);
      }
    }
  }

  private static void startRestart(Runnable restart) {
    // It is the only thread that keeps the process alive meanwhile.
    Thread.ofPlatform().name("restart").daemon(false).start(restart);
  }

  private synchronized void restartAfterLeave(AtomicBoolean hasFailed) {
    Server leaving = server;
    if (leaving == null || closed || hasFailed.get()) {
      return;
    }
    try {
      log.info("leaving the ring: draining the clients, and restarting");
      Succession next;
      try (StopWatchdog watchdog = watchdogOf(leaving)) {
        watchdog.start();
        next = leaving.closeToLeave();
      }
      if (next == null) {
        return;
      }
      server = null;
      former = next.seat();
      start(next);
      for (InheritedSocket port : next.ports()) {
        port.close();
      }
    } catch (IOException | RuntimeException | Error e) {
      // The edge of the thread.
      ProcessExit.fail(e);
    }
  }

  private static boolean needsOnlyRestart(Throwable cause) {
    return cause instanceof OldCopyException
        || cause instanceof ClockAheadException
        || cause instanceof ClusterReplacedException
        || Stream.iterate(cause, Objects::nonNull, Throwable::getCause)
            .anyMatch(RolledBackException.class::isInstance);
  }

  private void onFailed(Settings present, Throwable cause) {
    try {
      // The deadline comes first: each later step can wait for the disk, the log or a stuck thread.
      CompletableFuture<Void> aborted = new CompletableFuture<>();
      aborted
          .orTimeout(ABORT_SECONDS, TimeUnit.SECONDS)
          .exceptionally(late -> {
            ProcessExit.fail(cause);
            return null;
          });
      NodeSalvage salvage = new NodeSalvage(present);
      if (!closed && (needsOnlyRestart(cause) || salvage.isDamage(cause))) {
        startRestart(() -> restart(salvage, cause, aborted));
        return;
      }
    } catch (RuntimeException | Error e) { // No later failure would end the process.
      cause.addSuppressed(e);
    }
    ProcessExit.fail(cause);
  }

  private synchronized void restart(
      NodeSalvage salvage, Throwable cause, CompletableFuture<Void> aborted) {
    try {
      log.error("restarting the node: {}", cause.getMessage());
      Server failed = server;
      server = null;
      if (failed != null) {
        failed.abort();
      }
      aborted.complete(null);
      if (!needsOnlyRestart(cause)) {
        salvage.mend(cause);
      }
      // A seat in a cluster that has been replaced means nothing.
      former = cause instanceof ClusterReplacedException ? null : former;
      start(new Succession(settings.get(), Map.of(), former, List.of()));
    } catch (RuntimeException | Error e) { // The edge of the thread.
      ProcessExit.fail(e);
    }
  }

  /**
   * The shutdown hook. Stops the node cleanly, for as long as that makes progress. Does not wait
   * for a start or a salvage, which the next process repeats.
   */
  public void onShutdown() {
    closed = true;
    Server running = server;
    if (running == null) {
      ProcessExit.halt(Objects.requireNonNullElse(STOP_CODE, ProcessExit.TERMINATED));
      return;
    }
    try {
      watchdogOf(running).start();
      running.close();
      if (STOP_CODE != null) {
        ProcessExit.halt(STOP_CODE);
      }
    } catch (RuntimeException | Error e) { // The edge of the thread.
      ProcessExit.fail(e);
    }
  }

  private StopWatchdog watchdogOf(Server stopping) {
    return new StopWatchdog(stopping::stopProgress, stallLimitSeconds, this::onStopStalled);
  }

  private void onStopStalled() {
    ProcessExit.fail(
        new UserError(
            UserError.OTHER,
            "the clean stop has made no progress for " + stallLimitSeconds + " s"));
  }
}
