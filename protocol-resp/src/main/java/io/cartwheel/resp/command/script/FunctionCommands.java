package io.cartwheel.resp.command.script;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.FunctionStore;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.Library;
import io.cartwheel.resp.command.StoredLibraries;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.GlobPattern;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.FunctionPayload;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * FUNCTION. The subcommands that read or change libraries are ordered like commands on all keys: in
 * a MULTI a change ends the transaction, so that the commands after it see the change.
 */
final class FunctionCommands {
  private static final int MAX_SHOWN_BYTES = 128;
  private static final String ALL_SHARDS = "request_policy:all_shards";
  private static final String ALL_SUCCEEDED = "response_policy:all_succeeded";

  private final LibraryChanges changes;
  private final LongScripts longScripts;

  FunctionCommands(Engine engine, ScriptResources resources) {
    this.changes = new LibraryChanges(engine, resources);
    this.longScripts = resources.longScripts;
  }

  CommandSpec spec() {
    return CommandSpec.command("function", -2, "scripting", "7.0.0")
        .subcommands(subcommands())
        .build("Keeps libraries of functions for FCALL.", null);
  }

  private List<CommandSpec> subcommands() {
    return List.of(
        changing("load", -3, "denyoom", "noscript", "write")
            .complexity("O(N), N the length of the code")
            .arguments("[REPLACE] function-code")
            .build("Stores a library at all nodes.", changes::load),
        changing("delete", 3, "noscript", "write")
            .arguments("library-name")
            .build("Removes a library from all nodes.", LibraryChanges::delete),
        changing("flush", -2, "noscript", "write")
            .complexity("O(N), N the number of functions")
            .arguments("[ASYNC|SYNC]")
            .build("Removes all libraries from all nodes.", LibraryChanges::flush),
        changing("restore", -3, "denyoom", "noscript", "write")
            .complexity("O(N), N the length of the code")
            .arguments("serialized-value [FLUSH|APPEND|REPLACE]")
            .build("Loads the libraries of a FUNCTION DUMP.", changes::restore),
        subcommand("list", -2)
            .flags("noscript")
            .order(Order.ALL)
            .tips("nondeterministic_output_order")
            .complexity("O(N), N the number of functions")
            .arguments("[LIBRARYNAME library-name-pattern] [WITHCODE]")
            .build("Describes the libraries and their functions.", FunctionCommands::list),
        subcommand("dump", 2)
            .flags("noscript")
            .order(Order.ALL)
            .complexity("O(N), N the length of the code")
            .build("Returns all libraries in Redis's format.", FunctionCommands::dump),
        subcommand("stats", 2)
            .flags("noscript", "allow_busy")
            .order(Order.ALL)
            .tips("nondeterministic_output", ALL_SHARDS, "response_policy:special")
            .build(
                "Shows the longest-running function of this node, and counts the libraries.",
                Handler.local(this::stats)),
        subcommand("kill", 2)
            .flags("noscript", "allow_busy")
            .tips(ALL_SHARDS, "response_policy:one_succeeded")
            .build(
                "Ends the longest-running function of this node, and undoes its writes.",
                Handler.local(call -> longScripts.killOldest(true))),
        subcommand("help", 2)
            .flags("loading", "stale")
            .build(
                "Lists the subcommands.",
                Help.of(
                    "FUNCTION",
                    "LOAD [REPLACE] <code>",
                    "Give a library to all nodes, for FCALL.",
                    "DELETE <library>",
                    "Remove a library.",
                    "FLUSH [ASYNC|SYNC]",
                    "Remove all libraries.",
                    "LIST [LIBRARYNAME <pattern>] [WITHCODE]",
                    "Describe the libraries and their functions.",
                    "DUMP",
                    "Return all libraries, for FUNCTION RESTORE.",
                    "RESTORE <payload> [FLUSH|APPEND|REPLACE]",
                    "Load a dump: in place of all libraries, beside them, or over those of its names.",
                    "STATS",
                    "Show the longest-running function of this node, and count the libraries.",
                    "KILL",
                    "End the longest-running function of this node, and undo its writes.")));
  }

  private static CommandSpec.Builder subcommand(String name, int arity) {
    return CommandSpec.subcommand("function", name, arity)
        .group("scripting")
        .acl("scripting")
        .since("7.0.0");
  }

  private static CommandSpec.Builder changing(String name, int arity, String... flags) {
    return subcommand(name, arity).flags(flags).order(Order.ALL).tips(ALL_SHARDS, ALL_SUCCEEDED);
  }

  private static Plan list(Call call) throws ReplyException {
    boolean withCode = false;
    byte[] pattern = null;
    for (int i = 2; i < call.argc(); i++) {
      if (!withCode && Args.is(call.arg(i), "withcode")) {
        withCode = true;
      } else if (pattern != null || !Args.is(call.arg(i), "libraryname")) {
        throw new ReplyException(
            Reply.err("Unknown argument " + Args.quoted(call.arg(i), MAX_SHOWN_BYTES)));
      } else if (++i == call.argc()) {
        throw new ReplyException(Reply.err("library name argument was not given"));
      } else {
        pattern = call.arg(i);
      }
    }
    return listing(
        call, new GlobPattern(pattern == null ? new byte[] {'*'} : pattern, true), withCode);
  }

  private static Plan listing(Call call, GlobPattern names, boolean withCode) {
    return reading(
        call,
        libraries ->
            new Reply.Array(
                libraries.stream()
                    .filter(library -> names.matches(library.name()))
                    .map(library -> describe(library, withCode))
                    .toList()));
  }

  private static Plan dump(Call call) {
    return reading(
        call,
        libraries ->
            Reply.bulk(FunctionPayload.encode(libraries.stream().map(Library::code).toList())));
  }

  /** It needs a majority: backups are made from the answer, and must not silently be stale. */
  private static Plan reading(Call call, Function<Collection<Library>, Reply> view) {
    FunctionStore store = call.services().functions();
    return new Plan.Task(done ->
        store.refresh(failure ->
            done.accept(
                failure == null ? view.apply(store.libraries().all()) : Failures.reply(failure))));
  }

  private static Reply describe(Library library, boolean withCode) {
    List<Reply> fields = new ArrayList<>();
    put(fields, "library_name", Reply.bulk(library.name()));
    put(fields, "engine", Reply.bulk("LUA"));
    put(
        fields,
        "functions",
        new Reply.Array(library.functions().stream().map(FunctionCommands::describe).toList()));
    if (withCode) {
      put(fields, "library_code", Reply.bulk(library.code()));
    }
    return new Reply.Map(fields);
  }

  private static Reply describe(Library.Function function) {
    List<Reply> fields = new ArrayList<>();
    put(fields, "name", Reply.bulk(function.name()));
    byte[] description = function.description();
    put(fields, "description", description == null ? Reply.NULL : Reply.bulk(description));
    put(
        fields,
        "flags",
        new Reply.Set(function.flags().stream().<Reply>map(Reply.Simple::new).toList()));
    return new Reply.Map(fields);
  }

  private Reply stats(Call call) {
    StoredLibraries libraries = call.services().functions().libraries();
    List<Reply> counts = new ArrayList<>();
    put(counts, "libraries_count", Reply.integer(libraries.all().size()));
    put(counts, "functions_count", Reply.integer(libraries.functionCount()));
    LongScripts.Run running = longScripts.oldest(true);
    List<Reply> fields = new ArrayList<>();
    put(
        fields,
        "running_script",
        running == null ? Reply.NULL : describe(running, call.nowMillis()));
    put(fields, "engines", new Reply.Map(List.of(Reply.bulk("LUA"), new Reply.Map(counts))));
    return new Reply.Map(fields);
  }

  private static Reply describe(LongScripts.Run running, long nowMillis) {
    ScriptCall script = running.script;
    Reply name = Reply.bulk(script.source().name());
    List<Reply> command = new ArrayList<>();
    command.add(Reply.bulk(script.isReadOnly() ? "fcall_ro" : "fcall"));
    command.add(name);
    command.add(Reply.bulk(Args.of(script.keyCount())));
    script.words().forEach(word -> command.add(Reply.bulk(word)));
    List<Reply> fields = new ArrayList<>();
    put(fields, "name", name);
    put(fields, "command", new Reply.Array(command));
    put(fields, "duration_ms", Reply.integer(Math.max(0, nowMillis - running.startMillis)));
    return new Reply.Map(fields);
  }

  private static void put(List<Reply> fields, String name, Reply value) {
    fields.add(Reply.bulk(name));
    fields.add(value);
  }
}
