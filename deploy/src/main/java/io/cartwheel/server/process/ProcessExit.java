package io.cartwheel.server.process;

import io.cartwheel.cluster.membership.stored.StartRefusedException;
import io.cartwheel.cluster.node.member.SalvageCheck;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.StorageException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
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
public final class ProcessExit {
  /** What the JVM exits with after SIGTERM. */
  public static final int TERMINATED = 143;

  /** The log blocks while nobody reads standard output. */
  private static final long LOG_MILLIS = 5_000;

  private static volatile @Nullable IntConsumer nativeExit;

  private ProcessExit() {}

  /** To be called before an engine is opened: after a failure, the disk may not load classes. */
  public static void prepare() {
    // A harmless call loads the classes that the last one needs.
    Libc.bind("abs").accept(0);
    nativeExit = Libc.bind("_exit");
  }

  /**
   * Covers the JVM's own exit when its heap is full, which runs no Java code. Exit handlers run in
   * reverse order, so this one precedes the destructors of the engines that are open by now.
   */
  public static void skipNativeDestructors() {
    if (Libc.find("on_exit").isEmpty()) {
      log().debug("without glibc, an exit for lack of heap will wait for running compactions");
      return;
    }
    try {
      Libc.call("on_exit", Libc.find("_exit").orElseThrow(), MemorySegment.NULL);
    } catch (IOException e) {
      log().warn("an exit for lack of heap will wait for running compactions", e);
    }
  }

  /** As {@link System#exit}, but as {@link #halt} if the process may have opened an engine. */
  public static void exit(int code) {
    if (nativeExit == null) {
      System.exit(code);
    } else {
      halt(code);
    }
  }

  /** Logs a failure after which going on could lose data, and ends the process. */
  public static void fail(Throwable cause) {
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
  public static void halt(int code) {
    IntConsumer bound = nativeExit;
    try {
      if (bound != null) {
        bound.accept(code);
      }
    } finally {
      Runtime.getRuntime().halt(code);
    }
  }

  /** No constant, because a tool that only exits need not set up the log. */
  private static Logger log() {
    return LoggerFactory.getLogger(ProcessExit.class);
  }
}
