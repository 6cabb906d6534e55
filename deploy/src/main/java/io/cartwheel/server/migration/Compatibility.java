package io.cartwheel.server.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.SlotOwner;
import io.cartwheel.server.migration.report.FailureText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells before the cut-over what an application has at its Redis, and will miss at the cluster:
 * commands, search indexes and settings. All findings are warnings, and so is a failed check.
 */
final class Compatibility {
  /** Lists in a warning end after so many items. */
  private static final int MAX_LISTED = 30;

  private static final Pattern CALLS =
      Pattern.compile("(?m)^cmdstat_([\\w.|-]{1,64}):calls=([1-9]\\d{0,17})");

  /** The table has these, but they answer with an error. */
  private static final Set<String> REFUSED = Set.of("SWAPDB", "OBJECT FREQ");

  /** Replicas, cluster tools and this check send these. */
  private static final Set<String> NOT_OF_APPLICATIONS =
      Set.of("PSYNC", "RESTORE-ASKING", "FT._LIST", "FT.INFO");

  private final ImportHost host;
  private final Consumer<String> warnings;
  private final SortedMap<String, Long> missingCalls = new TreeMap<>();
  private final SortedSet<String> indexes = new TreeSet<>();
  private long keysCalls;
  private long uptimeSeconds = Long.MAX_VALUE;

  Compatibility(ImportHost host, Consumer<String> warnings) {
    this.host = host;
    this.warnings = warnings;
  }

  /** Checks the source server; call it once for each instance. */
  void check(ServerUrl url) throws InterruptedIOException {
    try (RedisConnection source = RedisConnection.open(url);
        RedisConnection cluster = RedisConnection.open(host.self().get())) {
      ServerInfo info = new ServerInfo(source);
      if (info.isCartwheel()) {
        return;
      }
      new SettingDifferences(source, cluster).find().forEach(warnings);
      if (info.isRedisCluster()) {
        for (SlotOwner owner : info.slotOwners()) {
          try (RedisConnection master = RedisConnection.open(owner.url())) {
            countCalls(master);
          }
        }
      } else {
        countCalls(source);
      }
      listIndexes(source);
    } catch (IOException e) {
      Retries.checkCancelled();
      warnings.accept(
          "the source's commands and settings were not all checked: " + FailureText.of(e));
    }
    report();
  }

  private void countCalls(RedisConnection master) throws IOException {
    Reply statistics = master.ask("INFO", "commandstats");
    String text = statistics instanceof Reply.Error ? "" : Replies.text(statistics);
    if (!text.contains("cmdstat_")) {
      warnings.accept(
          "the commands that the source's clients use were not checked: it hides INFO commandstats");
      return;
    }
    String uptime = new ServerInfo(master).field("uptime_in_seconds");
    uptimeSeconds =
        Math.min(uptimeSeconds, uptime.matches("\\d{1,18}") ? Long.parseLong(uptime) : 0);
    for (Matcher line = CALLS.matcher(text); line.find(); ) {
      String name = line.group(1).replace('|', ' ').toUpperCase(Locale.ROOT);
      long calls = Long.parseLong(line.group(2));
      if (name.equals("KEYS")) {
        keysCalls += calls;
      } else if (isMissing(name)
          && !NOT_OF_APPLICATIONS.contains(name)
          && !isAdministrative(master, line.group(1))) {
        missingCalls.merge(name, calls, Long::sum);
      }
    }
  }

  private boolean isMissing(String name) {
    byte[][] words =
        Stream.of(name.split(" ", -1)).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new);
    return REFUSED.contains(name) || host.commands().resolve(words) == null;
  }

  /** False if the server does not tell. */
  private static boolean isAdministrative(RedisConnection server, String name) throws IOException {
    if (server.ask("COMMAND", "INFO", name) instanceof Reply.Array all
        && !all.items().isEmpty()
        && all.items().getFirst() instanceof Reply.Array command
        && command.items().size() > 2) {
      for (Reply flag : Replies.items(command.items().get(2))) {
        if (Replies.text(flag).equals("admin")) {
          return true;
        }
      }
    }
    return false;
  }

  private void listIndexes(RedisConnection master) throws IOException {
    if (!(master.ask("FT._LIST") instanceof Reply.Array names)) {
      return;
    }
    for (Reply name : names.items()) {
      Reply info = master.ask("FT.INFO", Replies.bytes(name));
      Reply definition =
          info instanceof Reply.Error ? null : Replies.fields(info).get("index_definition");
      Reply prefixes = definition == null ? null : Replies.fields(definition).get("prefixes");
      indexes.add(
          Replies.text(name)
              + (prefixes == null
                  ? ""
                  : Replies.strings(prefixes).stream()
                      .map(prefix -> new String(prefix, UTF_8) + "*")
                      .collect(Collectors.joining(" ", " (", ")"))));
    }
  }

  private void report() {
    if (!missingCalls.isEmpty()) {
      List<String> calls =
          missingCalls.entrySet().stream()
              .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
              .map(one ->
                  String.format(Locale.ROOT, "%s (calls: %,d)", one.getKey(), one.getValue()))
              .toList();
      warnings.accept(
          "in "
              + uptime()
              + ", the source's clients have used commands that Cartwheel lacks: "
              + listed(calls));
    }
    if (!indexes.isEmpty()) {
      warnings.accept(
          "Cartwheel has no search, so these indexes are not copied: "
              + listed(indexes)
              + "; keep their keys at Redis, and --exclude them");
    }
    if (keysCalls > 0) {
      warnings.accept(
          String.format(
              Locale.ROOT,
              "the source's clients use KEYS (calls: %,d); here each call reads all keys from the disks",
              keysCalls));
    }
  }

  private String uptime() {
    Duration time = Duration.ofSeconds(uptimeSeconds);
    return time.toDays() >= 2
        ? time.toDays() + " days"
        : time.toHours() >= 2 ? time.toHours() + " hours" : time.toMinutes() + " min";
  }

  private static String listed(Collection<String> items) {
    return items.stream().limit(MAX_LISTED).collect(Collectors.joining(", "))
        + (items.size() > MAX_LISTED ? ", and " + (items.size() - MAX_LISTED) + " more" : "");
  }
}
