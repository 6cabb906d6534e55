package io.cartwheel.server;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code cartwheel ring}: sends a RING command to a node and prints the answer. */
final class RingCommand {
  private static final String USAGE =
      """
      usage: cartwheel ring [--host 127.0.0.1] [--port 6379] [--json] [--wait] WORD ...
        status  shows the nodes and what moves, as a table
        others are those of the command RING: nodes, partitions, where KEY, join NODE, plan, commit, transfers, help
        --json  prints a list with an object for each line of the answer
        --wait  returns once all has moved, and says how much is left till then
      The password, if any, is read from the environment variable REDISCLI_AUTH.\
      """;
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final int BAR_SIGNS = 30;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The last line of {@code RING TRANSFERS} once all has moved. */
  private static final String ENDED = "partitions-to-move=0 nodes-to-leave=0";

  private String host = "127.0.0.1";
  private int port = 6379;
  private boolean isJson;
  private boolean waits;

  private RingCommand() {}

  static int run(List<String> args) {
    if (!args.isEmpty() && List.of("--help", "-h").contains(args.get(0))) {
      System.out.println(USAGE);
      return 0;
    }
    RingCommand command = new RingCommand();
    List<String> words = command.readOptions(args);
    if (words.isEmpty()) {
      throw UserError.usage(
          "ring: no word given; allowed: status, nodes, partitions, where KEY, help");
    }
    command.run("RING", words);
    return 0;
  }

  /** Returns the words after the options. */
  private List<String> readOptions(List<String> args) {
    int next = 0;
    while (next < args.size() && args.get(next).startsWith("-")) {
      String option = args.get(next++);
      switch (option) {
        case "--json" -> isJson = true;
        case "--wait" -> waits = true;
        case "--host", "--port" -> {
          if (next == args.size()) {
            throw UserError.usage("option " + option + " has no value");
          }
          String value = args.get(next++);
          if (value.contains("@")) {
            throw UserError.usage(
                "option "
                    + option
                    + " has a user or password; allowed: a password in REDISCLI_AUTH");
          }
          host = option.equals("--host") ? value : host;
          port = option.equals("--port") ? Options.port(option, value) : port;
        }
        default ->
            throw Options.unknown(option, "--host HOST, --port PORT, --json, --wait, --help");
      }
    }
    return args.subList(next, args.size());
  }

  private void run(String first, List<String> more) {
    List<String> words = new ArrayList<>(List.of(first));
    words.addAll(more);
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      InputStream in = new BufferedInputStream(socket.getInputStream());
      String password = System.getenv("REDISCLI_AUTH");
      if (password != null) {
        ask(socket, in, List.of("AUTH", password));
      }
      boolean isStatus = more.equals(List.of("status"));
      String answer = ask(socket, in, isStatus ? List.of("RING", "NODES") : words);
      if (isJson) {
        answer = ConfigValueFactory.fromAnyRef(pairs(answer)).render(ConfigRenderOptions.concise());
      } else if (isStatus) {
        String left = left(socket, in);
        answer = RingStatus.text(pairs(answer), left.equals(ENDED) ? "nothing moves" : bar(left));
      } else {
        answer = TextTable.ofPairs(answer.lines().toList(), pairs(answer));
      }
      System.out.println(answer);
      if (waits) {
        awaitMoves(socket, in);
      }
    } catch (IOException e) {
      throw new UserError(
          UserError.OTHER,
          "no answer from "
              + new Address(host, port)
              + " ("
              + e.getMessage()
              + "); is a node running there? see --host and --port");
    }
  }

  /** What is left as a bar that fills up, where that is known. */
  static String bar(String left) {
    long moved = number(left, "copies-moved");
    long toMove = number(left, "copies-left");
    if (toMove <= 0) {
      return left;
    }
    long full = BAR_SIGNS * moved / (moved + toMove);
    long seconds = number(left, "seconds-left");
    return "["
        + "#".repeat((int) full)
        + "-".repeat((int) (BAR_SIGNS - full))
        + "] "
        + moved
        + " of "
        + (moved + toMove)
        + " copies of partitions have moved"
        + (seconds < 0 ? "" : ", about " + seconds + " s left");
  }

  private static long number(String line, String name) {
    Matcher found = Pattern.compile("\\b" + name + "=(\\d+)").matcher(line);
    return found.find() ? Long.parseLong(found.group(1)) : -1;
  }

  /** What is left to move, as {@code RING TRANSFERS} sums it up. */
  private static String left(Socket socket, InputStream in) throws IOException {
    String answer = ask(socket, in, List.of("RING", "TRANSFERS"));
    return answer.substring(answer.lastIndexOf('\n') + 1);
  }

  private static void awaitMoves(Socket socket, InputStream in) throws IOException {
    String before = "";
    while (true) {
      String left = left(socket, in);
      // A line for each copy that has moved, not for each second.
      String news = left.replaceAll(" seconds.*", "");
      if (!news.equals(before)) {
        System.err.println(bar(left));
      }
      if (left.equals(ENDED)) {
        return;
      }
      before = news;
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** Its lines are pairs of a name and a value each. */
  private static List<Map<String, String>> pairs(String answer) {
    List<Map<String, String>> lines = new ArrayList<>();
    for (String line : answer.lines().toList()) {
      Map<String, String> pairs = new LinkedHashMap<>();
      for (String pair : line.split(" ", -1)) {
        int end = pair.indexOf('=');
        pairs.put(end < 0 ? "text" : pair.substring(0, end), pair.substring(end + 1));
      }
      lines.add(pairs);
    }
    return lines;
  }

  private static String ask(Socket socket, InputStream in, List<String> words) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(("*" + words.size() + "\r\n").getBytes(StandardCharsets.UTF_8));
    for (String word : words) {
      byte[] bytes = word.getBytes(StandardCharsets.UTF_8);
      out.writeBytes(("$" + bytes.length + "\r\n").getBytes(StandardCharsets.UTF_8));
      out.writeBytes(bytes);
      out.writeBytes("\r\n".getBytes(StandardCharsets.UTF_8));
    }
    socket.getOutputStream().write(out.toByteArray());
    return read(in);
  }

  /** Reads one RESP2 reply, or fails with the error that it is. */
  private static String read(InputStream in) throws IOException {
    String line = readLine(in);
    String rest = line.substring(1);
    switch (line.charAt(0)) {
      case '-':
        throw new UserError(UserError.OTHER, "the node answers: " + rest);
      case '*':
        List<String> items = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(rest); i++) {
          items.add(read(in));
        }
        return String.join("\n", items);
      case '$':
        int length = Integer.parseInt(rest);
        String text = length < 0 ? "" : new String(in.readNBytes(length), StandardCharsets.UTF_8);
        if (length >= 0) {
          in.readNBytes(2);
        }
        return text.stripTrailing();
      default:
        return rest;
    }
  }

  private static String readLine(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int b = in.read(); b != '\n'; b = in.read()) {
      if (b < 0) {
        throw new IOException("the connection was closed");
      }
      line.write(b);
    }
    String text = line.toString(StandardCharsets.UTF_8).stripTrailing();
    if (text.isEmpty()) {
      throw new IOException("an empty line for an answer");
    }
    return text;
  }
}
