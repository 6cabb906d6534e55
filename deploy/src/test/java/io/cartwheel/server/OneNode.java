package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.server.process.Server;
import io.cartwheel.server.settings.Settings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * A node in this process, on free ports, that keeps its rows in memory, and has the default
 * settings otherwise.
 */
final class OneNode implements AutoCloseable {
  /**
   * With the ports derived from it, below those of outgoing connections and of the conformance
   * tests, which run at the same time.
   */
  private static final int FIRST_PORT = 1_100;

  /** For each of two test JVMs: a port looks free until its node has started. */
  private static final int PORTS = 450;

  private static final int FORK = Integer.getInteger("test.fork", 0) % 2;
  private static final int TIMEOUT_MILLIS = 20_000;

  final Server server;
  private final int port;

  OneNode(Path directory) {
    this(directory, Map.of());
  }

  OneNode(Path directory, Map<String, String> more) {
    Map<String, String> texts = new HashMap<>(more);
    texts.putIfAbsent("resp.port", Integer.toString(freePort()));
    texts.putIfAbsent("storage.engine", "memory");
    texts.put("node.data-dir", directory.toString());
    port = Integer.parseInt(texts.get("resp.port"));
    server = Server.start(new Settings(texts), "");
  }

  int port() {
    return port;
  }

  int httpPort() {
    return port + 2_000;
  }

  static int freePort() {
    while (true) {
      int candidate = FIRST_PORT + FORK * PORTS + ThreadLocalRandom.current().nextInt(PORTS);
      if (IntStream.of(0, 1_000, 2_000, 10_000).allMatch(offset -> isFree(candidate + offset))) {
        return candidate;
      }
    }
  }

  private static boolean isFree(int candidate) {
    try (ServerSocket probe = new ServerSocket(candidate, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException e) {
      return false;
    }
  }

  Connection connect() throws IOException {
    return new Connection(port);
  }

  /** Returns once the ring has formed. */
  Connection connectWhenServing() throws IOException {
    long deadline = System.nanoTime() + TIMEOUT_MILLIS * 1_000_000L;
    while (HttpCall.get(httpPort(), "/health/ready").status() != 200) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("the node does not serve");
      }
    }
    return connect();
  }

  @Override
  public void close() {
    server.close();
    assertEquals(0, server.metrics().counter("connections.stuck").getCount(), "stuck connections");
  }

  /** Sends words, and returns the lines of the answer, joined by spaces. */
  static final class Connection implements AutoCloseable {
    private final Socket socket = new Socket();
    private final BufferedReader in;

    private Connection(int port) throws IOException {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
    }

    String line(String words) throws IOException {
      return ask(words.split(" "));
    }

    /** The lines that have arrived and were not read yet, joined by spaces. */
    String arrivedLines() throws IOException {
      StringBuilder lines = new StringBuilder();
      while (in.ready()) {
        lines.append(in.readLine()).append(' ');
      }
      return lines.toString();
    }

    void send(String... words) throws IOException {
      StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
      for (String word : words) {
        text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
      }
      socket.getOutputStream().write(text.toString().getBytes(ISO_8859_1));
    }

    String ask(String... words) throws IOException {
      send(words);
      StringBuilder answer = new StringBuilder(in.readLine());
      if (answer.charAt(0) == '*') {
        for (int i = 2 * Integer.parseInt(answer.substring(1)); i > 0; i--) {
          answer.append(' ').append(in.readLine());
        }
      } else if (answer.charAt(0) == '$' && answer.charAt(1) != '-') {
        answer.append(' ').append(in.readLine());
      }
      return answer.toString();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
