package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Rights;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.protocol.Reply;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The commands that a gateway, or a node without a lease, refuses, besides those that its
 * coordinator does.
 */
@NullMarked
final class GatewayRules {
  /** These concern a member's data or its place in the ring. */
  private static final Set<String> NEED_MEMBER =
      Set.of("bgsave", "importer", "restorer", "ring", "save", "snapshot", "sync");

  /** The exceptions to those, which only read what a gateway knows or can ask for. */
  private static final Set<String> REPORTS =
      Set.of(
          "ring|conflicts",
          "ring|explain",
          "ring|gateways",
          "ring|help",
          "ring|nodes",
          "ring|partitions",
          "ring|plan",
          "ring|policy",
          "ring|readonly",
          "ring|transfers",
          "ring|where");

  /** These need no key, but would wait in vain, be lost, or act for a user who may be deleted. */
  private static final Set<String> NEED_LEASE =
      Set.of(
          "acl|deluser",
          "acl|load",
          "acl|setuser",
          "cluster|forget",
          "cluster|meet",
          "function|delete",
          "function|flush",
          "function|load",
          "function|restore",
          "psubscribe",
          "publish",
          "script|flush",
          "spublish",
          "ssubscribe",
          "subscribe");

  private GatewayRules() {}

  /** Why the command may not run at this node; null if it may. */
  static Reply.@Nullable Error refusal(
      Services node, CommandSpec spec, byte[][] argv, Authorization.Stage stage) {
    RingView ring = node.ring();
    if (ring.isGateway()
        && !spec.hasKeys()
        && needsMember(spec.name(), argv)
        && !Rights.awaitsSites(spec, argv)) {
      return new Reply.Error(
          "ERR this is a gateway; send '" + spec.name() + "' to a member" + exampleOfMember(node));
    }
    // EXEC must not run a transaction without one of its commands. The coordinator refuses it
    // whole.
    boolean isRefused =
        ring.lacksLease()
            && stage != Authorization.Stage.EXECUTING
            && (NEED_LEASE.contains(spec.name()) || needsMember(spec.name(), argv));
    return isRefused ? Failures.notReady(ring.state().reason(Condition.NO_LEASE)) : null;
  }

  private static boolean needsMember(String name, byte[][] argv) {
    int bar = name.indexOf('|');
    boolean listsKeyspaces =
        name.equals("ring|keyspace") && argv.length == 3 && Args.is(argv[2], "list");
    return NEED_MEMBER.contains(bar < 0 ? name : name.substring(0, bar))
        && !REPORTS.contains(name)
        && !listsKeyspaces;
  }

  private static String exampleOfMember(Services node) {
    return node.ring().members().stream()
        .filter(peer -> peer.reachable() && !peer.member().isGateway())
        .map(peer -> ", such as " + node.facts().told(peer.member()).respAddress())
        .findFirst()
        .orElse("");
  }
}
