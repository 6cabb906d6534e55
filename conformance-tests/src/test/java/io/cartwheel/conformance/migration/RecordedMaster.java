package io.cartwheel.conformance.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * Stands in for a Redis with a module that no server at hand has. It sends each replica the same
 * snapshot and commands, and knows little else.
 */
final class RecordedMaster implements AutoCloseable {
  private static final String REPLICATION_ID = "1".repeat(40);

  private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private final byte[] snapshot;
  private final byte[] commands;

  RecordedMaster(byte[] snapshot, byte[] commands) throws IOException {
    this.snapshot = snapshot;
    this.commands = commands;
    new Thread(this::accept).start();
  }

  String url() {
    return "redis://127.0.0.1:" + server.getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = server.accept();
        new Thread(() -> serve(client)).start();
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void serve(Socket client) {
    try (client) {
      BufferedReader in =
          new BufferedReader(new InputStreamReader(client.getInputStream(), ISO_8859_1));
      for (String head = in.readLine(); head != null; head = in.readLine()) {
        StringBuilder command = new StringBuilder();
        for (int words = Integer.parseInt(head.substring(1)); words > 0; words--) {
          String unusedLength = in.readLine();
          command.append(in.readLine()).append(' ');
        }
        answer(command.toString(), client.getOutputStream());
      }
    } catch (IOException gone) {
      // The import has closed the connection.
    }
  }

  private void answer(String command, OutputStream out) throws IOException {
    if (command.startsWith("PSYNC")) {
      write(out, "+FULLRESYNC " + REPLICATION_ID + " 0\r\n$" + snapshot.length);
      out.write(snapshot);
      out.write(commands);
    } else if (command.startsWith("INFO")) {
      String info =
          "redis_version:8.8.0\r\nrole:master\r\nmaster_replid:%s\r\nmaster_repl_offset:%d\r\n"
              .formatted(REPLICATION_ID, commands.length);
      write(out, "$" + info.length() + "\r\n" + info);
    } else if (command.matches("(REPLCONF|SELECT|PING) .*")) {
      if (!command.startsWith("REPLCONF ACK")) {
        write(out, "+OK");
      }
    } else {
      write(out, "-ERR unknown command");
    }
  }

  private static void write(OutputStream out, String line) throws IOException {
    out.write((line + "\r\n").getBytes(ISO_8859_1));
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
