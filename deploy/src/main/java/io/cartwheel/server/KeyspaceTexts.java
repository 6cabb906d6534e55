package io.cartwheel.server;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.server.support.UserError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Reads the settings below {@code keyspaces}: texts by prefix, then by name. */
final class KeyspaceTexts {
  /** Stands for the prefix of all keys. */
  static final String DEFAULT = "default";

  private KeyspaceTexts() {}

  /** The keyspaces; what one does not set is taken from the default. */
  static Keyspaces parse(Map<String, Map<String, String>> byKeyspace) {
    Map<String, String> defaults = byKeyspace.get(DEFAULT);
    List<Keyspace> all = new ArrayList<>();
    for (Map.Entry<String, Map<String, String>> entry : byKeyspace.entrySet()) {
      Map<String, String> own = new TreeMap<>(defaults);
      own.putAll(entry.getValue());
      all.add(keyspace(entry.getKey(), own));
    }
    return new Keyspaces(all);
  }

  private static Keyspace keyspace(String name, Map<String, String> texts) {
    Map<String, Object> parsed = new HashMap<>();
    for (Setting setting : SettingTable.KEYSPACE) {
      String text = texts.getOrDefault(setting.name(), setting.defaultText());
      try {
        parsed.put(setting.name(), setting.parse(text));
      } catch (UserError e) {
        throw UserError.usage(
            "setting cartwheel.keyspaces.\""
                + name
                + "\"."
                + setting.name()
                + " is '"
                + text
                + "'; allowed: "
                + setting.allowed());
      }
    }
    int n = Math.toIntExact((Long) Setting.value(parsed, "n"));
    for (String quorum : List.of("r", "w")) {
      long value = (Long) Setting.value(parsed, quorum);
      if (value > n) {
        throw UserError.usage(
            "setting cartwheel.keyspaces.\""
                + name
                + "\"."
                + quorum
                + " is '"
                + value
                + "'; allowed: 1 to n, which is "
                + n);
      }
    }
    return new Keyspace(
        name.equals(DEFAULT) ? "" : name,
        n,
        Math.toIntExact((Long) Setting.value(parsed, "r")),
        Math.toIntExact((Long) Setting.value(parsed, "w")),
        Keyspace.Conflicts.valueOf(
            ((String) Setting.value(parsed, "conflicts")).toUpperCase(Locale.ROOT)),
        (Long) Setting.value(parsed, "default-ttl"),
        fsync(
            (String) Setting.value(parsed, "fsync"),
            (String) Setting.value(parsed, "durable-replicas")));
  }

  private static Keyspace.Fsync fsync(String word, String replicas) {
    Keyspace.Fsync fsync = Keyspace.Fsync.valueOf(word.toUpperCase(Locale.ROOT));
    return fsync == Keyspace.Fsync.ALWAYS && replicas.equals("1") ? Keyspace.Fsync.ONE : fsync;
  }

  /** The engines that keyspaces have of their own, by prefix. */
  static Map<String, String> engines(Map<String, Map<String, String>> byKeyspace) {
    Map<String, String> engines = new TreeMap<>();
    byKeyspace.forEach(
        (prefix, texts) -> {
          String engine = texts.get(EngineChoice.SETTING);
          if (engine != null) {
            engines.put(prefix, engine);
          }
        });
    if (engines.containsKey(DEFAULT)) {
      throw UserError.usage(
          "setting cartwheel.keyspaces.default.engine is not allowed; set cartwheel.storage.engine");
    }
    return engines;
  }
}
