package io.cartwheel.resp.command.json;

import static io.cartwheel.resp.command.json.JsonPlans.reading;
import static io.cartwheel.resp.command.json.JsonPlans.writing;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.UpdateCode;
import java.util.List;
import java.util.stream.Stream;

/** The table of the JSON.* commands. */
public final class JsonCommands {
  private static final String GROUP = "json";
  private static final String SINCE = "8.0.0";
  private static final String COMPLEXITY = "O(N), N the length of the document";
  private static final String MEMORY = "Returns the bytes that JSON values take as stored text.";

  private JsonCommands() {}

  public static List<CommandSpec> specs() {
    return Stream.of(reads(), valueWrites(), arrayWrites()).flatMap(List::stream).toList();
  }

  /** The opcodes of the updates that they make. */
  public static List<UpdateCode> opcodes() {
    return List.of(JsonUpdate.OPCODE, JsonQuery.OPCODE);
  }

  private static List<CommandSpec> reads() {
    return List.of(
        read("get", -2, "key [INDENT indent] [NEWLINE newline] [SPACE space] [path [path ...]]")
            .build(
                "Returns values as JSON; with only CONTEXT, a token and all concurrent documents.",
                JsonPlans::get),
        read("mget", -3, "key [key ...] path")
            .keys(1, -2, 1, "RO", "access")
            .build("Returns the values at a path in several documents.", JsonPlans::mget),
        query("type", "Returns the types of JSON values.", JsonRead.TYPE),
        query("strlen", "Returns the lengths of JSON strings in bytes.", JsonRead.STRLEN),
        query("arrlen", "Returns the lengths of arrays.", JsonRead.ARRLEN),
        query("objlen", "Counts the members of objects.", JsonRead.OBJLEN),
        query("objkeys", "Returns the names of the members of objects.", JsonRead.OBJKEYS),
        query("resp", "Returns JSON values as nested replies.", JsonRead.RESP),
        read("arrindex", -4, "key path value [start [stop]]")
            .build(
                "Finds the first index of a value in arrays.", upTo(6, reading(JsonRead.ARRINDEX))),
        debug());
  }

  private static List<CommandSpec> valueWrites() {
    return List.of(
        write("set", -4, "key path value [NX | XX]")
            .build(
                "Creates a document, replaces values, or adds a member.", writing(JsonWrite.SET)),
        write("mset", -4, "key path value [key path value ...]")
            .keys(1, -1, JsonPlans.MSET_STEP, "RW", "access", "update")
            .build("Sets values in several documents atomically.", JsonPlans::mset),
        write("merge", 4, "key path value")
            .build("Applies a JSON Merge Patch to values.", writing(JsonWrite.MERGE)),
        removal("del", -2, "key [path]")
            .build(
                "Deletes JSON values, and the key if nothing is left.",
                upTo(3, writing(JsonWrite.DEL))),
        removal("forget", -2, "key [path]")
            .build("The same as JSON.DEL.", upTo(3, writing(JsonWrite.DEL))),
        removal("clear", -2, "key [path]")
            .build(
                "Empties arrays and objects, and sets numbers to 0.",
                upTo(3, writing(JsonWrite.CLEAR))),
        write("toggle", 3, "key path").build("Negates Boolean values.", writing(JsonWrite.TOGGLE)),
        write("strappend", -3, "key [path] value")
            .build("Appends to JSON strings.", upTo(4, writing(JsonWrite.STRAPPEND))),
        write("numincrby", 4, "key path value")
            .build("Adds to JSON numbers.", writing(JsonWrite.NUMINCRBY)),
        write("nummultby", 4, "key path value")
            .build("Multiplies JSON numbers.", writing(JsonWrite.NUMMULTBY)),
        write("numpowby", 4, "key path value")
            .build("Raises JSON numbers to a power.", writing(JsonWrite.NUMPOWBY)));
  }

  private static List<CommandSpec> arrayWrites() {
    return List.of(
        write("arrappend", -4, "key path value [value ...]")
            .build("Appends values to arrays.", writing(JsonWrite.ARRAPPEND)),
        write("arrinsert", -5, "key path index value [value ...]")
            .build("Inserts values into arrays, before an index.", writing(JsonWrite.ARRINSERT)),
        removal("arrpop", -2, "key [path [index]]")
            .build(
                "Removes and returns an element of arrays, by default the last.",
                upTo(4, writing(JsonWrite.ARRPOP))),
        removal("arrtrim", 5, "key path start stop")
            .build("Keeps only a range of the elements of arrays.", writing(JsonWrite.ARRTRIM)));
  }

  private static CommandSpec debug() {
    return CommandSpec.command("json.debug", -2, GROUP, SINCE)
        .subcommands(
            List.of(
                CommandSpec.subcommand("json.debug", "memory", -3)
                    .group(GROUP)
                    .since(SINCE)
                    .flags("readonly")
                    .unboundedReply()
                    .keys(2, 2, 1, "RO", "access")
                    .complexity(COMPLEXITY)
                    .arguments("key [path]")
                    .build(MEMORY, upTo(4, reading(JsonRead.MEMORY))),
                CommandSpec.subcommand("json.debug", "help", 2)
                    .group(GROUP)
                    .since(SINCE)
                    .build(
                        "Lists the subcommands.",
                        Help.of("JSON.DEBUG", "MEMORY <key> [<path>]", MEMORY))))
        .build("Tells how a document is stored.", null);
  }

  private static CommandSpec query(String name, String summary, JsonRead read) {
    return read(name, -2, "key [path]").build(summary, upTo(3, reading(read)));
  }

  private static CommandSpec.Builder read(String name, int arity, String arguments) {
    return command(name, arity, arguments).flags("readonly").unboundedReply().key("RO", "access");
  }

  /** Every write needs the right to read, because a filter in its path can reveal any value. */
  private static CommandSpec.Builder write(String name, int arity, String arguments) {
    return command(name, arity, arguments).flags("write", "denyoom").key("RW", "access", "update");
  }

  private static CommandSpec.Builder removal(String name, int arity, String arguments) {
    return command(name, arity, arguments).flags("write").key("RW", "access", "delete");
  }

  private static CommandSpec.Builder command(String name, int arity, String arguments) {
    return CommandSpec.command("json." + name, arity, GROUP, SINCE)
        .complexity(COMPLEXITY)
        .arguments(arguments);
  }

  /** An arity can only state the least number of words. */
  private static Handler upTo(int words, Handler handler) {
    return call ->
        call.argc() > words
            ? Plan.answering(Arguments.wrongArity(call.name()))
            : handler.plan(call);
  }
}
