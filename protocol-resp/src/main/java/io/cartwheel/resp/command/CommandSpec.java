package io.cartwheel.resp.command;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.acl.CommandCatalog;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One command as data; also what COMMAND answers. Made by {@link #command} and {@link #subcommand}.
 *
 * @param name in lower case; a subcommand's is {@code client|list}
 * @param arity as in Redis: exact, or minus the least number of words
 * @param flags Redis's words: write, readonly, fast, loading, stale, noscript, no_auth, admin...
 * @param isWrite whether write is among them
 * @param replyLength how long its reply can be
 * @param hasUnboundedReply whether its reply can be far longer than the values of its keys
 * @param firstKey index of the first key, 0 for none
 * @param lastKey index of the last, negative counted from the end
 * @param keyStep from key to key
 * @param movableKeys finds the indexes of further keys, none if the words are wrong; null if there
 *     never are any
 * @param acrossDatabases for a command that reaches into a second database: makes all its keys from
 *     those among its words; else null
 * @param keySpecs what clients are told of the keys
 * @param order how the command keeps its place among those of its connection
 * @param aclCategories Redis's words without the at sign; those that follow from the flags are
 *     among them
 * @param tips Redis's hints for clients and proxies
 * @param docs for COMMAND DOCS
 * @param handler null for a command that has only subcommands
 * @param subcommands empty for none
 */
public record CommandSpec(
    String name,
    int arity,
    Set<String> flags,
    boolean isWrite,
    ReplyLength replyLength,
    boolean hasUnboundedReply,
    int firstKey,
    int lastKey,
    int keyStep,
    @Nullable Function<byte[][], IntStream> movableKeys,
    @Nullable BiFunction<List<Key>, byte[][], List<Key>> acrossDatabases,
    List<KeySpec> keySpecs,
    Order order,
    Set<String> aclCategories,
    List<String> tips,
    Docs docs,
    @Nullable Handler handler,
    List<CommandSpec> subcommands) {

  /** The key flag that says that the others depend on the command's options. */
  public static final String VARIABLE_FLAGS = "variable_flags";

  /** How a command keeps its place among those of its connection. */
  public enum Order {
    /**
     * Affects the reading of later commands: takes effect as soon as it is read, whatever else
     * waits; its reply keeps its place.
     */
    READING,
    /**
     * Concerns only this connection or this node: takes effect after all earlier ones were begun.
     */
    LOCAL,
    /** Waits for the earlier commands on its keys. */
    KEYS,
    /** The same for EXEC and WATCH, which take along a {@link Transaction.Block}. */
    BLOCK,
    /**
     * Waits for all earlier commands, since it may tell of their effects; for other messages only
     * until they have begun.
     */
    MESSAGE,
    /** Waits for all earlier commands, and all later ones wait for it. */
    ALL,
    /**
     * The same, and no later command is even read before it is answered: it changes what they mean.
     */
    ALONE,
    /**
     * Like {@link #ALONE}, for an administrator's command. It can be in a transaction, and does not
     * count against the concurrency limit.
     */
    ADMIN,
    /**
     * Like {@link #ALL}, for a script: it may publish, and use keys that it has not declared. It
     * can be in a transaction.
     */
    SCRIPT,
    /** Like {@link #ALL}, for a command that may block for any time; it can be in a transaction. */
    WAITING
  }

  /**
   * @param summary one sentence of our own
   * @param since Redis's version of it, or ours
   * @param group string, bitmap, hyperloglog, generic, connection, server, cluster, ring
   * @param complexity as O(...)
   * @param arguments the syntax in redis-cli's notation, without the name
   */
  public record Docs(
      String summary, String since, String group, String complexity, String arguments) {}

  /** Whether the command may have this many words, its name included. */
  public boolean fits(int argc) {
    return arity >= 0 ? argc == arity : argc >= -arity;
  }

  /** The order of one call: one that will not wait need not hold up commands on other keys. */
  public Order orderOf(byte[][] argv) {
    if ((order != Order.WAITING && movableKeys == null) || handler == null || !fits(argv.length)) {
      return order;
    } else if (order == Order.WAITING) {
      return handler.mayWait(argv) ? order : Order.KEYS;
    }
    return handler.reachesBeyondKeys(argv) ? Order.ALONE : order;
  }

  public boolean hasKeys() {
    return firstKey > 0 || movableKeys != null;
  }

  public boolean has(String flag) {
    return flags.contains(flag);
  }

  /** Whether MONITOR shows it. */
  public boolean isShownToMonitors() {
    return !has("admin") && (!has("skip_monitor") || order() == Order.SCRIPT);
  }

  /** What is done to the first key, as {@link KeySpec#flags}. */
  public Set<String> keyFlags() {
    return keySpecs.isEmpty() ? Set.of() : keySpecs.get(0).flags();
  }

  /** Whether this call's reply may be as long as stored data. */
  public boolean mayHaveLongReply(byte[][] argv) {
    return replyLength.mayBeLong(argv);
  }

  /** What a call of this command wants done; if its words are wrong, the answer that says so. */
  @SuppressWarnings("NullAway") // A command without a handler of its own is refused before.
  public Plan plan(Call call) {
    try {
      return handler.plan(call);
    } catch (ReplyException e) {
      return new Plan.Local(new Plan.Refusal(e.reply()));
    }
  }

  /**
   * The keys that a command uses, possibly with repeats.
   *
   * @param argv its words, which it {@link #fits}
   * @param database that its client has selected
   */
  public List<Key> keysOf(byte[][] argv, int database) {
    List<Key> named = namedKeys(argv, database);
    return acrossDatabases == null ? named : acrossDatabases.apply(named, argv);
  }

  /** The same, but only one for each word that is a key, and all in this database. */
  public List<Key> namedKeys(byte[][] argv, int database) {
    if (!hasKeys()) {
      return List.of();
    }
    int last = lastKeyIn(argv);

    if (last == firstKey && movableKeys == null) {
      return List.of(new Key(database, argv[last]));
    }
    List<Key> keys = new ArrayList<>();
    keyPositions(argv).forEach(i -> keys.add(new Key(database, argv[i])));
    return keys;
  }

  /** The same command, with its handler and those of its subcommands wrapped. */
  public CommandSpec withHandlers(UnaryOperator<Handler> wrap) {
    return copy(
        replyLength,
        handler == null ? null : wrap.apply(handler),
        subcommand -> subcommand.withHandlers(wrap));
  }

  /** The same command and subcommands, with the length of reply that each name maps to. */
  public CommandSpec withReplyLengths(Function<String, ReplyLength> lengthOf) {
    return copy(lengthOf.apply(name), handler, subcommand -> subcommand.withReplyLengths(lengthOf));
  }

  private CommandSpec copy(
      ReplyLength length, @Nullable Handler newHandler, UnaryOperator<CommandSpec> change) {
    return new CommandSpec(
        name,
        arity,
        flags,
        isWrite,
        length,
        hasUnboundedReply,
        firstKey,
        lastKey,
        keyStep,
        movableKeys,
        acrossDatabases,
        keySpecs,
        order,
        aclCategories,
        tips,
        docs,
        newHandler,
        subcommands.stream().map(change).toList());
  }

  /** Where the {@link #namedKeys} are among the words. */
  public IntStream keyPositions(byte[][] argv) {
    int last = lastKeyIn(argv);
    IntStream fixed = IntStream.iterate(firstKey, i -> i > 0 && i <= last, i -> i + keyStep);
    return movableKeys == null ? fixed : IntStream.concat(fixed, movableKeys.apply(argv));
  }

  private int lastKeyIn(byte[][] argv) {
    return Math.min(lastKey >= 0 ? lastKey : argv.length + lastKey, argv.length - 1);
  }

  /** The subcommand of this name, in any case, without the command's own; or null. */
  public @Nullable CommandSpec subcommand(byte[] word) {
    for (CommandSpec candidate : subcommands) {
      if (Args.equal(word, candidate.name, name.length() + 1)) {
        return candidate;
      }
    }
    return null;
  }

  /** Begins a command. */
  public static Builder command(String name, int arity) {
    return new Builder(name, arity);
  }

  /** As {@link #command(String, int)}, with its {@link Docs#group} and {@link Docs#since}. */
  public static Builder command(String name, int arity, String group, String since) {
    return command(name, arity).group(group).since(since);
  }

  /** Begins a subcommand; the command's own name counts in the arity, as in Redis. */
  public static Builder subcommand(String command, String name, int arity) {
    return new Builder(command + "|" + name, arity);
  }

  /**
   * Collects the parts of a command. What is not given is empty; the order follows from the keys
   * and the categories.
   */
  public static final class Builder {
    private static final List<String> CATEGORY_GROUPS =
        List.of(
            "string",
            "bitmap",
            "hyperloglog",
            "connection",
            "hash",
            "set",
            "list",
            "stream",
            "geo",
            "json",
            "bloom");

    private final String name;
    private final int arity;
    private Set<String> flags = Set.of();
    private boolean hasUnboundedReply;
    private int firstKey;
    private int lastKey;
    private int keyStep;
    private @Nullable Function<byte[][], IntStream> movableKeys;
    private @Nullable BiFunction<List<Key>, byte[][], List<Key>> acrossDatabases;
    private final List<KeySpec> keySpecs = new ArrayList<>();
    private @Nullable Order order;
    private final Set<String> aclCategories = new TreeSet<>();
    private List<String> tips = List.of();
    private String since = "0.1.0";
    private String group = "generic";
    private String complexity = "O(1)";
    private String arguments = "";
    private List<CommandSpec> subcommands = List.of();

    private Builder(String name, int arity) {
      this.name = name.toLowerCase(Locale.ROOT);
      this.arity = arity;
    }

    public Builder flags(String... words) {
      flags = sorted(words);
      return this;
    }

    /** One key, the first word after the name. */
    public Builder key(String... keyFlagWords) {
      return keys(1, 1, 1, keyFlagWords);
    }

    public Builder keys(int first, int last, int step, String... keyFlagWords) {
      firstKey = first;
      lastKey = last;
      keyStep = step;
      keySpecs.clear();
      keySpecs.add(new KeySpec.Range(first, last, step, sorted(keyFlagWords)));
      return this;
    }

    /** The words after the keys so far, up to this index, are keys with other flags. */
    public Builder thenKeys(int last, String... keyFlagWords) {
      keySpecs.add(new KeySpec.Range(lastKey + 1, last, 1, sorted(keyFlagWords)));
      lastKey = last;
      return this;
    }

    /** The word at this index says how many keys follow it. */
    public Builder countedKeys(int at, String... keyFlagWords) {
      return movableKeys(
          argv -> {
            long count = RedisNumbers.parseLong(argv[at]).orElse(0);
            return count < 1 || count >= argv.length - at
                ? IntStream.empty()
                : IntStream.rangeClosed(at + 1, at + (int) count);
          },
          new KeySpec.Counted(at, sorted(keyFlagWords)));
    }

    /**
     * @param told to clients, who cannot run the function
     */
    public Builder movableKeys(Function<byte[][], IntStream> indexesInWords, KeySpec... told) {
      keySpecs.addAll(List.of(told));
      movableKeys = indexesInWords;
      return this;
    }

    public Builder acrossDatabases(BiFunction<List<Key>, byte[][], List<Key>> allKeys) {
      acrossDatabases = allKeys;
      return this;
    }

    public Builder order(Order value) {
      order = value;
      return this;
    }

    public Builder unboundedReply() {
      hasUnboundedReply = true;
      return this;
    }

    /** Categories beyond those that follow from the flags. */
    public Builder acl(String... categories) {
      if (!CommandCatalog.CATEGORIES.containsAll(List.of(categories))) {
        throw new IllegalArgumentException(name + " has an unknown category");
      }
      aclCategories.addAll(List.of(categories));
      return this;
    }

    public Builder tips(String... words) {
      tips = List.of(words);
      return this;
    }

    public Builder since(String version) {
      since = version;
      return this;
    }

    /** Also the ACL category of that name, where Redis has one. */
    public Builder group(String value) {
      group = value;
      return this;
    }

    public Builder complexity(String value) {
      complexity = value;
      return this;
    }

    /** The syntax in redis-cli's notation, without the name. */
    public Builder arguments(String notation) {
      arguments = notation;
      return this;
    }

    public Builder subcommands(List<CommandSpec> specs) {
      subcommands = List.copyOf(specs);
      return this;
    }

    /**
     * @param summary one sentence of our own
     * @param handler null for a command that has only subcommands
     */
    public CommandSpec build(String summary, @Nullable Handler handler) {

      return new CommandSpec(
          name,
          arity,
          flags,
          flags.contains("write"),
          ReplyLength.ANY,
          hasUnboundedReply,
          firstKey,
          lastKey,
          keyStep,
          movableKeys,
          acrossDatabases,
          List.copyOf(keySpecs),
          order != null ? order : defaultOrder(),
          allCategories(),
          tips,
          new Docs(summary, since, group, complexity, arguments),
          handler,
          subcommands);
    }

    private Order defaultOrder() {
      if (firstKey > 0 || movableKeys != null) {
        return Order.KEYS;
      }
      return allCategories().contains("admin") ? Order.ADMIN : Order.LOCAL;
    }

    /** In order, as COMMAND shows them, but looked up by hash: that happens for every command. */
    private static Set<String> sorted(String... words) {
      return new LinkedHashSet<>(new TreeSet<>(List.of(words)));
    }

    /** As Redis derives them from the flags. */
    private Set<String> allCategories() {
      Set<String> all = new TreeSet<>(aclCategories);
      if (flags.contains("write")) {
        all.add("write");
      }
      if (flags.contains("readonly") && !all.contains("scripting")) {
        all.add("read");
      }
      if (flags.contains("admin")) {
        all.addAll(List.of("admin", "dangerous"));
      }
      if (flags.contains("blocking")) {
        all.add("blocking");
      }
      all.add(flags.contains("fast") ? "fast" : "slow");
      if (subcommands.isEmpty() && CATEGORY_GROUPS.contains(group)) {
        all.add(group);
      }
      // SORT is of that group too, but not for keys of any type.
      if (firstKey > 0 && group.equals("generic") && !all.contains("list")) {
        all.add("keyspace");
      }
      return new LinkedHashSet<>(all);
    }
  }
}
