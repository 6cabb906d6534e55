package io.cartwheel.conformance.bench.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Starts a server's process, waits until it is ready, and ends it. */
record Startup(Sandbox sandbox) {
  private static final long START_SECONDS = 120;
  private static final long POLL_MILLIS = 10;

  Process start(ProcessBuilder builder, Path printed) throws IOException {
    return sandbox.start(builder.redirectErrorStream(true).redirectOutput(printed.toFile()));
  }

  void end(Process process, Path directory) {
    sandbox.end(process);
    Sandbox.delete(directory.toFile());
  }

  /** What may take a while to become true. */
  interface Condition {
    boolean holds() throws IOException;
  }

  void await(Process process, Path printed, Condition isReady) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    while (!isReady.holds()) {
      if (!process.isAlive() || System.nanoTime() > deadline) {
        // Without the indented lines of a stack trace, its last line is the cause.
        String text = Files.readString(printed).replaceAll("\n\t.*", "").strip();
        end(process, printed.getParent());
        throw new IOException(
            "a server does not start: " + text.substring(text.lastIndexOf('\n') + 1));
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
    }
  }

  static boolean isListening(int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
