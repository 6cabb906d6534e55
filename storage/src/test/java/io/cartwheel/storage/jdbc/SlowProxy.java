package io.cartwheel.storage.jdbc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Forwards connections to a port of this machine, each after a delay. */
final class SlowProxy implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();

  SlowProxy(int targetPort, long delayMillis) throws IOException {
    threads.execute(() -> {
      try {
        while (true) {
          Socket client = listener.accept();
          CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS, threads)
              .execute(() -> forward(client, targetPort));
        }
      } catch (IOException closed) {
        // The test is over.
      }
    });
  }

  int port() {
    return listener.getLocalPort();
  }

  private void forward(Socket client, int targetPort) {
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
      threads.execute(() -> copy(server, client));
      copy(client, server);
    } catch (IOException e) {
      // The client sees its connection closed.
    }
  }

  private static void copy(Socket from, Socket to) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // One side has hung up.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdown();
  }
}
