package io.cartwheel.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A line of RING KEYSPACE LIST. */
record KeyspaceLine(Map<String, String> pairs) {
  private static final List<String> SETTINGS =
      List.of("n", "r", "w", "conflicts", "default-ttl", "fsync", "durable-replicas");

  static List<KeyspaceLine> parse(List<String> lines) {
    return Replies.pairs(String.join("\n", lines)).stream().map(KeyspaceLine::new).toList();
  }

  /** The keyspaces of a running cluster, each {@link #forReading}. */
  static Keyspaces keyspacesOf(RedisConnection node) throws IOException {
    return keyspacesOf(
        Replies.text(Retries.call(node, "RING", "KEYSPACE", "LIST")).lines().toList());
  }

  static Keyspaces keyspacesOf(List<String> lines) {
    return new Keyspaces(parse(lines).stream().map(KeyspaceLine::forReading).toList());
  }

  /** The keyspaces after these lines have been restored. */
  static Keyspaces overlaid(Keyspaces present, List<String> lines, boolean keepsExisting) {
    Keyspaces all = present;
    for (KeyspaceLine line : parse(lines)) {
      Keyspace restored = line.forReading();
      if (!keepsExisting
          || present.all().stream().noneMatch(one -> one.path().equals(restored.path()))) {
        all = all.with(restored);
      }
    }
    return all;
  }

  private String get(String name) {
    return pairs.getOrDefault(name, "");
  }

  boolean isEventual() {
    return List.of("", Consistency.EVENTUAL.word()).contains(get(KeyspaceOptions.CONSISTENCY));
  }

  Consistency consistency() {
    return isEventual()
        ? Consistency.EVENTUAL
        : Consistency.parse(get(KeyspaceOptions.CONSISTENCY));
  }

  /** Whether setting it would lower the level of any key, or stop syncing its writes. */
  boolean weakens(Keyspaces present) {
    return present.anyKey(
        present.with(forReading()),
        (from, to) ->
            to.consistency().compareTo(from.consistency()) < 0
                || (from.fsync() == Keyspace.Fsync.ALWAYS && to.fsync() != Keyspace.Fsync.ALWAYS));
  }

  private boolean isOfAllDatabases() {
    return get("db").equals("all");
  }

  /** Tells it from the other keyspaces of its cluster. */
  String name() {
    return get("keyspace") + (isOfAllDatabases() ? "" : " of database " + get("db"));
  }

  /** The line has {@code \xNN} for special bytes, and nothing else after a backslash. */
  private String prefix() {
    String shown = get("keyspace");
    return shown.equals("default")
        ? ""
        : URLDecoder.decode(
            shown.replace("%", "%25").replace("+", "%2B").replace("\\x", "%"), UTF_8);
  }

  /** The options of RING KEYSPACE SET that make it. */
  List<String> settings() {
    return Stream.concat(
            SETTINGS.stream(), KeyspaceOptions.NAMES.stream().filter(pairs::containsKey))
        .flatMap(name -> Stream.of(name, get(name)))
        .toList();
  }

  /**
   * This line with the defaults of the options that other lines have, so that its command neither
   * keeps nor inherits those. Further options stay unnamed, because the target may not know them.
   */
  KeyspaceLine overriding(Collection<KeyspaceLine> others) {
    Map<String, String> all = KeyspaceOptions.DEFAULTS.texts();
    all.keySet().removeIf(name -> others.stream().noneMatch(line -> line.pairs.containsKey(name)));
    all.putAll(pairs);
    return new KeyspaceLine(all);
  }

  List<String> setCommand() {
    List<String> words = new ArrayList<>(List.of("RING", "KEYSPACE", "SET", prefix()));
    if (!isOfAllDatabases()) {
      words.addAll(List.of("db", get("db")));
    }
    words.addAll(settings());
    return words;
  }

  /**
   * Only as much of it as decides what a key shows, takes and promises, and whether a flush deletes
   * it.
   */
  private Keyspace forReading() {
    Map<String, String> options = new HashMap<>(pairs);
    options.keySet().retainAll(Set.of(KeyspaceOptions.FLUSH, KeyspaceOptions.CONSISTENCY));
    return new Keyspace(
            isOfAllDatabases() ? Database.ALL : Integer.parseInt(get("db")),
            prefix(),
            1,
            1,
            1,
            Keyspace.Conflicts.valueOf(get("conflicts").toUpperCase(Locale.ROOT)),
            0,
            get("fsync").equals("always") && !get("durable-replicas").equals("1")
                ? Keyspace.Fsync.ALWAYS
                : Keyspace.Fsync.NO)
        .with(KeyspaceOptions.DEFAULTS.with(options));
  }
}
