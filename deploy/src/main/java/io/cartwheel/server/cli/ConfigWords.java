package io.cartwheel.server.cli;

import io.cartwheel.server.settings.Setting;
import io.cartwheel.server.settings.SettingTable;
import io.cartwheel.server.support.UserError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the arguments of {@code cartwheel config} before any node sees them. The nodes check the
 * values, and know which settings are live in their release.
 */
@NullMarked
final class ConfigWords {
  private static final Pattern OWN_FILE = Pattern.compile("tls-(cert|key|ca-cert)-file");
  private static final Pattern OWN_AT_START =
      Pattern.compile("node\\..*|(.*[.-])?(bind|port|announce|dir)|unixsocket.*|cluster\\.rejoin");

  private ConfigWords() {}

  static List<String> patterns(List<String> words) {
    if (words.isEmpty()) {
      throw UserError.usage(
          "config get: no setting given; allowed: names, or patterns such as '*'");
    }
    List<String> patterns = words.stream().map(word -> word.toLowerCase(Locale.ROOT)).toList();
    for (String name : patterns) {
      if (isSecret(name)) {
        throw UserError.usage(name + " is a secret, which no node shows");
      } else if (isOfKeyspace(name)) {
        throw UserError.usage(
            name + " is a setting of each keyspace; run cartwheel ring keyspace list");
      }
    }
    return patterns;
  }

  /** Values by name, in the order given. */
  static Map<String, String> changes(List<String> words, boolean isForOneNode) {
    if (words.isEmpty() || words.size() % 2 != 0) {
      throw UserError.usage("config set: allowed: NAME VALUE [NAME VALUE...], with spaces between");
    }
    Map<String, String> changes = new LinkedHashMap<>();
    for (int i = 0; i < words.size(); i += 2) {
      String name = words.get(i).toLowerCase(Locale.ROOT).replaceFirst("^cartwheel\\.", "");
      // A word of another form may be NAME=VALUE with a password, so it is not repeated.
      if (!name.matches("[a-z0-9.-]+|keyspaces\\..*")) {
        throw UserError.usage("config set: word %d is not a setting's name".formatted(i + 1));
      }
      requireSettable(name, isForOneNode);
      UserError.requireDecoded("the value of " + name, words.get(i + 1));
      if (changes.put(name, words.get(i + 1)) != null) {
        throw UserError.usage("config set: " + name + " is given twice");
      }
    }
    return changes;
  }

  private static void requireSettable(String name, boolean isForOneNode) {
    if (isSecret(name)) {
      throw UserError.usage(name + " is a secret; " + adviceForSecret(name));
    } else if (name.equals("node.weight")) {
      throw UserError.usage(
          "node.weight belongs to one node; run cartwheel ring weight NODE WEIGHT, and commit");
    } else if (name.startsWith("keyspaces.")) {
      throw UserError.usage(
          "the cluster stores its keyspaces; run cartwheel ring keyspace set PREFIX SETTING VALUE");
    } else if (isOfKeyspace(name)) {
      throw UserError.usage(
          "%s is a setting of each keyspace; run cartwheel ring keyspace set default %s VALUE, or give a prefix in place of default"
              .formatted(name, name));
    } else if (OWN_AT_START.matcher(name).matches()) {
      throw UserError.usage(
          name + " belongs to one node; change it in that node's settings file, and restart it");
    } else if (OWN_FILE.matcher(name).matches() && !isForOneNode) {
      throw UserError.usage(
          "%s belongs to one node; on its machine, run cartwheel config set --one-node %s FILE"
              .formatted(name, name));
    }
  }

  private static boolean isOfKeyspace(String name) {
    return SettingTable.KEYSPACE.stream().anyMatch(setting -> setting.name().equals(name));
  }

  private static boolean isSecret(String name) {
    return name.equals("masterauth")
        || name.equals("cluster.secret-saved")
        || name.matches("storage\\..*password")
        || SettingTable.ALL.stream()
            .anyMatch(known -> known.name().equals(name) && known.kind() == Setting.Kind.SECRET);
  }

  private static String adviceForSecret(String name) {
    if (name.equals("requirepass")) {
      return "change it with cartwheel rotate password";
    }
    return name.startsWith("cluster.")
        ? "change it with cartwheel rotate secret"
        : "change it in each node's settings file";
  }

  /** The words after {@code cartwheel config set} that make these changes, quoted for a shell. */
  static String typed(Map<String, String> changes) {
    return changes.entrySet().stream()
        .flatMap(change -> Stream.of(change.getKey(), change.getValue()))
        .map(word -> word.matches("[\\w.%/:-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "));
  }
}
