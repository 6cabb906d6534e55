package io.cartwheel.server.process;

import static java.lang.foreign.MemorySegment.NULL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.cartwheel.server.Main;
import io.cartwheel.storage.DataDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Processes with a native destructor that never returns, like RocksDB's during a compaction. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class ProcessExitTest {
  @TempDir Path directory;

  private enum Scenario {
    FAILURE,
    NO_TEMPORARY_DIRECTORY,
    FULL_HEAP,
    BLOCKED_LOG,
    STUCK_LOOP
  }

  @Test
  void failure_isLogged_andEndsTheProcess() throws Exception {
    String log = runToFailure(Scenario.FAILURE);

    assertTrue(log.contains("stopping at once: the disk is gone"), log);
  }

  @Test
  void failure_endsTheProcess_alsoWithoutATemporaryDirectory() throws Exception {
    String log = runToFailure(Scenario.NO_TEMPORARY_DIRECTORY);

    assertTrue(log.contains("stopping at once"), log);
    // The folder for native libraries does not make the new data directory look foreign.
    DataDirectory.open(directory.resolve("data"), "any", 1).close();
  }

  @Test
  void fullHeap_endsTheProcess() throws Exception {
    assertTrue(runToFailure(Scenario.FULL_HEAP).contains("OutOfMemoryError"));
  }

  @Test
  @Tag("long")
  @Tag("faults")
  void failure_endsTheProcess_alsoIfTheLogBlocks() throws Exception {
    assertEquals(-1, runToFailure(Scenario.BLOCKED_LOG).indexOf("the disk is gone"));
  }

  @Test
  @Tag("long")
  @Tag("faults")
  void cleanStop_isGivenUp_ifAnEventLoopIsStuck() throws Exception {
    String log = runToFailure(Scenario.STUCK_LOOP);

    assertTrue(log.contains("the clean stop has made no progress"), log);
  }

  private String runToFailure(Scenario scenario) throws Exception {
    Path log = directory.resolve("log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:TieredStopAtLevel=1",
                scenario == Scenario.NO_TEMPORARY_DIRECTORY
                    ? "-Djava.io.tmpdir=" + log.resolve("below-a-file")
                    : "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                Victim.class.getName(),
                scenario.name(),
                directory.resolve("data").toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertTrue(process.waitFor(3, TimeUnit.MINUTES), Files.readString(log));
      assertEquals(
          scenario == Scenario.FULL_HEAP ? 3 : 1, process.exitValue(), Files.readString(log));
      return Files.readString(log);
    } finally {
      process.destroyForcibly();
    }
  }

  static final class Victim {
    private Victim() {}

    public static void main(String[] args) throws Exception {
      Scenario scenario = Scenario.valueOf(args[0]);
      if (scenario != Scenario.STUCK_LOOP) {
        UnpackDirectory.choose(Path.of(args[1]));
        ProcessExit.prepare();
      }
      Libc.call("__cxa_atexit", Libc.find("pause").orElseThrow(), NULL, NULL);
      if (scenario == Scenario.STUCK_LOOP) {
        stopWithStuckLoop(args[1]);
      } else if (scenario == Scenario.FULL_HEAP) {
        ProcessExit.skipNativeDestructors();
        System.out.println(new long[1 << 30].length);
      } else {
        if (scenario == Scenario.BLOCKED_LOG) {
          blockLogAt("stopping", () -> {});
        }
        ProcessExit.fail(new IOException("the disk is gone"));
      }
    }

    /** The loop that serves the client hangs when it logs the command. */
    private static void stopWithStuckLoop(String data) throws Exception {
      int port = freePort();
      Main.main(
          new String[] {
            "server",
            "-Dnode.data-dir=" + data,
            "-Dnode.loops=1",
            "-Dcluster.partitions=16",
            "-Dresp.port=" + port,
            "-Dresp.cluster-port=0",
            "-Dhttp.port=0",
            "-Dpeer.port=" + freePort()
          });
      Semaphore stuck = new Semaphore(0);
      blockLogAt("a client has sent SHUTDOWN", stuck::release);
      try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
        client.getOutputStream().write("SHUTDOWN\r\n".getBytes(UTF_8));
        stuck.acquire();
        System.exit(0);
      }
    }

    private static void blockLogAt(String prefix, Runnable onBlocked) {
      ((LoggerContext) LoggerFactory.getILoggerFactory())
          .addTurboFilter(
              new TurboFilter() {
                @Override
                public FilterReply decide(
                    Marker marker,
                    Logger logger,
                    Level level,
                    String format,
                    Object[] values,
                    Throwable cause) {
                  if (format != null && format.startsWith(prefix)) {
                    onBlocked.run();
                    new Semaphore(0).acquireUninterruptibly();
                  }
                  return FilterReply.NEUTRAL;
                }
              });
    }

    private static int freePort() throws IOException {
      try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      }
    }
  }
}
