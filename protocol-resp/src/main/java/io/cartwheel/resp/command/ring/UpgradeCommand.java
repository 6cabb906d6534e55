package io.cartwheel.resp.command.ring;

import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.node.admin.UpgradeAdmin;
import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.acl.PeerProtection;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.Locale;
import java.util.function.Consumer;

/** RING UPGRADE: shows the members' cluster versions, and raises the active one. */
final class UpgradeCommand {
  private static final String UNKNOWN = "unknown";

  private UpgradeCommand() {}

  static CommandSpec spec() {
    return CommandSpec.subcommand("ring", "upgrade", 3)
        .flags("admin", "noscript", "stale", "no_multi")
        .group("ring")
        .arguments("STATUS | FINALIZE")
        .complexity("O(N), N the number of members")
        .build(
            "Shows the cluster versions that the members support, or activates the newest.",
            UpgradeCommand::plan);
  }

  private static Plan plan(Call call) throws ReplyException {
    UpgradeAdmin admin = call.services().ring().admin().upgrade();
    return switch (Args.text(call.arg(2)).toUpperCase(Locale.ROOT)) {
      case "STATUS" -> new Plan.Local(() -> status(admin));
      case "FINALIZE" -> new Plan.Task(done -> finalizeUpgrade(admin, call.services().acl(), done));
      default ->
          throw new ReplyException(Reply.err("syntax error; RING UPGRADE STATUS or FINALIZE"));
    };
  }

  private static void finalizeUpgrade(UpgradeAdmin admin, AccessControl acl, Consumer<Reply> done) {
    PeerProtection protection = acl.protection();
    if (!protection.isEnforced()
        && !acl.users().isOpen()
        && protection.isOpenToPeers().getAsBoolean()) {
      done.accept(
          Reply.err(
              "cannot finalize while clients need a password but nodes no secret; first "
                  + PeerProtection.STEPS));
    } else {
      admin.finalizeUpgrade(
          refusal -> done.accept(refusal == null ? Reply.OK : Reply.err(refusal)));
    }
  }

  private static Reply status(UpgradeAdmin admin) {
    UpgradeAdmin.Status status = admin.status();
    StringBuilder text = new StringBuilder();
    for (UpgradeAdmin.MemberStatus member : status.members()) {
      NodeVersions versions = member.versions();
      new Line(text)
          .pair("name", member.name())
          .pair("reachable", member.isReachable() ? "yes" : "no")
          .pair("supports", versions == null ? UNKNOWN : versions.supported())
          .pair("active", versions == null ? UNKNOWN : versions.stored().active())
          .pair("required", versions == null ? UNKNOWN : versions.stored().required())
          .end();
    }
    new Line(text)
        .pair("version", admin.active())
        .pair("state", status.state().name().toLowerCase(Locale.ROOT))
        .pair("target", status.target())
        .pair("waiting-for", status.awaited().isEmpty() ? "none" : Members.names(status.awaited()))
        .end();
    return new Reply.Verbatim(text.toString());
  }
}
