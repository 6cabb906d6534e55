package io.cartwheel.server.migration;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ServerInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * The settings of an import's source that clients would miss at the cluster, each with its cure.
 */
final class SettingDifferences {
  private static final String EVENTS = "notify-keyspace-events";

  /** The classes of events that the letter A stands for. */
  private static final String ALL_EVENTS = "g$lshzxet";

  /** Numbers that mean the same at both, and that {@code cartwheel config set} changes. */
  private static final List<String> NUMBERS =
      List.of(
          "timeout",
          "busy-reply-threshold",
          "slowlog-log-slower-than",
          "latency-monitor-threshold");

  /**
   * Operators disable these to guard the data. Others, such as CONFIG, the cluster's tools need.
   */
  private static final List<String> GUARDED = List.of("FLUSHALL", "FLUSHDB", "KEYS");

  private final RedisConnection source;
  private final RedisConnection cluster;
  private final ServerInfo theirs;
  private final ServerInfo ours;
  private final List<String> found = new ArrayList<>();

  SettingDifferences(RedisConnection source, RedisConnection cluster) throws IOException {
    this.source = source;
    this.cluster = cluster;
    this.theirs = new ServerInfo(source);
    this.ours = new ServerInfo(cluster);
  }

  /** A warning for each; for one use. */
  List<String> find() throws IOException {
    String events = theirs.keyspaceEvents();
    if (events == null) {
      found.add(
          "the source's settings were not compared, because it refuses CONFIG GET; check its "
              + EVENTS);
    } else {
      compareEvents(events);
      compareNumbers();
    }
    compareDisabledCommands();
    return found;
  }

  /** The source's text goes into a command for a shell, so only letters are taken. */
  private void compareEvents(String events) throws IOException {
    String here = Objects.requireNonNullElse(ours.setting(EVENTS), "");
    String announced = here.replace("A", ALL_EVENTS);
    boolean isOn = events.matches("[A-Za-z$]{1,32}") && events.matches(".*[KE].*");
    if (isOn && events.replace("A", ALL_EVENTS).chars().anyMatch(c -> announced.indexOf(c) < 0)) {
      found.add(difference(EVENTS, "'" + events + "'", "'" + here + "'"));
    }
  }

  private void compareNumbers() throws IOException {
    for (String name : NUMBERS) {
      String there = theirs.setting(name);
      String here = ours.setting(name);
      if (there != null && here != null && there.matches("-?\\d{1,18}") && !there.equals(here)) {
        found.add(difference(name, there, here));
      }
    }
    String there = Objects.requireNonNullElse(theirs.setting("databases"), "");
    String here = Objects.requireNonNullElse(ours.setting("databases"), "");
    if (there.matches("\\d{1,9}")
        && here.matches("\\d{1,9}")
        && Integer.parseInt(there) > Integer.parseInt(here)) {
      found.add(
          "the source has %s databases, and the cluster %s; to make them equal, set databases = %s in the members' files, and restart them"
              .formatted(there, here, there));
    }
  }

  private static String difference(String name, String there, String here) {
    return "%s is %s at the source, and %s here; to make them equal: cartwheel config set %s %s"
        .formatted(name, there, here, name, there);
  }

  private void compareDisabledCommands() throws IOException {
    List<String> open = new ArrayList<>();
    for (String command : GUARDED) {
      if (isDisabled(source, command) && !isDisabled(cluster, command)) {
        open.add(command);
      }
    }
    if (!open.isEmpty()) {
      found.add(
          "the source refuses %s, and the cluster does not; to make them equal, send it ACL SETUSER default -%s"
              .formatted(
                  String.join(", ", open), String.join(" -", open).toLowerCase(Locale.ROOT)));
    }
  }

  /** Whether it is renamed, or forbidden to the user default. Neither question runs the command. */
  private static boolean isDisabled(RedisConnection server, String command) throws IOException {
    if (server.ask("COMMAND", "INFO", command) instanceof Reply.Array info
        && info.items().stream().allMatch(Replies::isNull)) {
      return true;
    }
    Reply verdict =
        command.equals("KEYS")
            ? server.ask("ACL", "DRYRUN", "default", command, "*")
            : server.ask("ACL", "DRYRUN", "default", command);
    return verdict instanceof Reply.Bulk;
  }
}
