package io.cartwheel.resp.command;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** All commands of this server by name. Immutable. */
public final class CommandTable {
  private final Map<String, CommandSpec> byName = new TreeMap<>();
  private final Map<String, CommandSpec> byFullName = new HashMap<>();

  /**
   * Buckets by a hash of the lower-case name, so that no string has to be made to find a command.
   */
  private final CommandSpec[][] buckets = new CommandSpec[1024][];

  /**
   * @param commands makes all of them, given the table that they will be in, which some of them
   *     describe
   */
  public CommandTable(Function<CommandTable, List<CommandSpec>> commands) {
    for (CommandSpec command : commands.apply(this)) {
      if (byName.put(command.name(), command) != null) {
        throw new IllegalArgumentException("two commands named " + command.name());
      }
    }
    for (CommandSpec command : byName.values()) {
      byFullName.put(command.name(), command);
      command.subcommands().forEach(subcommand -> byFullName.put(subcommand.name(), subcommand));
      int bucket = bucketOf(command.name().getBytes(StandardCharsets.US_ASCII));
      CommandSpec[] before = buckets[bucket] == null ? new CommandSpec[0] : buckets[bucket];
      buckets[bucket] = Arrays.copyOf(before, before.length + 1);
      buckets[bucket][before.length] = command;
    }
  }

  /** The command of this name, in any case, or null. */
  public @Nullable CommandSpec find(byte[] name) {
    CommandSpec[] candidates = buckets[bucketOf(name)];
    if (candidates != null) {
      for (CommandSpec candidate : candidates) {
        if (Args.is(name, candidate.name())) {
          return candidate;
        }
      }
    }
    return null;
  }

  /** As {@link #find(byte[])}. */
  public @Nullable CommandSpec find(String name) {
    return find(name.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** The command or subcommand with exactly this {@link CommandSpec#name}, or null. */
  @Nullable CommandSpec named(String fullName) {
    return byFullName.get(fullName);
  }

  /** The command or subcommand that these words call, or null; only names are looked at. */
  public @Nullable CommandSpec resolve(byte[][] argv) {
    CommandSpec command = find(argv[0]);
    if (command == null || command.subcommands().isEmpty() || argv.length < 2) {
      return command;
    }
    return command.subcommand(argv[1]);
  }

  /** All, in order of their names. */
  public List<CommandSpec> all() {
    return new ArrayList<>(byName.values());
  }

  private int bucketOf(byte[] name) {
    int hash = 0;
    for (byte b : name) {
      hash = hash * 31 + Args.lower(b);
    }
    return (hash ^ (hash >>> 10)) & (buckets.length - 1);
  }
}
