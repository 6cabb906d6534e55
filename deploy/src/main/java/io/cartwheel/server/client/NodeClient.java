package io.cartwheel.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.server.support.Address;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A RESP2 connection to one node, for commands whose replies are text. Not thread-safe. */
public final class NodeClient implements Closeable {
  private static final int TIMEOUT_MILLIS = 10_000;

  private final Socket socket;
  private final InputStream in;

  /** The node has answered with an error, which is the message. */
  public static final class ErrorReply extends IOException {
    private static final long serialVersionUID = 1L;

    ErrorReply(String message) {
      super(message);
    }
  }

  private NodeClient(Socket socket) throws IOException {
    this.socket = socket;
    this.in = new BufferedInputStream(socket.getInputStream());
  }

  /** Connects, and authenticates if there is a password. */
  public static NodeClient connect(Address address, @Nullable String password) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      NodeClient client = new NodeClient(socket);
      if (password != null) {
        client.text("AUTH", password);
      }
      return client;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Sends a command, and returns its reply with a line for each item. */
  public String text(String... words) throws IOException {
    return String.join("\n", items(words));
  }

  /** Sends a command, and returns the items of its reply; nested arrays are flattened. */
  public List<String> items(String... words) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(("*" + words.length + "\r\n").getBytes(UTF_8));
    for (String word : words) {
      byte[] bytes = word.getBytes(UTF_8);
      out.writeBytes(("$" + bytes.length + "\r\n").getBytes(UTF_8));
      out.writeBytes(bytes);
      out.writeBytes("\r\n".getBytes(UTF_8));
    }
    socket.getOutputStream().write(out.toByteArray());
    List<String> items = new ArrayList<>();
    try {
      readInto(items);
    } catch (NumberFormatException e) {
      throw notResp();
    }
    return items;
  }

  private void readInto(List<String> items) throws IOException {
    String line = readLine();
    String rest = line.substring(1);
    switch (line.charAt(0)) {
      case '-' -> throw new ErrorReply(rest);
      case '+', ':' -> items.add(rest);
      case '$' -> items.add(readBulk(Integer.parseInt(rest)));
      case '*' -> {
        for (int left = Integer.parseInt(rest); left > 0; left--) {
          readInto(items);
        }
      }
      default -> throw notResp();
    }
  }

  private String readBulk(int length) throws IOException {
    if (length < 0) {
      return "";
    }
    String text = new String(in.readNBytes(length), UTF_8);
    if (in.readNBytes(2).length < 2) {
      throw new IOException("the connection was closed");
    }
    return text.stripTrailing();
  }

  private String readLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int b = in.read(); b != '\n'; b = in.read()) {
      if (b < 0) {
        throw new IOException("the connection was closed");
      }
      line.write(b);
    }
    String text = line.toString(UTF_8).stripTrailing();
    if (text.isEmpty()) {
      throw notResp();
    }
    return text;
  }

  private static IOException notResp() {
    return new IOException("the reply is not in the Redis protocol");
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
