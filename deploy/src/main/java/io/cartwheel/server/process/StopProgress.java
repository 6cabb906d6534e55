package io.cartwheel.server.process;

import io.cartwheel.cluster.node.NettyNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Measures how a node's clean stop advances. */
final class StopProgress {
  private static final Path PROCESS_IO = Path.of("/proc/self/io");

  /** Far more than the log and this measurement move while the watchdog waits. */
  private static final long STEP_BYTES = 1 << 20;

  private StopProgress() {}

  /**
   * A number that changes while the stop advances. An engine may finish a compaction or a
   * checkpoint before it closes, and reports neither. So the process's I/O counts too, but only
   * once the event loops have ended: their traffic would hide a stuck stop.
   */
  static long of(NettyNode node) {
    return node.closeProgress() + (node.isClosingStorage() ? transferredBytes() / STEP_BYTES : 0);
  }

  private static long transferredBytes() {
    try {
      return Files.readAllLines(PROCESS_IO).stream()
          .filter(line -> line.matches("[rw]char: \\d+"))
          .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
          .sum();
    } catch (IOException notLinux) {
      return 0;
    }
  }
}
