package io.cartwheel.resp.command.ring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspace.Conflicts;
import io.cartwheel.cluster.ring.Keyspace.Fsync;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The arguments of RING KEYSPACE SET and DEL, and what they do to the keyspaces. */
final class KeyspaceEdit {
  /** Every request looks its key up among all keyspaces, and one message holds them all. */
  private static final int MAX_KEYSPACES = 256;

  private static final int MAX_PREFIX_BYTES = 256;
  private static final long DAY_MILLIS = 86_400_000;
  private static final long MAX_TTL_MILLIS = 100 * 365 * DAY_MILLIS;
  private static final Pattern DURATION = Pattern.compile("(\\d{1,13})(ms|s|m|h|d)");
  private static final Map<String, Long> UNIT_MILLIS =
      Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", DAY_MILLIS);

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

  private KeyspaceEdit(String prefix) {
    this.prefix = prefix;
  }

  /** Reads the prefix, and the options after it. */
  static KeyspaceEdit parse(Call call) throws ReplyException {
    KeyspaceEdit edit = new KeyspaceEdit(prefix(call.arg(3)));
    if (call.argc() % 2 != 0) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    for (int i = 4; i < call.argc(); i += 2) {
      String name = Args.text(call.arg(i)).toLowerCase(Locale.ROOT);
      String value = Args.text(call.arg(i + 1)).toLowerCase(Locale.ROOT);
      if (name.equals("db")) {
        edit.database = number(name, value, 0, call.services().config().databases() - 1);
      } else if (KeyspaceOptions.NAMES.contains(name)) {
        edit.hasSettings = true;
        edit.options.put(name, Args.text(call.arg(i + 1)));
      } else {
        edit.set(name, value);
      }
    }
    return edit;
  }

  static String prefix(byte[] word) throws ReplyException {
    String text = new String(word, UTF_8);
    if (word.length > MAX_PREFIX_BYTES || !Arrays.equals(word, text.getBytes(UTF_8))) {
      throw refused("a prefix is UTF-8 text of at most " + MAX_PREFIX_BYTES + " bytes");
    }
    return text.equals("default") ? "" : text;
  }

  private void set(String name, String value) throws ReplyException {
    hasSettings = true;
    switch (name) {
      case "n" -> n = number(name, value, 1, Keyspace.MAX_N);
      case "r" -> r = number(name, value, 1, Keyspace.MAX_N);
      case "w" -> w = number(name, value, 1, Keyspace.MAX_N);
      case "conflicts" -> conflicts = Conflicts.valueOf(oneOf(name, value, "siblings", "newest"));
      case "default-ttl" -> ttlMillis = duration(value);
      case "fsync" -> fsync = Fsync.valueOf(oneOf(name, value, "always", "everysec", "no"));
      case "durable-replicas" -> syncsOne = oneOf(name, value, "all", "1").equals("1");
      case "engine" -> throw refused("a keyspace's engine is set in each node's configuration");
      default -> throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
  }

  private static int number(String name, String value, int min, int max) throws ReplyException {
    int number = value.matches("\\d{1,9}") ? Integer.parseInt(value) : -1;
    if (number < min || number > max) {
      throw refused(name + " must be from " + min + " to " + max);
    }
    return number;
  }

  private static String oneOf(String name, String value, String... allowed) throws ReplyException {
    if (!List.of(allowed).contains(value)) {
      throw refused(name + " must be one of: " + String.join(", ", allowed));
    }
    return value.toUpperCase(Locale.ROOT);
  }

  private static long duration(String value) throws ReplyException {
    Matcher parts = DURATION.matcher(value.equals("0") ? "0s" : value);
    if (parts.matches()) {
      long count = Long.parseLong(parts.group(1));
      long unit = UNIT_MILLIS.getOrDefault(parts.group(2), 1L);
      if (count <= MAX_TTL_MILLIS / unit) {
        return count * unit;
      }
    }
    throw refused("default-ttl must be 0, or up to 100 years in ms, s, m, h or d, such as 30m");
  }

  private static ReplyException refused(String reason) {
    return new ReplyException(Reply.err(reason));
  }

  /** Settings that are not named stay as they are for these keys, also in a new keyspace. */
  UnaryOperator<Keyspaces> asSet() throws ReplyException {
    if (!hasSettings) {
      throw refused("no setting given; RING HELP shows the forms of RING KEYSPACE");
    }
    return keyspaces -> {
      Keyspaces edited = keyspaces.with(applyTo(keyspaces.at(database, prefix)));
      if (edited.all().size() > Math.max(MAX_KEYSPACES, keyspaces.all().size())) {
        throw new IllegalArgumentException("there can be at most " + MAX_KEYSPACES + " keyspaces");
      }
      return edited;
    };
  }

  /** A level brings the settings that it fixes; a named one that contradicts it is refused. */
  private Keyspace applyTo(Keyspace old) {
    Keyspace edited = withSettings(old.atLevel(old.options().with(options).consistency()));
    String refusal = edited.levelRefusal();
    if (refusal != null) {
      throw new IllegalArgumentException(refusal);
    }
    return edited;
  }

  private Keyspace withSettings(Keyspace old) {
    int copies = Objects.requireNonNullElse(n, old.n());
    int reads = Objects.requireNonNullElse(r, old.r());
    int writes = Objects.requireNonNullElse(w, old.w());
    if (reads > copies || writes > copies) {
      throw new IllegalArgumentException(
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
      throw new IllegalArgumentException("durable-replicas 1 needs fsync always");
    }
    boolean isOne = Objects.requireNonNullElse(syncsOne, old == Fsync.ONE);
    return mode == Fsync.ALWAYS && isOne ? Fsync.ONE : mode;
  }

  UnaryOperator<Keyspaces> asDelete() throws ReplyException {
    if (hasSettings) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    } else if (prefix.isEmpty() && database == Database.ALL) {
      throw refused("the default keyspace cannot be deleted");
    }
    return keyspaces -> {
      Keyspaces edited = keyspaces.without(database, prefix);
      if (edited.equals(keyspaces)) {
        throw new IllegalArgumentException("no such keyspace, see RING KEYSPACE LIST");
      }
      return edited;
    };
  }
}
