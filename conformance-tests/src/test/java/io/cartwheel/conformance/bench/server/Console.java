package io.cartwheel.conformance.bench.server;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One command to a server, where starting {@code redis-cli} would disturb what is measured. */
public final class Console {
  private static final int TIMEOUT_MILLIS = 20_000;

  private Console() {}

  /**
   * @param port of 127.0.0.1
   * @param command its words, with blanks between them
   * @return the lines of the reply as they are on the wire
   */
  public static String ask(int port, String command) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.US_ASCII));
      return reply(
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1)));
    }
  }

  /** As {@link #ask}, for a command that must succeed. */
  public static void expectOk(int port, String command) throws IOException {
    String reply = ask(port, command);
    if (!reply.startsWith("+OK")) {
      throw new IOException(command + ": " + reply.strip());
    }
  }

  /** A numeric field of {@code INFO}. */
  public static long info(int port, String section, String field) throws IOException {
    Matcher found =
        Pattern.compile("(?m)^" + field + ":(\\d+)").matcher(ask(port, "INFO " + section));
    if (!found.find()) {
      throw new IOException("INFO " + section + " has no " + field);
    }
    return Long.parseLong(found.group(1));
  }

  private static String reply(BufferedReader in) throws IOException {
    String first = line(in);
    StringBuilder reply = new StringBuilder(first);
    if (first.startsWith("*")) {
      for (int left = Integer.parseInt(first.substring(1)); left > 0; left--) {
        reply.append(reply(in));
      }
    } else if (first.startsWith("$")) {
      int length = Integer.parseInt(first.substring(1));
      for (int i = 0; length >= 0 && i < length + "\r\n".length(); i++) {
        reply.append(i == 0 ? "\n" : "").append((char) in.read());
      }
    }
    return reply.append('\n').toString();
  }

  private static String line(BufferedReader in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new IOException("the connection was closed");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }
}
