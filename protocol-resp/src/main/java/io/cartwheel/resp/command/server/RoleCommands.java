package io.cartwheel.resp.command.server;

import static io.cartwheel.resp.command.CommandSpec.command;
import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.SentinelRole;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Locale;

/** ROLE and FAILOVER. Every node accepts writes, whichever role it reports. */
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
            .build(
                "Says master, or in RESP2 slave if this node's Sentinel names another node.",
                local(RoleCommands::role)),
        refused(command("failover", -1, "server", "6.2.0").flags("admin", "noscript", "stale")));
  }

  /**
   * Predis checks in RESP2 that ROLE agrees with the Sentinel. Lettuce asks in RESP3, also without
   * Sentinel, and does not write unless one of its configured addresses says master.
   */
  private static Reply role(Call call) {
    SentinelRole.Master master = call.services().otherMaster();
    if (master == null || call.protocolVersion() != 2) {
      return MASTER;
    }
    String link = call.services().disownsSlots() ? "connect" : "connected";
    return new Reply.Array(
        List.of(
            Reply.bulk("slave"),
            Reply.bulk(master.host()),
            Reply.integer(master.port()),
            Reply.bulk(link),
            Reply.ZERO));
  }

  private static CommandSpec refused(CommandSpec.Builder builder) {
    return builder.build("Not supported: every node is a peer.", local(RoleCommands::refusal));
  }

  private static Reply refusal(Call call) {
    String name = call.name().toUpperCase(Locale.ROOT);
    return Reply.err(name + " is not supported: every node is a peer, see RING NODES");
  }
}
