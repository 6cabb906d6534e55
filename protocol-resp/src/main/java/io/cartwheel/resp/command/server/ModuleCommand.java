package io.cartwheel.resp.command.server;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/**
 * MODULE LIST, with which libraries find out whether a server has JSON. No module can be loaded.
 */
final class ModuleCommand {
  private static final String LIST = "Lists the modules of Redis whose commands are built in.";

  /** 8.0.0, as modules number their versions. */
  private static final int JSON_VERSION = 80_000;

  private static final Reply MODULES =
      new Reply.Array(
          List.of(
              new Reply.Map(
                  List.of(
                      Reply.bulk("name"), Reply.bulk("ReJSON"),
                      Reply.bulk("ver"), Reply.integer(JSON_VERSION),
                      Reply.bulk("path"), Reply.bulk(""),
                      Reply.bulk("args"), Reply.EMPTY_ARRAY))));

  private ModuleCommand() {}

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
