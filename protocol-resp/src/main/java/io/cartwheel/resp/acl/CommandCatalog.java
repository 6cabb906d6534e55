package io.cartwheel.resp.acl;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The commands and categories that rules can name. Immutable. */
public final class CommandCatalog {
  /** In the order of Redis's ACL CAT. */
  public static final List<String> CATEGORIES =
      List.of(
          ("keyspace read write set sortedset list hash string bitmap hyperloglog geo stream pubsub"
                  + " admin fast slow blocking dangerous connection transaction scripting json"
                  + " bloom")
              .split(" "));

  private final Map<String, Command> byName = new TreeMap<>();

  /**
   * @param name in lower case; a subcommand's is {@code client|list}
   */
  public record Command(String name, Set<String> categories, boolean hasSubcommands) {}

  /**
   * @param commands with their subcommands
   */
  public CommandCatalog(List<Command> commands) {
    commands.forEach(command -> byName.put(command.name, command));
  }

  /** In order of their names, so that a command comes before its subcommands. */
  public Collection<Command> commands() {
    return byName.values();
  }

  /**
   * Checks what follows the sign of a command rule, in lower case: a category, a command, a
   * subcommand, or a command with its first argument, which can only be allowed.
   */
  void check(String target, boolean allows) throws RuleException {
    boolean isKnown =
        target.startsWith("@")
            ? CATEGORIES.contains(target.substring(1))
            : byName.containsKey(target);
    if (isKnown || ForeignNames.contain(target)) {
      return;
    }
    int bar = target.lastIndexOf('|');
    Command command = allows && bar >= 0 ? byName.get(target.substring(0, bar)) : null;
    if (command == null || command.hasSubcommands) {
      throw new RuleException("Unknown command or category name in ACL");
    } else if (command.name.contains("|")) {
      throw new RuleException("Allowing first-arg of a subcommand is not supported");
    } else if (bar == target.length() - 1) {
      throw RuleException.syntax();
    }
  }
}
