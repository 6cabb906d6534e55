package io.cartwheel.resp.command.server;

import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.metrics.SlowLog;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.OptionalLong;

/** SLOWLOG: the commands of this node's clients that took long. */
final class SlowLogCommands {
  private static final int DEFAULT_COUNT = 10;

  private SlowLogCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        CommandSpec.command("slowlog", -2, "server", "2.2.12")
            .subcommands(
                List.of(
                    part("get", -2)
                        .tips("request_policy:all_nodes", "nondeterministic_output")
                        .complexity("O(N), N the number of entries returned")
                        .arguments("[count]")
                        .build("Returns the latest slow commands.", local(SlowLogCommands::get)),
                    part("len", 2)
                        .tips(
                            "request_policy:all_nodes",
                            "response_policy:agg_sum",
                            "nondeterministic_output")
                        .build(
                            "Counts the slow commands that are kept.",
                            local(call -> Reply.integer(log(call).size()))),
                    part("reset", 2)
                        .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                        .complexity("O(N), N the number of entries")
                        .build("Forgets the slow commands.", local(SlowLogCommands::reset)),
                    part("help", 2)
                        .since("6.2.0")
                        .flags("loading", "stale")
                        .build(
                            "Lists the subcommands.",
                            Help.lines(
                                List.of(
                                    "SLOWLOG <subcommand> [<arg> [value] [opt] ...]. Subcommands"
                                        + " are:",
                                    "GET [<count>]",
                                    "    Return top <count> entries from the slowlog (default: 10,"
                                        + " -1 mean all).",
                                    "    Entries are made of:",
                                    "    id, timestamp, time in microseconds, arguments array,"
                                        + " client IP and port,",
                                    "    client name",
                                    "LEN",
                                    "    Return the length of the slowlog.",
                                    "RESET",
                                    "    Reset the slowlog.",
                                    "HELP",
                                    "    Print this help.")))))
            .build("Tells of commands that took long.", null));
  }

  private static CommandSpec.Builder part(String name, int arity) {
    return CommandSpec.subcommand("slowlog", name, arity)
        .flags("admin", "loading", "stale")
        .group("server")
        .since("2.2.12");
  }

  private static SlowLog log(Call call) {
    return call.services().frontMetrics().slowLog;
  }

  private static Reply get(Call call) {
    if (call.argc() > 3) {
      return Arguments.wrongSubcommand("SLOWLOG", call.arg(1));
    }
    OptionalLong asked =
        call.argc() == 2 ? OptionalLong.of(DEFAULT_COUNT) : RedisNumbers.parseLong(call.arg(2));
    if (asked.isEmpty() || asked.getAsLong() < -1) {
      return Reply.err("count should be greater than or equal to -1");
    }
    long count = asked.getAsLong() == -1 ? Long.MAX_VALUE : asked.getAsLong();
    return new Reply.Array(log(call).latest(count).stream().map(SlowLogCommands::shown).toList());
  }

  private static Reply shown(SlowLog.Entry entry) {
    return new Reply.Array(
        List.of(
            new Reply.Int(entry.id()),
            new Reply.Int(entry.endSeconds()),
            new Reply.Int(entry.micros()),
            new Reply.Array(entry.words().stream().<Reply>map(Reply.Bulk::new).toList()),
            Reply.bulk(entry.client()),
            Reply.bulk(entry.clientName())));
  }

  private static Reply reset(Call call) {
    log(call).clear();
    return Reply.OK;
  }
}
