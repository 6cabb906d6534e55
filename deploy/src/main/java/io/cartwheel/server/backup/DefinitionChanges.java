package io.cartwheel.server.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.acl.User;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.backup.RestoreOptions.Kind;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Says what restoring {@link ClusterDefinitions} changes in a target. It never shows a password's
 * hash.
 */
final class DefinitionChanges {
  private static final Pattern LIBRARY_NAME = Pattern.compile("(?i)\\A#!.*\\bname=[\"']?(\\w+)");

  private record KeyspaceSettings(Consistency level, String text) {}

  private final ClusterDefinitions backup;
  private final Mode mode;

  DefinitionChanges(ClusterDefinitions backup, Mode mode) {
    this.backup = backup;
    this.mode = mode;
  }

  /** A line for each change. Scripts have none: they are only added, under their checksums. */
  List<String> of(Kind kind, RedisConnection target) throws IOException {
    return switch (kind) {
      case KEYSPACES ->
          ofKeyspaces(
              Replies.text(Retries.call(target, "RING", "KEYSPACE", "LIST")).lines().toList());
      case FUNCTIONS ->
          ofLibraries(Replies.items(Retries.call(target, "FUNCTION", "LIST", "WITHCODE")));
      case USERS ->
          ofUsers(
              Replies.strings(Retries.call(target, "ACL", "LIST")),
              RestoredUsers.of(backup, target));
      case SCRIPTS, LEVELS -> List.of();
    };
  }

  private List<String> ofKeyspaces(List<String> present) {
    return compare(
        "keyspace",
        settingsByName(present),
        settingsByName(backup.keyspaces()),
        DefinitionChanges::describeKeyspace);
  }

  private static String describeKeyspace(KeyspaceSettings from, KeyspaceSettings to) {
    String change = "is changed from '" + from.text + "' to '" + to.text + "'";
    return to.level.compareTo(from.level) >= 0
        ? change
        : "is LOWERED from %s to %s: it %s".formatted(from.level.word(), to.level.word(), change);
  }

  private static Map<String, KeyspaceSettings> settingsByName(List<String> lines) {
    Map<String, KeyspaceSettings> settings = new TreeMap<>();
    for (KeyspaceLine line : KeyspaceLine.parse(lines)) {
      settings.put(
          line.name(), new KeyspaceSettings(line.consistency(), String.join(" ", line.settings())));
    }
    return settings;
  }

  private List<String> ofLibraries(List<Reply> listed) throws IOException {
    List<byte[]> codes = new ArrayList<>();
    for (Reply library : listed) {
      codes.add(Replies.bytes(Replies.field(Replies.fields(library), "library_code")));
    }
    Map<String, String> present = codeByName(codes);
    Map<String, String> restored = codeByName(backup.libraries());
    List<String> changes =
        compare("library", present, restored, (from, to) -> "gets the backup's code");
    if (mode == Mode.REPLACE) {
      present.keySet().removeAll(restored.keySet());
      present.keySet().forEach(name -> changes.add("library " + name + " is deleted"));
    }
    return changes;
  }

  private static Map<String, String> codeByName(List<byte[]> libraries) {
    Map<String, String> codes = new TreeMap<>();
    for (byte[] library : libraries) {
      String code = new String(library, ISO_8859_1);
      Matcher name = LIBRARY_NAME.matcher(code);
      codes.put(name.find() ? name.group(1) : code.lines().findFirst().orElse(""), code);
    }
    return codes;
  }

  private List<String> ofUsers(List<byte[]> lines, RestoredUsers users) {
    Map<String, List<String>> present = rulesByName(lines);
    Map<String, List<String>> restored = rulesByName(users.lines());
    if (isOpen(restored.getOrDefault(User.DEFAULT_NAME, List.of()))
        && !isOpen(present.getOrDefault(User.DEFAULT_NAME, List.of()))) {
      restored.remove(User.DEFAULT_NAME);
    }
    List<String> changes = compare("user", present, restored, DefinitionChanges::describeUser);
    if (users.keepsPassword() && mode != Mode.MERGE) {
      changes.add("the default user keeps its password, which is that of the target's settings");
    }
    return changes;
  }

  /** Whether anybody can log in with these rules. A restore never opens the default user. */
  static boolean isOpen(List<String> rules) {
    return rules.contains("on") && rules.contains("nopass");
  }

  private static Map<String, List<String>> rulesByName(List<byte[]> lines) {
    Map<String, List<String>> rules = new TreeMap<>();
    for (byte[] line : lines) {
      List<String> words = List.of(new String(line, ISO_8859_1).split(" ", -1));
      // Only the order of the other rules matters.
      rules.put(
          words.get(1),
          words.stream()
              .skip(2)
              .sorted(Comparator.comparing(rule -> rule.startsWith("#")))
              .toList());
    }
    return rules;
  }

  private static String describeUser(List<String> from, List<String> to) {
    List<String> parts = new ArrayList<>();
    if (!rules(from, true).equals(rules(to, true))) {
      parts.add("gets the backup's passwords");
    }
    if (!rules(from, false).equals(rules(to, false))) {
      parts.add("is changed from '" + rules(from, false) + "' to '" + rules(to, false) + "'");
    }
    return String.join(", and ", parts);
  }

  private static String rules(List<String> all, boolean hashes) {
    return all.stream()
        .filter(rule -> rule.startsWith("#") == hashes)
        .collect(Collectors.joining(" "));
  }

  private <T> List<String> compare(
      String noun,
      Map<String, T> present,
      Map<String, T> restored,
      BiFunction<T, T, String> change) {
    List<String> changes = new ArrayList<>();
    restored.forEach((name, wanted) -> {
      T found = present.get(name);
      if (found == null || (mode != Mode.MERGE && !found.equals(wanted))) {
        String line =
            noun + " " + name + " " + (found == null ? "is created" : change.apply(found, wanted));
        changes.add(new String(line.getBytes(ISO_8859_1), UTF_8).replaceAll("\\p{C}", "?"));
      }
    });
    return changes;
  }
}
