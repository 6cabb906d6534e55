package io.cartwheel.resp.command.server;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Objects;

/** MODULE LIST, with which libraries find out which types a server has. No module can be loaded. */
final class ModuleCommand {
  private static final String LIST = "Lists the modules of Redis whose commands are built in.";

  private static final Reply MODULES =
      new Reply.Array(
          DataTypes.ALL.stream()
              .map(DataType::module)
              .filter(Objects::nonNull)
              .map(ModuleCommand::describe)
              .toList());

  private ModuleCommand() {}

  private static Reply describe(DataType.RedisModule module) {
    return new Reply.Map(
        List.of(
            Reply.bulk("name"), Reply.bulk(module.name()),
            Reply.bulk("ver"), Reply.integer(module.version()),
            Reply.bulk("path"), Reply.bulk(""),
            Reply.bulk("args"), Reply.EMPTY_ARRAY));
  }

  static CommandSpec spec() {
    return CommandSpec.command("module", -2, "server", "4.0.0")
        .subcommands(
            List.of(
                CommandSpec.subcommand("module", "list", 2)
                    .group("server")
                    .since("4.0.0")
                    .flags("admin", "noscript")
                    .tips("nondeterministic_output_order")
                    .build(LIST, Handler.local(call -> MODULES)),
                CommandSpec.subcommand("module", "help", 2)
                    .group("server")
                    .since("5.0.0")
                    .flags("loading", "stale")
                    .build("Lists the subcommands.", Help.of("MODULE", "LIST", LIST))))
        .build("Tells about modules.", null);
  }
}
