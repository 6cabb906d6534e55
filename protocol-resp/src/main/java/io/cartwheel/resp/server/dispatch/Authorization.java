package io.cartwheel.resp.server.dispatch;

import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.acl.Account;
import io.cartwheel.resp.acl.Denial;
import io.cartwheel.resp.acl.Permissions;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Rights;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.control.RedactedArgs;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the commands of clients against their users' rights, and audits the administrative ones.
 */
final class Authorization {
  static final Reply.Error NO_USERS =
      new Reply.Error("LOADING this node has not loaded the users from another node yet");

  /** Administrative commands that would flood the log: monitoring's queries, an import's steps. */
  private static final Set<String> FREQUENT =
      Set.of(
          "acl|log",
          "client|list",
          "client|no-evict",
          "cluster|count-failure-reports",
          "cluster|links",
          "cluster|replicas",
          "cluster|slaves",
          "config|get",
          "importer|advance",
          "importer|help",
          "importer|position",
          "importer|prune",
          "importer|release",
          "lastsave",
          "latency|doctor",
          "latency|graph",
          "latency|histogram",
          "latency|history",
          "latency|latest",
          "restorer|copy",
          "restorer|create",
          "restorer|load",
          "restorer|part",
          "restorer|progress",
          "restorer|settle",
          "restorer|sync",
          "ring|oktostop",
          "role",
          "slowlog|get",
          "slowlog|len",
          "snapshot|keep",
          "snapshot|read");

  private Authorization() {}

  /** Where a call is on its way. */
  enum Stage {
    /** It has been read outside a transaction, or is about to begin there. */
    ALONE,
    /** It has been read after MULTI. */
    QUEUEING,
    /** EXEC is about to run it. */
    EXECUTING
  }

  /** Why a call may not run with these rights, which has then been logged; null if it may. */
  static Reply.@Nullable Error refusal(
      Call call, CommandSpec spec, Permissions permissions, Stage stage) {
    Denial denial = Rights.check(permissions, spec, call.argv());
    if (denial == null) {
      return null;
    }
    AccessControl acl = call.services().acl();
    Denial.Context context = stage == Stage.ALONE ? Denial.Context.TOPLEVEL : Denial.Context.MULTI;
    acl.onDenied(denial, context, call.account(), call.client());
    if (isAudited(call, spec)) {
      acl.audit().onDenied(call.account(), call.client(), shownWords(call));
    }
    return new Reply.Error(
        stage == Stage.EXECUTING ? denial.errorInExec() : denial.error(call.account().name()));
  }

  /**
   * Writes a call that begins to the audit log; returns the line's number, or 0 if it gets none.
   */
  static long audit(Call call, CommandSpec spec) {
    return isAudited(call, spec)
        ? call.services().acl().audit().onCommand(call.account(), call.client(), shownWords(call))
        : 0;
  }

  /** Besides {@code @admin}, writes without keys count: they flush data, or change functions. */
  private static boolean isAudited(Call call, CommandSpec spec) {
    if (spec.hasKeys() || call.account() == Account.NODE || Rights.awaitsSites(spec, call.argv())) {
      return false;
    }
    return spec.aclCategories().contains("admin")
        ? !FREQUENT.contains(spec.name()) && !isRingReport(spec.name(), call.argv())
        : spec.isWrite() || spec.name().equals("script|flush");
  }

  private static boolean isRingReport(String name, byte[][] argv) {
    return argv.length == 2
        ? name.equals("ring|hints")
        : name.startsWith("ring|")
            && argv.length == 3
            && (Args.is(argv[2], "status") || Args.is(argv[2], "list"))
            && Set.of("ring|flush", "ring|import", "ring|keyspace", "ring|upgrade").contains(name);
  }

  private static byte[][] shownWords(Call call) {
    return RedactedArgs.forAudit(call.name(), call.argv(), call.services().config()::knows);
  }
}
