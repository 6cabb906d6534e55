package io.cartwheel.server;

import com.sun.jna.Function;
import com.sun.jna.NativeLibrary;
import io.cartwheel.cluster.membership.stored.StartRefusedException;
import io.cartwheel.cluster.node.SalvageCheck;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.StorageException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a process whose storage engine may still be open, whatever its threads are doing.
 *
 * <p>{@link Runtime#halt} cannot: it freezes the JVM and then runs the destructors of native
 * libraries. RocksDB's destructor waits for the running compactions, and these wait for the frozen
 * JVM when they call a listener. So this class calls the system's {@code _exit}.
 */
final class ProcessExit {
  /** What the JVM exits with after SIGTERM. */
  static final int TERMINATED = 143;

  /** The log blocks while nobody reads standard output. */
  private static final long LOG_MILLIS = 5_000;

  private static final long BIND_MILLIS = 3_000;

  private static volatile @Nullable CompletableFuture<IntConsumer> nativeExit;

  private ProcessExit() {}

  /**
   * To be called before an engine is opened. Binds the native call ahead of its use, because that
   * needs a working disk, and in the background, so that the start does not wait.
   */
  static void prepare(Path dataDirectory) {
    UnpackDirectory.choose(dataDirectory);
    nativeExit =
        CompletableFuture.supplyAsync(
            ProcessExit::bind, task -> new Thread(task, "bind-exit").start());
  }

  private static IntConsumer bind() {
    // Otherwise JNA runs ldconfig, to find libraries that are not needed.
    System.getProperties().putIfAbsent("jna.platform.library.path", "");
    try {
      NativeLibrary process = NativeLibrary.getProcess();
      // A harmless call loads the classes that the last one needs.
      process.getFunction("abs").invokeVoid(new Object[] {0});
      Function exit = process.getFunction("_exit");
      return code -> exit.invokeVoid(new Object[] {code});
    } catch (Error | RuntimeException e) {
      log()
          .warn(
              "this process may hang instead of exiting after a failure: {}. Add -Djna.tmpdir=DIRECTORY to CARTWHEEL_JAVA_OPTS, with a writable directory that allows execution",
              e.toString());
      return Runtime.getRuntime()::halt;
    }
  }

  /**
   * Covers the JVM's own exit when its heap is full, which runs no Java code. Exit handlers run in
   * reverse order, so this one precedes the destructors of the engines that are open by now.
   */
  static void skipNativeDestructors() {
    Objects.requireNonNull(nativeExit).join();
    try {
      NativeLibrary process = NativeLibrary.getProcess();
      process.getFunction("on_exit").invokeInt(new Object[] {process.getFunction("_exit"), null});
    } catch (LinkageError onlyInGlibc) {
      log().debug("an exit for lack of heap will wait for running compactions", onlyInGlibc);
    }
  }

  /** As {@link System#exit}, but as {@link #halt} if the process may have opened an engine. */
  static void exit(int code) {
    if (nativeExit == null) {
      System.exit(code);
    } else {
      halt(code);
    }
  }

  /** Logs a failure after which going on could lose data, and ends the process. */
  static void fail(Throwable cause) {
    try {
      Thread logging = new Thread(() -> logFailure(cause), "exit");
      logging.start();
      // An earlier interrupt must not cost the log its last line.
      Thread.interrupted();
      logging.join(LOG_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      halt(UserError.OTHER);
    }
  }

  private static void logFailure(Throwable cause) {
    // A refusal is no defect, and a stack trace would bury its reason.
    log()
        .error(
            "stopping at once: {}",
            cause.getMessage(),
            cause instanceof StartRefusedException || cause instanceof UserError ? null : cause);
    if (cause instanceof StorageException) {
      log().error("if files are damaged, this node has discarded nothing. {}", SalvageCheck.STEPS);
    }
  }

  /** Ends the process without shutdown hooks and native destructors. */
  static void halt(int code) {
    CompletableFuture<IntConsumer> bound = nativeExit;
    try {
      if (bound != null) {
        bound.get(BIND_MILLIS, TimeUnit.MILLISECONDS).accept(code);
      }
    } catch (InterruptedException | ExecutionException | TimeoutException unbound) {
      // Only the JVM's own way is left.
    } finally {
      Runtime.getRuntime().halt(code);
    }
  }

  /** No constant, because a tool that only exits need not set up the log. */
  private static Logger log() {
    return LoggerFactory.getLogger(ProcessExit.class);
  }
}
