package io.cartwheel.conformance.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.conformance.injection.LinkProxy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Forwards a port of loopback to another, and keeps every byte that passes in either direction. */
final class RecordingProxy implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final ByteArrayOutputStream recorded = new ByteArrayOutputStream();

  RecordingProxy(int targetPort) throws IOException {
    LinkProxy.start(
        "recording proxy",
        () -> {
          while (!server.isClosed()) {
            accept(targetPort);
          }
        });
  }

  int port() {
    return server.getLocalPort();
  }

  /** What has passed since the last call, with one char for each byte. */
  String take() {
    synchronized (recorded) {
      String text = recorded.toString(ISO_8859_1);
      recorded.reset();
      return text;
    }
  }

  private void accept(int targetPort) {
    try {
      Socket client = server.accept();
      sockets.add(client);
      try {
        Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort);
        LinkProxy.start("recording there", () -> copy(client, target));
        LinkProxy.start("recording back", () -> copy(target, client));
      } catch (IOException notListening) {
        client.close();
      }
    } catch (IOException closed) {
      // The caller's loop ends.
    }
  }

  private void copy(Socket from, Socket to) {
    byte[] buffer = new byte[1 << 16];
    try (from;
        to) {
      to.setTcpNoDelay(true);
      for (int n = from.getInputStream().read(buffer);
          n >= 0;
          n = from.getInputStream().read(buffer)) {
        recorded.write(buffer, 0, n);
        to.getOutputStream().write(buffer, 0, n);
      }
    } catch (IOException ended) {
      // Both sockets are closed, which tells the other end.
    }
  }

  /** Ends the connections that stand; new ones are forwarded. */
  void cut() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    cut();
  }
}
