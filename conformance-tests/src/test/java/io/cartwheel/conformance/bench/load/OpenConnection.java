package io.cartwheel.conformance.bench.load;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.List;

/**
 * A connection on which commands are sent without waiting for replies. When it is lost it moves on
 * to the next server, and sends once more what was not answered. One thread may send while another
 * receives.
 */
final class OpenConnection {
  /**
   * A read or a write.
   *
   * @param dueNanos since the start of the run
   */
  record Operation(long dueNanos, int key, boolean isRead) {}

  /** Who is told of each reply. */
  interface Sink {
    /**
     * @param error the error's text, null for any other reply
     */
    void onReply(Operation operation, String error);
  }

  private final List<Integer> ports;
  private final Selector selector;
  private final String keyspace;
  private final Workload workload;
  private final Sink sink;

  /** What has no reply yet, in the order in which replies come. */
  private final ArrayDeque<Operation> unanswered = new ArrayDeque<>();

  /** Those of them that are not in {@link #output} yet. */
  private final ArrayDeque<Operation> unwritten = new ArrayDeque<>();

  private final CommandBuffer output = new CommandBuffer();
  private SocketChannel channel;
  private ReplyScanner scanner;
  private int server;

  /**
   * Connects.
   *
   * @param ports of 127.0.0.1
   * @param server the index of the port to begin with
   * @param selector has this as the attachment of the connection's key
   * @param workload has the keys' prefix and the value
   */
  OpenConnection(List<Integer> ports, int server, Selector selector, Workload workload, Sink sink)
      throws IOException {
    this.ports = ports;
    this.selector = selector;
    this.keyspace = workload.keyspace();
    this.workload = workload;
    this.sink = sink;
    connect(server);
  }

  synchronized void send(Operation operation) {
    unanswered.add(operation);
    unwritten.add(operation);
    flush();
  }

  /**
   * Takes what has arrived.
   *
   * @param input room for it, whose content means nothing before and after
   * @throws IOException where the connection is lost, and no server takes another
   */
  synchronized void receive(ByteBuffer input) throws IOException {
    input.clear();
    if (!isRead(input)) {
      channel.close();
      output.clear();
      unwritten.clear();
      unwritten.addAll(unanswered);
      connect(server + 1);
    }
    input.flip();
    scanner.feed(input);
    // A server that has answered has read, so there may be room for more.
    flush();
  }

  synchronized void close() throws IOException {
    channel.close();
  }

  /** Whether the connection is still there. */
  private boolean isRead(ByteBuffer input) {
    try {
      return channel.read(input) >= 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** Connects to this server or to the next that takes connections. */
  private void connect(int first) throws IOException {
    IOException refused = null;
    for (int i = 0; i < ports.size(); i++) {
      server = (first + i) % ports.size();
      try {
        channel =
            SocketChannel.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(server)));
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.configureBlocking(false);
        channel.register(selector, SelectionKey.OP_READ, this);
        scanner = new ReplyScanner(reply -> sink.onReply(unanswered.remove(), reply.error()));
        return;
      } catch (IOException e) {
        refused = e;
      }
    }
    throw new IOException("no server takes connections on any port of " + ports, refused);
  }

  private void flush() {
    try {
      do {
        if (!output.unsent().hasRemaining()) {
          output.clear();
          unwritten.forEach(this::write);
          unwritten.clear();
        }
        channel.write(output.unsent());
      } while (!output.unsent().hasRemaining() && !unwritten.isEmpty());
    } catch (IOException e) {
      // The connection is lost: whoever receives finds out as well, and connects anew.
    }
  }

  private void write(Operation operation) {
    String key = keyspace + Workload.key(operation.key);
    if (operation.isRead) {
      output.command("GET", key);
    } else {
      output.command("SET", key, workload.nextValue());
    }
  }
}
