package io.cartwheel.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.protocol.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Serves one connection at a time on loopback, and answers each command as the test says. */
public final class FakeRedis implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());

  /**
   * @param answers gives the reply to a command's words, in RESP and without the last line end
   */
  public FakeRedis(Function<List<String>, String> answers) throws IOException {
    new Thread(
            () -> {
              while (!server.isClosed()) {
                serve(answers);
              }
            })
        .start();
  }

  public ServerUrl url() {
    return new ServerUrl(server.getInetAddress().getHostAddress(), server.getLocalPort(), null);
  }

  private void serve(Function<List<String>, String> answers) {
    try (Socket client = server.accept()) {
      RespInput in = new RespInput(client.getInputStream());
      while (in.peek() >= 0) {
        List<String> words = new ArrayList<>();
        for (Reply word : Replies.items(in.read(Integer.MAX_VALUE))) {
          words.add(Replies.text(word));
        }
        client.getOutputStream().write((answers.apply(words) + "\r\n").getBytes(UTF_8));
      }
    } catch (IOException e) {
      if (!server.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
