package io.cartwheel.server.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigUtil;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.EngineSettings;
import io.cartwheel.storage.Secrets;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngineProvider;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.divided.DividedEngine;
import io.cartwheel.storage.divided.Division;
import io.cartwheel.storage.log.LogSettings;
import io.cartwheel.storage.log.LoggedTables;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Which storage engines a node has, for which keys, and what each is told. */
public final class EngineChoice {
  /** The name of a keyspace's setting. */
  static final String SETTING = "engine";

  private static final String ROCKSDB = "rocksdb";
  private static final String MAX_OPEN_FILES = "max-open-files";

  /** The engines; the first has all keys without one of their own. */
  private final List<String> names = new ArrayList<>();

  /** The other engines of keyspaces, by prefix. */
  private final Map<String, String> byPrefix = new TreeMap<>();

  /** By engine, then by name. */
  private final Map<String, Map<String, String>> settings = new TreeMap<>();

  /** By engine, so that a plugin is loaded only once. */
  private final Map<String, StorageEngineProvider> providers = new ConcurrentHashMap<>();

  /**
   * @param main the engine of all keys without one of their own
   * @param byKeyspace engines by prefix; empty where there is none
   * @param texts of the settings below {@code storage.}
   * @throws UserError for the settings of an engine that is not used
   */
  EngineChoice(String main, Map<String, String> byKeyspace, Map<String, String> texts) {
    names.add(main);
    byKeyspace.forEach((prefix, engine) -> {
      if (!engine.isEmpty() && !engine.equals(main)) {
        byPrefix.put(prefix, engine);
        if (!names.contains(engine)) {
          names.add(engine);
        }
      }
    });
    names.forEach(name -> settings.put(name, new TreeMap<>()));
    texts.forEach((path, value) -> {
      int dot = path.indexOf('.');
      Map<String, String> own = settings.get(path.substring(0, dot));
      if (own == null) {
        throw UserError.usage(
            "setting cartwheel.storage."
                + path
                + " is given, but storage.engine is '"
                + main
                + "'; allowed: settings below storage."
                + String.join("., storage.", names)
                + ".");
      }
      own.put(path.substring(dot + 1), value);
    });
  }

  /** Whether all these engines keep their rows across a restart. */
  public boolean areDurable(@Nullable Path plugins) {
    return names.stream().allMatch(name -> provider(plugins, name).isDurable());
  }

  /** Refuses the engines and settings that {@link #open} would refuse. */
  public void check(@Nullable Path plugins, int filesEach) {
    names.forEach(name -> provider(plugins, name).checkSettings(settingsOf(name, filesEach)));
  }

  private StorageEngineProvider provider(@Nullable Path plugins, String engine) {
    return providers.computeIfAbsent(engine, name -> StorageEngines.provider(plugins, name));
  }

  public boolean isOnlyRocksDb() {
    return names.equals(List.of(ROCKSDB));
  }

  /** What the engines' write buffers may take of the heap. */
  public long writeBufferBytes(long heapBytes) {
    long bytes = 0;
    for (String name : names) {
      Map<String, String> own = settings.getOrDefault(name, Map.of());
      bytes +=
          LogSettings.bufferBytes(
              new EngineSettings(name, own, List.copyOf(own.keySet())), heapBytes);
    }
    return bytes;
  }

  /**
   * Opens them in a directory, as one.
   *
   * @param plugins a directory with further engines; null for none
   * @param filesEach how many files an engine may keep open, unless its settings say otherwise
   * @param beforeConversion reads a directory of an earlier release, and may throw to keep it so
   */
  public StorageEngine open(
      @Nullable Path plugins,
      Path directory,
      List<Table> tables,
      Keyspaces keyspaces,
      int filesEach,
      Consumer<StorageEngine> beforeConversion) {
    List<Division.Source> sources =
        names.stream()
            .map(name -> new Division.Source(provider(plugins, name), settingsOf(name, filesEach)))
            .toList();
    try (StorageEngine old = openUnconverted(sources, directory, tables, keyspaces)) {
      if (old != null) {
        beforeConversion.accept(old);
      }
    }
    return open(sources, directory, tables, keyspaces);
  }

  private StorageEngine open(
      List<Division.Source> sources, Path directory, List<Table> tables, Keyspaces keyspaces) {
    Division.Source main = sources.get(0);
    return sources.size() == 1
        ? main.provider().open(directory, tables, main.settings())
        : DividedEngine.open(
            directory,
            tables,
            new Division(
                NodeStore.ROWS,
                sources,
                place -> engineOf(place, keyspaces),
                rule(boundaries(keyspaces)),
                rule(byPrefix)));
  }

  /** One of a node's engines, with the directory and the tables that it has by itself. */
  public record Part(
      StorageEngineProvider provider,
      Path directory,
      List<Table> tables,
      Map<String, String> settings) {
    public boolean has(Table table) {
      return tables.contains(table);
    }
  }

  /** What {@link #open} puts together; the first has all tables. */
  public List<Part> parts(
      @Nullable Path plugins, Path directory, List<Table> tables, int filesEach) {
    return names.stream()
        .map(name ->
            new Part(
                provider(plugins, name),
                names.size() == 1 ? directory : DividedEngine.directoryOf(directory, name),
                name.equals(names.get(0)) ? tables : List.of(NodeStore.ROWS),
                settingsOf(name, filesEach)))
        .toList();
  }

  /** As {@link StorageEngineProvider#openUnconverted}. */
  private @Nullable StorageEngine openUnconverted(
      List<Division.Source> sources, Path directory, List<Table> tables, Keyspaces keyspaces) {
    Division.Source main = sources.get(0);
    StorageEngine engine =
        sources.size() == 1
            ? main.provider().openUnconverted(directory, tables, main.settings())
            : null;
    if (engine != null) {
      return engine;
    }
    // Adding a table converts any engine. Its log tells which ones it has.
    List<Table> logged = LoggedTables.of(directory);
    return !logged.isEmpty() && tables.containsAll(logged) && !logged.containsAll(tables)
        ? open(sources, directory, logged, keyspaces)
        : null;
  }

  /** How many files and connections the engines keep open at most, if opened with these shares. */
  public long openFiles(int rocksDbFiles, int filesEach) {
    long files = 0;
    for (String engine : names) {
      Map<String, String> own = settingsOf(engine, rocksDbFiles);
      String given = own.getOrDefault(MAX_OPEN_FILES, own.getOrDefault("connections", "")).trim();
      // The engine itself refuses what is no number.
      files += given.matches("\\d{1,9}") ? Integer.parseInt(given) : filesEach;
    }
    return files;
  }

  private Map<String, String> settingsOf(String engine, int filesEach) {
    Map<String, String> own = new TreeMap<>(settings.getOrDefault(engine, Map.of()));
    if (engine.equals(ROCKSDB)) {
      own.putIfAbsent(MAX_OPEN_FILES, Integer.toString(filesEach));
    }
    return own;
  }

  private int engineOf(byte[] place, Keyspaces keyspaces) {
    EntryId entry = StorageKey.entryAt(place);
    return entry == null || entry.database() == Database.SYSTEM
        ? 0
        : names.indexOf(engineOf(keyspaces.inAllDatabases(entry.key())));
  }

  private String engineOf(Keyspace keyspace) {
    return byPrefix.getOrDefault(keyspace.prefix(), names.get(0));
  }

  /**
   * The prefixes whose engine differs from that of the enclosing keyspace. Two configurations with
   * the same boundaries put every key into the same engine.
   */
  private Map<String, String> boundaries(Keyspaces keyspaces) {
    Map<String, String> boundaries = new TreeMap<>();
    for (Keyspace keyspace : keyspaces.all()) {
      String prefix = keyspace.prefix();
      if (keyspace.database() == Database.ALL && !prefix.isEmpty()) {
        byte[] key = prefix.getBytes(UTF_8);
        Keyspace outer = keyspaces.inAllDatabases(Arrays.copyOf(key, key.length - 1));
        if (!engineOf(keyspace).equals(engineOf(outer))) {
          boundaries.put(prefix, engineOf(keyspace));
        }
      }
    }
    return boundaries;
  }

  /** As {@code rocksdb, "blob:" bdb}. */
  private String rule(Map<String, String> engines) {
    StringBuilder rule = new StringBuilder(names.get(0));
    engines.forEach((prefix, engine) ->
        rule.append(", ").append(ConfigUtil.quoteString(prefix)).append(' ').append(engine));
    return rule.toString();
  }

  /** The settings by their whole names, without passwords. */
  Map<String, String> shown() {
    Map<String, String> shown = new TreeMap<>();
    byPrefix.forEach(
        (prefix, engine) -> shown.put("keyspaces.\"" + prefix + "\"." + SETTING, engine));
    settings.forEach((engine, its) ->
        its.forEach((name, value) -> {
          if (!Secrets.isSecret(name)) {
            shown.put("storage." + engine + "." + name, Secrets.withheld(name, value));
          }
        }));
    return shown;
  }
}
