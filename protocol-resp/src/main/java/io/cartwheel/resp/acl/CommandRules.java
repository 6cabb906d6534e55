package io.cartwheel.resp.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which commands a selector allows: all or none, and then a list of exceptions, of which the last
 * that matches counts. They are kept by name, so a category also covers the commands that a later
 * release adds to it.
 */
record CommandRules(boolean allowsByDefault, List<Rule> rules) {
  static final CommandRules NONE = new CommandRules(false, List.of());
  static final CommandRules ALL = new CommandRules(true, List.of());

  /**
   * @param name of a category, a command, a subcommand, or {@code command|first-argument}
   */
  record Rule(boolean allows, boolean isCategory, String name) {
    private boolean matches(String command, Set<String> categories, byte @Nullable [] argument) {
      if (isCategory) {
        return categories.contains(name);
      }
      return command.equals(name)
          || isPartOf(command, name)
          || (argument != null && isPartOf(name, command) && endsWith(command, argument));
    }

    private boolean endsWith(String command, byte[] argument) {
      int from = command.length() + 1;
      return argument.length == name.length() - from
          && name.regionMatches(true, from, new String(argument, ISO_8859_1), 0, argument.length);
    }

    private boolean replaces(Rule earlier) {
      return isCategory == earlier.isCategory
          && (name.equals(earlier.name) || isPartOf(earlier.name, name));
    }

    private static boolean isPartOf(String part, String command) {
      return part.length() > command.length()
          && part.charAt(command.length()) == '|'
          && part.startsWith(command);
    }

    @Override
    public String toString() {
      return (allows ? "+" : "-") + (isCategory ? "@" : "") + name;
    }
  }

  boolean isAll() {
    return allowsByDefault && rules.stream().allMatch(Rule::allows);
  }

  boolean allow(String command, Set<String> categories, byte @Nullable [] firstArgument) {
    for (int i = rules.size() - 1; i >= 0; i--) {
      if (rules.get(i).matches(command, categories, firstArgument)) {
        return rules.get(i).allows;
      }
    }
    return allowsByDefault;
  }

  /**
   * @param target what follows the sign of a rule, in lower case
   */
  CommandRules with(boolean allows, String target) {
    boolean isCategory = target.startsWith("@");
    Rule rule = new Rule(allows, isCategory, isCategory ? target.substring(1) : target);
    List<Rule> next = new ArrayList<>(rules);
    next.removeIf(rule::replaces);
    next.add(rule);
    return new CommandRules(allowsByDefault, List.copyOf(next));
  }

  /** Allows only what both allow. It keeps the rules of one, so that it stays readable. */
  CommandRules intersection(CommandRules other, CommandCatalog catalog) {
    CommandRules first = without(other, catalog);
    CommandRules second = other.without(this, catalog);
    return first.rules.size() <= second.rules.size() ? first : second;
  }

  private CommandRules without(CommandRules other, CommandCatalog catalog) {
    CommandRules result = this;
    for (CommandCatalog.Command command : catalog.commands()) {
      String name = command.name();
      Set<String> categories = command.categories();
      boolean isBoth = allow(name, categories, null) && other.allow(name, categories, null);
      if (result.allow(name, categories, null) != isBoth) {
        result = result.with(isBoth, name);
      }
      if (!isBoth && !command.hasSubcommands()) {
        result = result.withFirstArguments(command, this, other);
      }
    }
    return result;
  }

  /** Of a command that is denied, allows exactly the first arguments that both others allow. */
  private CommandRules withFirstArguments(
      CommandCatalog.Command command, CommandRules one, CommandRules other) {
    String name = command.name();
    List<String> named =
        Stream.concat(one.rules.stream(), other.rules.stream())
            .map(Rule::name)
            .filter(part -> Rule.isPartOf(part, name))
            .toList();
    CommandRules result = named.isEmpty() ? this : with(false, name);
    for (String part : named) {
      byte[] argument = part.substring(name.length() + 1).getBytes(ISO_8859_1);
      if (one.allow(name, command.categories(), argument)
          && other.allow(name, command.categories(), argument)) {
        result = result.with(true, part);
      }
    }
    return result;
  }

  List<String> words() {
    List<String> words = new ArrayList<>(List.of(allowsByDefault ? "+@all" : "-@all"));
    rules.forEach(rule -> words.add(rule.toString()));
    return words;
  }

  void write(ByteWriter out) {
    out.writeBoolean(allowsByDefault)
        .writeList(
            rules,
            (to, rule) ->
                to.writeBoolean(rule.allows).writeBoolean(rule.isCategory).writeString(rule.name));
  }

  static CommandRules read(ByteReader in) {
    return new CommandRules(
        in.readBoolean(),
        in.readList(from -> new Rule(from.readBoolean(), from.readBoolean(), from.readString())));
  }
}
