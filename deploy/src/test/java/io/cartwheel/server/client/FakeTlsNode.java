package io.cartwheel.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.tls.ClientTls;
import io.cartwheel.server.tls.PemFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** Serves TLS on loopback with a certificate from {@code init}, and records all commands. */
public final class FakeTlsNode implements AutoCloseable {
  private final ServerSocket server;
  private final SSLSocketFactory tls;
  private final UnaryOperator<String> answers;
  private final List<String> commands = new CopyOnWriteArrayList<>();

  /**
   * @param answers gives a reply in RESP without the last line end, or null to hang up
   */
  public FakeTlsNode(int port, Path folder, UnaryOperator<String> answers) throws IOException {
    this.answers = answers;
    tls =
        ClientTls.of(
            PemFile.read("CA", folder.resolve("ca.crt").toString()),
            PemFile.read("identity", folder.resolve("node.pem").toString()),
            null);
    server = new ServerSocket(port, 8, InetAddress.getLoopbackAddress());
    new Thread(this::accept).start();
  }

  /** The words of each command are joined by spaces. */
  public List<String> commands() {
    return List.copyOf(commands);
  }

  private void accept() {
    while (!server.isClosed()) {
      try (Socket plain = server.accept();
          SSLSocket client = (SSLSocket) tls.createSocket(plain, null, plain.getPort(), true)) {
        client.setUseClientMode(false);
        serve(client);
      } catch (IOException expected) {
        // A client has refused the certificate or gone, or the test has ended.
      }
    }
  }

  private void serve(Socket client) throws IOException {
    RespInput in = new RespInput(client.getInputStream());
    while (in.peek() >= 0) {
      List<String> words = new ArrayList<>();
      for (Reply word : Replies.items(in.read(Integer.MAX_VALUE))) {
        words.add(Replies.text(word));
      }
      String command = String.join(" ", words);
      commands.add(command);
      String reply = answers.apply(command);
      if (reply == null) {
        return;
      }
      client.getOutputStream().write((reply + "\r\n").getBytes(UTF_8));
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
