package io.cartwheel.server.cli;

import static io.cartwheel.server.cli.MigrationOutput.format;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.Replies;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Reads the replies of the subcommands of RING that answer with nested arrays. */
@NullMarked
final class RingLists {
  /** Of a slow command in the table, so that a row fits a wide terminal. JSON has all. */
  private static final int MAX_COMMAND_CHARS = 80;

  private final List<List<String>> rows = new ArrayList<>();
  private final List<Map<String, ?>> objects = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  private RingLists() {}

  static RingAnswer hotKeys(Reply reply) throws IOException {
    RingLists list = new RingLists();
    for (Reply item : Replies.items(reply)) {
      Entry key = new Entry(item);
      byte[] name = Replies.bytes(key.field("key"));
      Map<String, Object> object = keyObject(name);
      List<String> row = new ArrayList<>(List.of(TerminalText.of(name)));
      for (String count : List.of("db", "reads", "writes")) {
        object.put(count, key.number(count));
        row.add(Long.toString(key.number(count)));
      }
      list.add(object, row);
    }
    return list.answer("no key was used in the last minute", "KEY", "DB", "READS", "WRITES");
  }

  static RingAnswer conflicts(Reply reply) throws IOException {
    RingLists list = new RingLists();
    List<Reply> page = Replies.items(reply, 2);
    for (byte[] name : Replies.strings(page.get(1))) {
      list.add(keyObject(name), List.of(TerminalText.of(name)));
    }
    String cursor = Replies.text(page.getFirst());
    list.objects.add(Map.of("cursor", cursor));
    if (!cursor.equals("0")) {
      list.notes.add("there may be more; continue with cartwheel ring conflicts " + cursor);
    }
    return list.answer("found no key with siblings", "KEY");
  }

  /** A key that is not UTF-8 is given as in the problems of an import. */
  private static Map<String, Object> keyObject(byte[] name) {
    String text = new String(name, UTF_8);
    return new HashMap<>(
        Arrays.equals(name, text.getBytes(UTF_8))
            ? Map.of("key", text)
            : Map.of("key_base64", Base64.getEncoder().encodeToString(name)));
  }

  /**
   * Each rule has a database, a prefix, and the refusal of a write, which is empty if there is
   * none.
   */
  static RingAnswer readOnlyKeys(Reply reply) throws IOException {
    RingLists list = new RingLists();
    for (Reply item : Replies.items(reply)) {
      List<Reply> rule = Replies.items(item, 3);
      long number = Replies.number(rule.get(0));
      String database = number == Database.ALL ? "all" : Long.toString(number);
      String refusal = Replies.text(rule.get(2));
      list.add(
          Map.of("db", database, "prefix", Replies.text(rule.get(1)), "refusal", refusal),
          List.of(
              database,
              TerminalText.of(Replies.bytes(rule.get(1))),
              refusal.isEmpty() ? "allowed" : "refused: " + refusal));
    }
    return list.answer("this site may write all keys", "DB", "PREFIX", "WRITES");
  }

  static RingAnswer gateways(Reply reply) throws IOException {
    RingLists list = new RingLists();
    for (Reply item : Replies.items(reply)) {
      Entry gateway = new Entry(item);
      Map<String, String> info = new Entry(gateway.field("info")).texts();
      Map<String, String> settings = new Entry(gateway.field("settings")).texts();
      List<String> row = new ArrayList<>(List.of(gateway.text("name")));
      for (String field : List.of("cartwheel_version", "connected_clients", "health", "state")) {
        row.add(info.getOrDefault(field, "-"));
      }
      list.add(Map.of("name", gateway.text("name"), "info", info, "settings", settings), row);
    }
    return list.answer(
        "no gateway has answered", "GATEWAY", "RELEASE", "CLIENTS", "HEALTH", "STATE");
  }

  static RingAnswer slowLog(Reply reply) throws IOException {
    RingLists list = new RingLists();
    Entry log = new Entry(reply);
    for (Reply item : Replies.items(log.field("commands"))) {
      Entry command = new Entry(item);
      Instant time = Instant.ofEpochMilli(command.number("time-ms"));
      List<byte[]> words = Replies.strings(command.field("words"));
      String shown = String.join(" ", words.stream().map(TerminalText::of).toList());
      list.add(
          Map.of(
              "time", time.toString(),
              "micros", command.number("micros"),
              "node", command.text("node"),
              "client", command.text("client"),
              "words", words.stream().map(word -> new String(word, UTF_8)).toList()),
          List.of(
              time.truncatedTo(ChronoUnit.SECONDS).toString(),
              millis(command.number("micros")),
              command.text("node"),
              TerminalText.of(Replies.bytes(command.field("client"))),
              shown.length() > MAX_COMMAND_CHARS
                  ? shown.substring(0, MAX_COMMAND_CHARS) + "..."
                  : shown));
    }
    list.noteSilentNodes(log);
    long thresholdMicros = log.number("threshold-micros");
    return list.answer(
        thresholdMicros < 0
            ? "the slow log is off; see slowlog-log-slower-than"
            : "no command is logged as slower than " + millis(thresholdMicros) + " ms",
        "TIME",
        "MS",
        "NODE",
        "CLIENT",
        "COMMAND");
  }

  static RingAnswer commandStats(Reply reply) throws IOException {
    RingLists list = new RingLists();
    Entry totals = new Entry(reply);
    for (Reply item : Replies.items(totals.field("commands"))) {
      Entry command = new Entry(item);
      Map<String, Object> object = new HashMap<>(Map.of("name", command.text("name")));
      for (String count : List.of("calls", "micros", "rejected", "failed")) {
        object.put(count, command.number(count));
      }
      long calls = command.number("calls");
      list.add(
          object,
          List.of(
              command.text("name"),
              Long.toString(calls),
              millis(command.number("micros")),
              calls == 0 ? "-" : millis(command.number("micros") / calls),
              Long.toString(command.number("rejected")),
              Long.toString(command.number("failed"))));
    }
    list.noteSilentNodes(totals);
    return list.answer(
        "no command has run", "COMMAND", "CALLS", "TOTAL-MS", "MS/CALL", "REJECTED", "FAILED");
  }

  private static String millis(long micros) {
    return format("%.3f", micros / 1000.0);
  }

  private void noteSilentNodes(Entry gathered) throws IOException {
    for (Reply node : Replies.items(gathered.field("silent"))) {
      notes.add(Replies.text(node) + " has not answered, so its commands are missing");
    }
  }

  private void add(Map<String, ?> object, List<String> row) {
    objects.add(object);
    rows.add(row);
  }

  private RingAnswer answer(String ifEmpty, String... headings) {
    return new RingAnswer(
        rows.isEmpty() ? ifEmpty : TextTable.of(List.of(headings), rows), objects, notes);
  }

  /** A map in a reply. */
  private record Entry(Map<String, Reply> fields) {
    Entry(Reply reply) throws IOException {
      this(Replies.fields(reply));
    }

    Reply field(String name) throws IOException {
      return Replies.field(fields, name);
    }

    String text(String name) throws IOException {
      return Replies.text(field(name));
    }

    long number(String name) throws IOException {
      return Replies.number(field(name));
    }

    Map<String, String> texts() throws IOException {
      Map<String, String> texts = new TreeMap<>();
      for (String name : fields.keySet()) {
        texts.put(name, text(name));
      }
      return texts;
    }
  }
}
