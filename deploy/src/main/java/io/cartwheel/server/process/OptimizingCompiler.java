package io.cartwheel.server.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JVM's thread that makes often used code fast. While a node is cold it would take half of the
 * processor, from the very requests that wait for its code; at a lower priority it takes what they
 * leave, and a small share where they leave nothing.
 *
 * <p>The JVM has a flag for the priority of its compilers, but only for all together: the quick
 * compiler, without which code is interpreted, must not wait.
 */
final class OptimizingCompiler {
  private static final Logger log = LoggerFactory.getLogger(OptimizingCompiler.class);

  private static final Path THREADS = Path.of("/proc/self/task");

  /** As Linux cuts the thread's name. */
  private static final String NAME = "C2 CompilerThre";

  /** Of Unix: a tenth of the share that threads with 0 have, which all others are. */
  private static final int NICENESS = 10;

  /** For setpriority(2). On Linux it names a single thread. */
  private static final int PRIO_PROCESS = 0;

  private OptimizingCompiler() {}

  /** Lowers its priority on Linux; elsewhere, and where that fails, it stays as it is. */
  static void yieldToRequests() {
    try (Stream<Path> threads = Files.isDirectory(THREADS) ? Files.list(THREADS) : Stream.empty()) {
      for (Path thread : threads.toList()) {
        if (isCompiler(thread)) {
          int id = Integer.parseInt(thread.getFileName().toString());
          Libc.call("setpriority", PRIO_PROCESS, id, NICENESS);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      log.debug("the compiler keeps its priority: {}", e.toString());
    }
  }

  private static boolean isCompiler(Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).startsWith(NAME);
    } catch (IOException threadHasEnded) {
      return false;
    }
  }
}
