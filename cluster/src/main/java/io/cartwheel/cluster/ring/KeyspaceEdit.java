package io.cartwheel.cluster.ring;

import io.cartwheel.cluster.ring.Keyspace.Conflicts;
import io.cartwheel.cluster.ring.Keyspace.Fsync;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings that an operator names for a prefix, and what setting or deleting it does to the
 * keyspaces. Bad input throws {@link IllegalArgumentException} with a message for the operator.
 */
public final class KeyspaceEdit {
  /** Every request looks its key up among all keyspaces, and one message holds them all. */
  public static final int MAX_KEYSPACES = 256;

  public static final int MAX_PREFIX_BYTES = 256;

  private static final long DAY_MILLIS = 86_400_000;
  private static final long MAX_TTL_MILLIS = 100 * 365 * DAY_MILLIS;
  private static final Pattern DURATION = Pattern.compile("(\\d{1,13})(ms|s|m|h|d)");

  private final String prefix;
  private final Map<String, String> options = new TreeMap<>();
  private int database = Database.ALL;
  private boolean hasSettings;
  private @Nullable Integer n;
  private @Nullable Integer r;
  private @Nullable Integer w;
  private @Nullable Conflicts conflicts;
  private @Nullable Long ttlMillis;
  private @Nullable Fsync fsync;
  private @Nullable Boolean syncsOne;

  /**
   * @param words names and values in turn, of settings and of {@code db}
   * @param databases how many there are
   */
  public KeyspaceEdit(String prefix, List<String> words, int databases) {
    this.prefix = prefix;
    if (words.size() % 2 != 0) {
      throw refused("syntax error");
    }
    for (int i = 0; i < words.size(); i += 2) {
      String name = words.get(i).toLowerCase(Locale.ROOT);
      String value = words.get(i + 1).toLowerCase(Locale.ROOT);
      hasSettings |= !name.equals("db");
      if (name.equals("db")) {
        database = number(name, value, 0, databases - 1);
      } else if (KeyspaceOptions.NAMES.contains(name)) {
        options.put(name, value);
      } else {
        set(name, value);
      }
    }
  }

  private void set(String name, String value) {
    switch (name) {
      case "n" -> n = number(name, value, 1, Keyspace.MAX_N);
      case "r" -> r = number(name, value, 1, Keyspace.MAX_N);
      case "w" -> w = number(name, value, 1, Keyspace.MAX_N);
      case "conflicts" ->
          conflicts = Conflicts.valueOf(oneOf(name, value, "tokens", "siblings", "newest"));
      case "default-ttl" -> ttlMillis = duration(value);
      case "fsync" -> fsync = Fsync.valueOf(oneOf(name, value, "always", "everysec", "no"));
      case "durable-replicas" -> syncsOne = oneOf(name, value, "all", "1").equals("1");
      case "engine" -> throw refused("a keyspace's engine is set in each node's configuration");
      default -> throw refused("syntax error");
    }
  }

  private static int number(String name, String value, int min, int max) {
    int number = value.matches("\\d{1,9}") ? Integer.parseInt(value) : -1;
    if (number < min || number > max) {
      throw refused(name + " must be from " + min + " to " + max);
    }
    return number;
  }

  private static String oneOf(String name, String value, String... allowed) {
    if (!List.of(allowed).contains(value)) {
      throw refused(name + " must be one of: " + String.join(", ", allowed));
    }
    return value.toUpperCase(Locale.ROOT);
  }

  private static long duration(String value) {
    Matcher parts = DURATION.matcher(value.equals("0") ? "0s" : value);
    if (parts.matches()) {
      long count = Long.parseLong(parts.group(1));
      long unit =
          switch (parts.group(2)) {
            case "d" -> DAY_MILLIS;
            case "h" -> 3_600_000;
            case "m" -> 60_000;
            case "s" -> 1_000;
            default -> 1;
          };
      if (count <= MAX_TTL_MILLIS / unit) {
        return count * unit;
      }
    }
    throw refused("default-ttl must be 0, or up to 100 years in ms, s, m, h or d, such as 30m");
  }

  private static IllegalArgumentException refused(String reason) {
    return new IllegalArgumentException(reason);
  }

  /**
   * Settings that are not named stay as they are for these keys, also in a new keyspace. Only a
   * level that a new keyspace would inherit gives way, to a size limit or to siblings.
   *
   * @param defaults the cluster's. Under the safe ones, a new cache does not sync every write, and
   *     a change of the level keeps tokens working where it can
   */
  public UnaryOperator<Keyspaces> asSet(Defaults defaults) {
    if (!hasSettings) {
      throw refused("no setting given; RING HELP shows the forms of RING KEYSPACE");
    }
    return keyspaces -> {
      Keyspace old = keyspaces.at(database, prefix);
      UnaryOperator<Keyspace> named =
          keyspaces.all().contains(old)
              ? one -> applyTo(one, defaults)
              : one -> applyToInherited(one, defaults);
      Keyspace set = named.apply(old);
      String refusal = KeyspaceCheck.ofSideEffects(keyspaces, set, named);
      if (refusal != null) {
        throw refused(refusal);
      }
      Keyspaces edited = keyspaces.with(set);
      if (edited.all().size() > Math.max(MAX_KEYSPACES, keyspaces.all().size())) {
        throw refused("there can be at most " + MAX_KEYSPACES + " keyspaces");
      }
      return edited;
    };
  }

  /**
   * A level brings the settings that it fixes; {@link KeyspaceCheck} refuses named ones that
   * contradict it.
   */
  private Keyspace applyTo(Keyspace old, Defaults defaults) {
    Consistency level = old.options().with(options).consistency();
    boolean takesTokens =
        defaults == Defaults.SAFE
            && level != old.consistency()
            && (old.isLinearizable() || old.conflicts() == Conflicts.SIBLINGS);
    return withSettings((takesTokens ? old.with(Conflicts.TOKENS) : old).atLevel(level));
  }

  private Keyspace applyToInherited(Keyspace inherited, Defaults defaults) {
    Keyspace set = applyTo(inherited, defaults);
    if (defaults == Defaults.SAFE
        && set.isCache()
        && set.fsync() == Fsync.ALWAYS
        && fsync == null
        && syncsOne == null) {
      set = set.with(Fsync.EVERYSEC);
    }
    return set.needsEventual() && !options.containsKey(KeyspaceOptions.CONSISTENCY)
        ? set.atLevel(Consistency.EVENTUAL)
        : set;
  }

  private Keyspace withSettings(Keyspace old) {
    int copies = Objects.requireNonNullElse(n, old.n());
    int reads = Objects.requireNonNullElse(r, old.r());
    int writes = Objects.requireNonNullElse(w, old.w());
    if (reads > copies || writes > copies) {
      throw refused(
          "r and w must not exceed n, but would be n=" + copies + " r=" + reads + " w=" + writes);
    }
    return new Keyspace(
        database,
        prefix,
        copies,
        reads,
        writes,
        Objects.requireNonNullElse(conflicts, old.conflicts()),
        Objects.requireNonNullElse(ttlMillis, old.defaultTtlMillis()),
        fsyncFrom(old.fsync()),
        old.options().with(options),
        null);
  }

  private Fsync fsyncFrom(Fsync old) {
    Fsync mode = Objects.requireNonNullElse(fsync, old == Fsync.ONE ? Fsync.ALWAYS : old);
    if (mode != Fsync.ALWAYS && Boolean.TRUE.equals(syncsOne)) {
      throw refused("durable-replicas 1 needs fsync always");
    }
    boolean isOne = Objects.requireNonNullElse(syncsOne, old == Fsync.ONE);
    return mode == Fsync.ALWAYS && isOne ? Fsync.ONE : mode;
  }

  public UnaryOperator<Keyspaces> asDelete() {
    if (hasSettings) {
      throw refused("syntax error");
    } else if (prefix.isEmpty() && database == Database.ALL) {
      throw refused("the default keyspace cannot be deleted");
    }
    return keyspaces -> {
      Keyspaces edited = keyspaces.without(database, prefix);
      if (edited.equals(keyspaces)) {
        throw refused("no such keyspace, see RING KEYSPACE LIST");
      }
      return edited;
    };
  }
}
