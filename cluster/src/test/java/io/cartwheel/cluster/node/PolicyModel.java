package io.cartwheel.cluster.node;

import io.cartwheel.cluster.ring.Database;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the manual says of RING KEYSPACE, key by key and in plain texts. Every prefix is also a key,
 * so that these keys stand for all others.
 */
final class PolicyModel {
  static final List<String> PREFIXES = List.of("", "a", "ab", "abc", "b");
  static final List<Integer> DATABASES = List.of(Database.ALL, 0, 1, 2);

  /** A keyspace's name, or a key. Database 3 has no keyspaces of its own. */
  record Name(int database, String text) {}

  static final List<Name> KEYS =
      List.of(0, 1, 2, 3).stream()
          .flatMap(db -> PREFIXES.stream().map(text -> new Name(db, text)))
          .toList();

  private final Map<Name, Map<String, String>> keyspaces;

  PolicyModel(Map<Name, Map<String, String>> keyspaces) {
    this.keyspaces = new LinkedHashMap<>(keyspaces);
  }

  List<Name> names() {
    return List.copyOf(keyspaces.keySet());
  }

  Name sourceOf(Name key) {
    return keyspaces.keySet().stream()
        .filter(name ->
            key.text.startsWith(name.text)
                && (name.database == key.database || name.database == Database.ALL))
        .max(
            Comparator.comparingInt((Name name) -> name.text.length())
                .thenComparing(name -> name.database != Database.ALL))
        .orElseThrow();
  }

  Map<String, String> of(Name key) {
    return new TreeMap<>(keyspaces.get(sourceOf(key)));
  }

  /** Null if the command must be refused. */
  PolicyModel set(Name name, Map<String, String> named) {
    PolicyModel next = new PolicyModel(keyspaces);
    next.keyspaces.put(name, edited(name, name, named));
    boolean altersOnlyNamed =
        KEYS.stream()
            .allMatch(key ->
                next.of(key)
                    .equals(next.sourceOf(key).equals(name) ? edited(key, name, named) : of(key)));
    return altersOnlyNamed && isValid(next.of(name)) ? next : null;
  }

  private Map<String, String> edited(Name key, Name keyspace, Map<String, String> named) {
    Map<String, String> settings = of(key);
    boolean isNew = !keyspaces.containsKey(keyspace);
    if (isNew) {
      settings.put("max-size", "0");
    }
    settings.putAll(impliedBy(named.getOrDefault("consistency", settings.get("consistency"))));
    settings.putAll(named);
    boolean needsEventual =
        !settings.get("max-size").equals("0") || settings.get("conflicts").equals("siblings");
    if (isNew && needsEventual && !named.containsKey("consistency")) {
      settings.put("consistency", "eventual");
    }
    return settings;
  }

  /** Null if the command must be refused. */
  PolicyModel delete(Name name) {
    PolicyModel next = new PolicyModel(keyspaces);
    if (name.equals(new Name(Database.ALL, "")) || next.keyspaces.remove(name) == null) {
      return null;
    }
    return KEYS.stream()
            .anyMatch(
                key -> sourceOf(key).equals(name) && !next.of(key).get("max-size").equals("0"))
        ? null
        : next;
  }

  /** A key's settings while the change from an earlier state waits for a member. */
  Map<String, String> waitingSince(PolicyModel earlier, Name key) {
    Map<String, String> settings = of(key);
    List.of("n", "r", "w", "consistency")
        .forEach(name -> settings.put(name, earlier.of(key).get(name)));
    settings.putAll(impliedBy(settings.get("consistency")));
    if (level(settings) > 0) {
      settings.put("max-size", "0");
    }
    return settings;
  }

  boolean needsAllMembersSince(PolicyModel earlier) {
    return KEYS.stream()
        .anyMatch(key ->
            !quorums(of(key)).equals(quorums(earlier.of(key)))
                || level(of(key)) > level(earlier.of(key)));
  }

  private static Map<String, String> impliedBy(String level) {
    return switch (level) {
      case "linearizable" ->
          Map.of("conflicts", "newest", "n", "3", "r", "2", "w", "2", "fsync", "always");
      case "transactional" -> Map.of("conflicts", "newest");
      default -> Map.of();
    };
  }

  /** For n up to 3. */
  private static boolean isValid(Map<String, String> settings) {
    List<Integer> quorums = quorums(settings);
    if (level(settings) == 0) {
      return quorums.stream().allMatch(size -> size <= quorums.get(0));
    }
    return quorums.equals(List.of(3, 2, 2))
        && settings.get("max-size").equals("0")
        && settings.entrySet().containsAll(impliedBy(settings.get("consistency")).entrySet());
  }

  private static List<Integer> quorums(Map<String, String> settings) {
    return List.of("n", "r", "w").stream().map(settings::get).map(Integer::valueOf).toList();
  }

  private static int level(Map<String, String> settings) {
    return List.of("eventual", "transactional", "linearizable")
        .indexOf(settings.get("consistency"));
  }
}
