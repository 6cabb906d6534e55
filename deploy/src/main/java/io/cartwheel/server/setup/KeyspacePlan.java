package io.cartwheel.server.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigUtil;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceEdit;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The keyspaces of a new cluster, as the options name them.
 *
 * @param level the consistency level of all other keys
 * @param fsync of those keys; empty for a cluster from before 1.8.0, whose files must stay as they
 *     are
 * @param caches each as {@code PREFIX=SIZE}
 */
public record KeyspacePlan(
    String level,
    String fsync,
    List<String> caches,
    List<String> eventual,
    List<String> linearizable) {
  public static final List<String> FSYNC_MODES = List.of("always", "everysec");

  private static final long MIB = 1 << 20;

  /** The options that come closest to a member's keyspaces; the cluster itself keeps the rest. */
  static KeyspacePlan of(Settings member) {
    Keyspaces keyspaces = member.keyspaces();
    List<String> caches = new ArrayList<>();
    List<String> eventual = new ArrayList<>();
    List<String> linearizable = new ArrayList<>();
    for (Keyspace one : keyspaces.all()) {
      if (one.database() != Database.ALL || !isOption(one.prefix())) {
        continue;
      }
      if (one.isCache()) {
        caches.add(one.prefix() + "=" + Math.max(MIB, one.options().maxSizeBytes()));
      } else if (one.consistency() == Consistency.EVENTUAL) {
        eventual.add(one.prefix());
      } else if (one.isLinearizable()) {
        linearizable.add(one.prefix());
      }
    }
    Keyspace others = keyspaces.at(Database.ALL, "");
    boolean isCurrent =
        member.isGiven("keyspaces.default.fsync")
            && (others.isLinearizable() || others.conflicts() == Keyspace.Conflicts.TOKENS);
    String fsync =
        !isCurrent ? "" : others.fsync() == Keyspace.Fsync.ALWAYS ? "always" : "everysec";
    return new KeyspacePlan(others.consistency().word(), fsync, caches, eventual, linearizable);
  }

  private static boolean isOption(String prefix) {
    try {
      key("", prefix, new HashSet<>());
      return true;
    } catch (UserError writtenByHand) {
      return false;
    }
  }

  /**
   * A line of HOCON for each keyspace.
   *
   * @throws UserError if a level, prefix or size is wrong
   */
  List<String> lines() {
    if (caches.size() + eventual.size() + linearizable.size() >= KeyspaceEdit.MAX_KEYSPACES) {
      throw UserError.usage("too many prefixes; allowed: " + (KeyspaceEdit.MAX_KEYSPACES - 1));
    }
    Set<String> seen = new HashSet<>();
    List<String> lines = new ArrayList<>();
    // Every keyspace inherits conflicts, so one that is added by hand shows plain clients no
    // siblings either.
    lines.add("default { consistency = " + parsedLevel().word() + otherDefaults() + " }");
    String unsynced = fsync.isEmpty() ? "" : ", fsync = everysec";
    for (String cache : caches) {
      int equals = cache.lastIndexOf('=');
      String size = size(cache, equals < 0 ? "" : cache.substring(equals + 1));
      String key = key("--cache", cache.substring(0, equals), seen);
      lines.add(key + " { consistency = eventual, max-size = " + size + unsynced + " }");
    }
    for (String prefix : eventual) {
      lines.add(key("--eventual", prefix, seen) + " { consistency = eventual" + unsynced + " }");
    }
    for (String prefix : linearizable) {
      lines.add(key("--linearizable", prefix, seen) + " { consistency = linearizable }");
    }
    return lines;
  }

  private Consistency parsedLevel() {
    try {
      return Consistency.parse(level);
    } catch (IllegalArgumentException e) {
      throw refused("--consistency", level, "eventual, transactional, linearizable");
    }
  }

  private String otherDefaults() {
    if (fsync.isEmpty()) {
      return ", conflicts = newest";
    } else if (parsedLevel() == Consistency.LINEARIZABLE && !fsync.equals("always")) {
      throw refused("--fsync", fsync, "always, because the keys are linearizable");
    } else if (!FSYNC_MODES.contains(fsync)) {
      throw refused("--fsync", fsync, String.join(", ", FSYNC_MODES));
    }
    return ", conflicts = tokens, fsync = " + fsync;
  }

  private static String size(String cache, String text) {
    UserError wrong = refused("--cache", cache, "PREFIX=SIZE, from 1mb up, such as cache:=2gb");
    long bytes;
    try {
      bytes = KeyspaceOptions.DEFAULTS.with(Map.of(KeyspaceOptions.MAX_SIZE, text)).maxSizeBytes();
    } catch (IllegalArgumentException e) {
      throw wrong;
    }
    // A smaller number has probably lost its unit.
    if (bytes < MIB) {
      throw wrong;
    }
    return bytes % MIB == 0 ? bytes / MIB + "MB" : Long.toString(bytes);
  }

  private static String key(String option, String prefix, Set<String> seen) {
    UserError.requireDecoded("option " + option, prefix);
    if (prefix.isEmpty() || prefix.equals("default") || prefix.startsWith("--")) {
      throw refused(option, prefix, "a key prefix; --consistency sets the level of all keys");
    } else if (prefix.contains(",")) {
      // Hosts and racks come in lists, so a comma is far more often a mistake than part of a key.
      throw refused(option, prefix, "one prefix without a comma; repeat the option for more");
    } else if (prefix.endsWith("*")) {
      throw refused(option, prefix, "a prefix without the *, because it is no pattern");
    } else if (prefix.getBytes(UTF_8).length > KeyspaceEdit.MAX_PREFIX_BYTES) {
      throw refused(
          option, prefix, "a prefix of up to " + KeyspaceEdit.MAX_PREFIX_BYTES + " bytes");
    } else if (!seen.add(prefix)) {
      throw refused(option, prefix, "each prefix only once");
    }
    return ConfigUtil.quoteString(prefix);
  }

  private static UserError refused(String option, String text, String allowed) {
    return UserError.usage(
        "option %s has '%s'; allowed: %s"
            .formatted(option, text.replaceAll("\\p{C}", "?"), allowed));
  }
}
