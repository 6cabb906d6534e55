package io.cartwheel.cluster.ring;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Gives every key a value, by the rule that picks its keyspace: the longest prefix wins, and then
 * the one that names the key's database. Maps that give all keys the same values are equal.
 * Immutable.
 */
public final class PrefixMap<T> {
  /**
   * @param database or {@link Database#ALL}
   */
  public record Rule<T>(int database, String prefix, T value) {
    /** Its keys, in words for an operator. */
    public String keys() {
      return (prefix.isEmpty()
              ? "keys of the default keyspace"
              : "keys with the prefix '" + prefix + "'")
          + (database == Database.ALL ? "" : " in database " + database);
    }
  }

  /** The last match wins, and the first rule matches every key. */
  private final List<Rule<T>> rules = new ArrayList<>();

  private final List<byte[]> prefixes = new ArrayList<>();

  private PrefixMap() {}

  public static <T> PrefixMap<T> of(T otherwise, List<Rule<T>> rules) {
    PrefixMap<T> given = new PrefixMap<>();
    given.add(new Rule<>(Database.ALL, "", otherwise));
    rules.stream()
        .sorted(
            Comparator.<Rule<T>, String>comparing(Rule::prefix).thenComparingInt(Rule::database))
        .forEach(given::add);
    return given.combine(given, (value, same) -> value);
  }

  public static <T> PrefixMap<T> from(Keyspaces keyspaces, Function<Keyspace, T> setting) {
    return of(
        setting.apply(keyspaces.at(Database.ALL, "")),
        keyspaces.all().stream()
            .map(one -> new Rule<>(one.database(), one.prefix(), setting.apply(one)))
            .toList());
  }

  private void add(Rule<T> rule) {
    rules.add(rule);
    prefixes.add(rule.prefix.getBytes(UTF_8));
  }

  /** Each after those that enclose it, and none that changes nothing. */
  public List<Rule<T>> rules() {
    return Collections.unmodifiableList(rules);
  }

  public T get(int database, byte[] key) {
    return ruleOf(database, key).value;
  }

  public Rule<T> ruleOf(int database, byte[] key) {
    for (int i = rules.size() - 1; i > 0; i--) {
      Rule<T> rule = rules.get(i);
      if ((rule.database == Database.ALL || rule.database == database)
          && startsWith(key, prefixes.get(i))) {
        return rule;
      }
    }
    return rules.get(0);
  }

  /** The rules that apply to some key with this prefix, in one database or {@link Database#ALL}. */
  public List<Rule<T>> within(int database, byte[] prefix) {
    Set<Rule<T>> found = new LinkedHashSet<>();
    for (int one :
        database == Database.ALL
            ? rules.stream().map(Rule::database).distinct().toList()
            : List.of(database)) {
      found.add(ruleOf(one, prefix));
      prefixes.stream()
          .filter(longer -> startsWith(longer, prefix))
          .forEach(longer -> found.add(ruleOf(one, longer)));
    }
    return List.copyOf(found);
  }

  /** Gives each key a function of its values in both maps. */
  public <U, R> PrefixMap<R> combine(PrefixMap<U> other, BiFunction<T, U, R> function) {
    SortedSet<String> allPrefixes = new TreeSet<>();
    SortedSet<Integer> databases = new TreeSet<>();
    for (Rule<?> rule : Stream.concat(rules.stream(), other.rules.stream()).toList()) {
      allPrefixes.add(rule.prefix);
      databases.add(rule.database);
    }
    PrefixMap<R> result = new PrefixMap<>();
    for (String prefix : allPrefixes) {
      byte[] key = prefix.getBytes(UTF_8);
      for (int database : databases) {
        R value = function.apply(get(database, key), other.get(database, key));
        if (result.rules.isEmpty() || !result.get(database, key).equals(value)) {
          result.add(new Rule<>(database, prefix, value));
        }
      }
    }
    return result;
  }

  private static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  @Override
  public boolean equals(Object object) {
    return object instanceof PrefixMap<?> that && rules.equals(that.rules);
  }

  @Override
  public int hashCode() {
    return rules.hashCode();
  }

  @Override
  public String toString() {
    return rules.toString();
  }
}
