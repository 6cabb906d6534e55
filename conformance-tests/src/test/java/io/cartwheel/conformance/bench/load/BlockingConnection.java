package io.cartwheel.conformance.bench.load;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;

/** A connection on which the caller decides when to send and when to wait. For one thread. */
@NullMarked
public final class BlockingConnection implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final int READ_BYTES = 64 * 1024;

  private final Socket socket;
  private final CommandBuffer output = new CommandBuffer();
  private final byte[] input = new byte[READ_BYTES];
  private final Queue<Reply> replies = new ArrayDeque<>();
  private final ReplyScanner scanner = new ReplyScanner(replies::add);

  private BlockingConnection(Socket socket) {
    this.socket = socket;
  }

  public static BlockingConnection open(Target target) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), target.port());
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return new BlockingConnection(socket);
  }

  public void send(List<Step> batch) throws IOException {
    output.clear();
    batch.forEach(step -> step.writeTo(output));
    ByteBuffer bytes = output.unsent();
    socket.getOutputStream().write(bytes.array(), bytes.arrayOffset(), bytes.limit());
  }

  /**
   * Waits for one reply to each step.
   *
   * @throws IOException if a reply is an error, is not as expected, or does not come
   */
  public void receive(List<Step> batch) throws IOException {
    for (Step step : batch) {
      Reply reply = nextReply();
      String error = reply.error();
      if (error != null) {
        throw new RefusedException(error);
      }
      if (!step.accepts(reply)) {
        throw new IOException(step.wrongReply());
      }
    }
  }

  /** Sends the batch, and receives its replies. */
  public void call(List<Step> batch) throws IOException {
    send(batch);
    receive(batch);
  }

  private Reply nextReply() throws IOException {
    while (replies.isEmpty()) {
      int length = socket.getInputStream().read(input);
      if (length < 0) {
        throw new IOException("the connection was closed");
      }
      scanner.feed(ByteBuffer.wrap(input, 0, length));
    }
    return replies.remove();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
