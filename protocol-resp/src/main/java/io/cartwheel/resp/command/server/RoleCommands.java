package io.cartwheel.resp.command.server;

import static io.cartwheel.resp.command.CommandSpec.command;
import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Locale;

/** ROLE and FAILOVER. In Redis's terms every node is a master, and stays one. */
final class RoleCommands {
  /** With its offset of replication and its replicas, as INFO has them. */
  private static final Reply MASTER =
      new Reply.Array(List.of(Reply.bulk("master"), Reply.ZERO, Reply.EMPTY_ARRAY));

  private RoleCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        command("role", 1, "server", "2.8.12")
            .flags("noscript", "loading", "stale", "fast")
            .acl("admin", "dangerous")
            .build("Says that this node is a master, as all are.", local(call -> MASTER)),
        refused(command("failover", -1, "server", "6.2.0").flags("admin", "noscript", "stale")));
  }

  private static CommandSpec refused(CommandSpec.Builder builder) {
    return builder.build("Not supported: every node is a peer.", local(RoleCommands::refusal));
  }

  private static Reply refusal(Call call) {
    String name = call.name().toUpperCase(Locale.ROOT);
    return Reply.err(name + " is not supported: every node is a peer, see RING NODES");
  }
}
