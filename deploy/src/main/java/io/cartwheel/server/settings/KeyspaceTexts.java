package io.cartwheel.server.settings;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Defaults;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceCheck;
import io.cartwheel.cluster.ring.KeyspaceOptions;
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

  /** Where {@link Defaults#EVENTUAL} differs from the table of settings. */
  private static final Map<String, String> EVENTUAL_DEFAULTS =
      Map.of("conflicts", "siblings", "fsync", "everysec", KeyspaceOptions.CONSISTENCY, "eventual");

  private final Defaults clusterDefaults;

  KeyspaceTexts(Defaults clusterDefaults) {
    this.clusterDefaults = clusterDefaults;
  }

  /** Whether a path is like {@code keyspaces.db1."cache:".n}. */
  static boolean isOfOneDatabase(List<String> path) {
    return path.size() == 4
        && path.get(0).equals("keyspaces")
        && path.get(1).matches("db(0|[1-9][0-9]{0,8})")
        && SettingTable.KEYSPACE.stream().anyMatch(setting -> setting.name().equals(path.get(3)));
  }

  /**
   * The keyspaces; what one does not set is taken from its database's default, and then from the
   * default. Only max-size is never inherited.
   *
   * @param ofDatabases those of one database, by {@code dbN} and prefix
   * @param databases how many there are
   */
  Keyspaces parse(
      Map<String, Map<String, String>> byKeyspace,
      Map<List<String>, Map<String, String>> ofDatabases,
      int databases) {
    Map<String, String> defaults = byKeyspace.get(DEFAULT);
    List<Keyspace> all = new ArrayList<>();
    for (Map.Entry<String, Map<String, String>> entry : byKeyspace.entrySet()) {
      Map<String, String> own = new TreeMap<>(defaults);
      own.remove(KeyspaceOptions.MAX_SIZE);
      own.putAll(entry.getValue());
      all.add(atLevel(Database.ALL, entry.getKey(), own, entry.getValue()));
    }
    for (Map.Entry<List<String>, Map<String, String>> entry : ofDatabases.entrySet()) {
      String scope = entry.getKey().get(0);
      String name = entry.getKey().get(1);
      int database = Integer.parseInt(scope.substring("db".length()));
      if (database >= databases) {
        throw UserError.usage(
            "setting "
                + path(database, name)
                + " names no database; allowed: db0 to db"
                + (databases - 1)
                + ", or raise cartwheel.databases");
      } else if (entry.getValue().containsKey(EngineChoice.SETTING)) {
        throw UserError.usage(
            "setting "
                + path(database, name)
                + ".engine is not allowed; a prefix has the same engine in all databases");
      }
      Map<String, String> own = new TreeMap<>(defaults);
      own.putAll(ofDatabases.getOrDefault(List.of(scope, DEFAULT), Map.of()));
      own.remove(KeyspaceOptions.MAX_SIZE);
      own.putAll(entry.getValue());
      all.add(atLevel(database, name, own, entry.getValue()));
    }
    return new Keyspaces(all);
  }

  private static String path(int database, String name) {
    return "cartwheel.keyspaces."
        + (database == Database.ALL ? "" : "db" + database + ".")
        + '"'
        + name
        + '"';
  }

  /**
   * A named consistency level overrides what is inherited or a default, and refuses any other
   * setting that contradicts it. The default level yields to such a setting instead. A cache that
   * names no level of its own is eventual, shows no siblings under a higher one, and syncs each
   * write only if a file says so.
   *
   * @param texts what the file names, here or in a default keyspace
   * @param named those of the texts that are not inherited
   */
  private Keyspace atLevel(
      int database, String name, Map<String, String> texts, Map<String, String> named) {
    Map<String, String> filled =
        new TreeMap<>(clusterDefaults == Defaults.SAFE ? Map.of() : EVENTUAL_DEFAULTS);
    filled.putAll(texts);
    Keyspace given = keyspace(database, name, filled);
    if (given.isCache() && !texts.containsKey("fsync")) {
      given = given.with(Keyspace.Fsync.EVERYSEC);
    }
    Keyspace fixed = given.atLevel(given.consistency());
    if (!fixed.consistency().isTransactional()) {
      return fixed;
    }
    if (given.isCache() && !named.containsKey(KeyspaceOptions.CONSISTENCY)) {
      boolean keepsConflicts =
          named.containsKey("conflicts") || !texts.containsKey(KeyspaceOptions.CONSISTENCY);
      return (keepsConflicts ? given : given.atLevel(Consistency.TRANSACTIONAL))
          .atLevel(Consistency.EVENTUAL);
    }
    if (!texts.containsKey(KeyspaceOptions.CONSISTENCY)) {
      return KeyspaceCheck.ofLevel(given) == null ? fixed : given.atLevel(Consistency.EVENTUAL);
    }
    requireFit(fixed, name, named);
    return fixed;
  }

  /**
   * A sample file names every default, of this release or an earlier one; the level overrides
   * those.
   */
  private static void requireFit(Keyspace fixed, String name, Map<String, String> named) {
    Map<String, String> checked = fixed.texts();
    checked.put(KeyspaceOptions.MAX_SIZE, "0");
    for (Setting setting : SettingTable.KEYSPACE) {
      String text = named.get(setting.name());
      if (text != null
          && !text.equals(setting.defaultText())
          && !text.equals(EVENTUAL_DEFAULTS.get(setting.name()))) {
        checked.put(setting.name(), text);
      }
    }
    String refusal = KeyspaceCheck.ofLevel(keyspace(fixed.database(), name, checked));
    if (refusal != null) {
      throw UserError.usage("setting " + path(fixed.database(), name) + ": " + refusal);
    }
  }

  private static Keyspace keyspace(int database, String name, Map<String, String> texts) {
    Map<String, Object> parsed = new HashMap<>();
    for (Setting setting : SettingTable.KEYSPACE) {
      String text = texts.getOrDefault(setting.name(), setting.defaultText());
      try {
        parsed.put(setting.name(), setting.parse(text));
      } catch (UserError e) {
        throw UserError.usage(
            "setting "
                + path(database, name)
                + "."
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
            "setting "
                + path(database, name)
                + "."
                + quorum
                + " is '"
                + value
                + "'; allowed: 1 to n, which is "
                + n);
      }
    }
    return new Keyspace(
        database,
        name.equals(DEFAULT) ? "" : name,
        n,
        Math.toIntExact((Long) Setting.value(parsed, "r")),
        Math.toIntExact((Long) Setting.value(parsed, "w")),
        Keyspace.Conflicts.valueOf(
            ((String) Setting.value(parsed, "conflicts")).toUpperCase(Locale.ROOT)),
        (Long) Setting.value(parsed, "default-ttl"),
        fsync(
            (String) Setting.value(parsed, "fsync"),
            (String) Setting.value(parsed, "durable-replicas")),
        options(path(database, name), parsed),
        null);
  }

  private static KeyspaceOptions options(String path, Map<String, Object> parsed) {
    Map<String, String> texts = new TreeMap<>();
    parsed.forEach((name, value) -> texts.put(name, String.valueOf(value)));
    texts.keySet().retainAll(KeyspaceOptions.NAMES);
    try {
      return KeyspaceOptions.DEFAULTS.with(texts);
    } catch (IllegalArgumentException refused) {
      throw UserError.usage("setting " + path + ": " + refused.getMessage());
    }
  }

  private static Keyspace.Fsync fsync(String word, String replicas) {
    Keyspace.Fsync fsync = Keyspace.Fsync.valueOf(word.toUpperCase(Locale.ROOT));
    return fsync == Keyspace.Fsync.ALWAYS && replicas.equals("1") ? Keyspace.Fsync.ONE : fsync;
  }

  /** The engines that keyspaces have of their own, by prefix. */
  static Map<String, String> engines(Map<String, Map<String, String>> byKeyspace) {
    Map<String, String> engines = new TreeMap<>();
    byKeyspace.forEach((prefix, texts) -> {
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
