package io.cartwheel.resp.command.connection;

import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.protocol.GlobPattern;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** COMMAND: the table describes itself. */
final class CommandCommands {
  private static final List<String> HELP =
      List.of(
          "COMMAND <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
          "(no subcommand)",
          "    Return details about all commands.",
          "COUNT",
          "    Return the total number of commands in this server.",
          "LIST [FILTERBY (MODULE <module-name> | ACLCAT <category> | PATTERN <pattern>)]",
          "    Return a list of all commands in this server.",
          "INFO [<command-name> ...]",
          "    Return details about multiple commands.",
          "    If no command names are given, details of all commands are returned.",
          "DOCS [<command-name> ...]",
          "    Return documentation details about multiple commands.",
          "    If no command names are given, documentation details for all",
          "    commands are returned.",
          "GETKEYS <full-command>",
          "    Return the keys from a full command.",
          "GETKEYSANDFLAGS <full-command>",
          "    Return the keys and the access flags from a full command.",
          "HELP",
          "    Print this help.");

  private static final String ALL_COMMANDS = "O(N) where N is the number of commands";

  private final CommandTable table;

  private CommandCommands(CommandTable table) {
    this.table = table;
  }

  /**
   * @param table of all commands, itself among them
   */
  static CommandSpec spec(CommandTable table) {
    return new CommandCommands(table).spec();
  }

  private CommandSpec spec() {
    return CommandSpec.command("command", -1)
        .flags("loading", "stale")
        .acl("connection")
        .tips("nondeterministic_output_order")
        .since("2.8.13")
        .group("server")
        .complexity(ALL_COMMANDS)
        .subcommands(subcommands())
        .build(
            "Returns details of all commands.",
            local(call ->
                new Reply.Array(table.all().stream().map(CommandDescription::info).toList())));
  }

  private List<CommandSpec> subcommands() {
    return List.of(
        part("count", 2, "2.8.13", "")
            .build(
                "Returns the number of commands.",
                local(call -> Reply.integer(table.all().size()))),
        part("docs", -2, "7.0.0", "[command-name [command-name ...]]")
            .complexity(ALL_COMMANDS)
            .tips("nondeterministic_output_order")
            .build("Returns the documentation of commands.", local(this::docs)),
        part("getkeys", -3, "2.8.13", "command [arg [arg ...]]")
            .build(
                "Returns the keys in a command.", local(call -> keys(call, (key, flags) -> key))),
        part("getkeysandflags", -3, "7.0.0", "command [arg [arg ...]]")
            .build(
                "Returns the keys in a command, and what is done to them.",
                local(call -> keys(call, (key, flags) -> new Reply.Array(List.of(key, flags))))),
        part("help", 2, "5.0.0", "").build("Lists the subcommands.", Help.lines(HELP)),
        part("info", -2, "2.8.13", "[command-name [command-name ...]]")
            .complexity(ALL_COMMANDS)
            .tips("nondeterministic_output_order")
            .build("Returns details of some commands.", local(this::info)),
        part(
                "list",
                -2,
                "7.0.0",
                "[FILTERBY <MODULE module-name | ACLCAT category | PATTERN pattern>]")
            .complexity(ALL_COMMANDS)
            .tips("nondeterministic_output_order")
            .build("Returns the names of commands.", local(this::list)));
  }

  private static CommandSpec.Builder part(String name, int arity, String since, String arguments) {
    return CommandSpec.subcommand("command", name, arity)
        .flags("loading", "stale")
        .acl("connection")
        .since(since)
        .group("server")
        .arguments(arguments);
  }

  /** A command or, as {@code client|list}, a subcommand; null if there is none of this name. */
  private @Nullable CommandSpec find(byte[] name) {
    String text = Args.text(name);
    int bar = text.indexOf('|');
    CommandSpec command = table.find(bar < 0 ? text : text.substring(0, bar));
    return bar < 0 || command == null
        ? command
        : command.subcommand(Arrays.copyOfRange(name, bar + 1, name.length));
  }

  private Reply info(Call call) {
    List<Reply> items = new ArrayList<>();
    if (call.argc() == 2) {
      table.all().forEach(spec -> items.add(CommandDescription.info(spec)));
    }
    for (int i = 2; i < call.argc(); i++) {
      CommandSpec spec = find(call.arg(i));
      items.add(spec == null ? Reply.NULL : CommandDescription.info(spec));
    }
    return new Reply.Array(items);
  }

  private Reply docs(Call call) {
    List<CommandSpec> asked = new ArrayList<>();
    if (call.argc() == 2) {
      asked.addAll(table.all());
    }
    for (int i = 2; i < call.argc(); i++) {
      CommandSpec spec = find(call.arg(i));
      if (spec != null) {
        asked.add(spec);
      }
    }
    List<Reply> items = new ArrayList<>();
    for (CommandSpec spec : asked) {
      items.add(Reply.bulk(spec.name()));
      items.add(CommandDescription.docs(spec));
    }
    return new Reply.Map(items);
  }

  private Reply list(Call call) {
    if (call.argc() != 2 && (call.argc() != 5 || !Args.is(call.arg(2), "filterby"))) {
      return Arguments.SYNTAX_ERROR;
    }
    Predicate<CommandSpec> filter = call.argc() == 2 ? spec -> true : filter(call);
    if (filter == null) {
      return Arguments.SYNTAX_ERROR;
    }
    List<Reply> names = new ArrayList<>();
    for (CommandSpec spec : table.all()) {
      add(spec, filter, names);
    }
    return new Reply.Array(names);
  }

  /** As in Redis, subcommands are in the list, whether or not their command is. */
  private static void add(CommandSpec spec, Predicate<CommandSpec> filter, List<Reply> names) {
    if (filter.test(spec)) {
      names.add(Reply.bulk(spec.name()));
    }
    spec.subcommands().forEach(part -> add(part, filter, names));
  }

  private static @Nullable Predicate<CommandSpec> filter(Call call) {
    if (Args.is(call.arg(3), "module")) {
      return spec -> false;
    }
    if (Args.is(call.arg(3), "aclcat")) {
      String category = Args.text(call.arg(4)).toLowerCase(Locale.ROOT);
      return spec -> spec.aclCategories().contains(category);
    }
    if (Args.is(call.arg(3), "pattern")) {
      GlobPattern pattern = new GlobPattern(call.arg(4), true);
      return spec -> pattern.matches(spec.name());
    }
    return null;
  }

  /** SET reads its key only if it has the word GET; the flags of no other command vary. */
  private static Set<String> keyFlags(Call call, CommandSpec spec) {
    if (!spec.keyFlags().contains(CommandSpec.VARIABLE_FLAGS)) {
      return spec.keyFlags();
    }
    // COMMAND GETKEYSANDFLAGS SET key value: options follow.
    for (int i = 5; i < call.argc(); i++) {
      if (Args.is(call.arg(i), "get")) {
        return Set.of("RW", "access", "update");
      }
    }
    return Set.of("OW", "update");
  }

  /**
   * @param reply makes what is answered of a key and its flags
   */
  private Reply keys(Call call, BinaryOperator<Reply> reply) {
    byte[][] words = Arrays.copyOfRange(call.argv(), 2, call.argc());
    CommandSpec spec = table.resolve(words);
    if (spec == null) {
      return Reply.err("Invalid command specified");
    } else if (!spec.hasKeys()) {
      return Reply.err("The command has no key arguments");
    } else if (!spec.fits(words.length)) {
      return Reply.err("Invalid number of arguments specified for command");
    }
    List<Reply> items = new ArrayList<>();
    for (Key key : spec.namedKeys(words, call.database())) {
      // Every command treats all keys after its first alike.
      Set<String> flags =
          items.isEmpty()
              ? keyFlags(call, spec)
              : spec.keySpecs().get(spec.keySpecs().size() - 1).flags();
      items.add(reply.apply(Reply.bulk(key.bytes()), CommandDescription.words("", flags)));
    }
    return items.isEmpty() && !spec.has("no_mandatory_keys")
        ? Reply.err("Invalid arguments specified for command")
        : new Reply.Array(items);
  }
}
