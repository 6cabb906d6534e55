package io.cartwheel.resp.command.connection;

import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.acl.UserChanges.Outcome;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** ACL: its table, and the subcommands that change users. */
final class AclCommands {
  private static final int DEFAULT_PASSWORD_BITS = 256;
  private static final int MAX_PASSWORD_BITS = 4_096;
  private static final Reply NO_FILE =
      Reply.err(
          "This Redis instance is not configured to use an ACL file. Set aclfile to have one;"
              + " the cluster stores the users of ACL SETUSER without it.");

  private AclCommands() {}

  /**
   * @param table has the commands that DRYRUN examines
   */
  static CommandSpec spec(CommandTable table) {
    List<CommandSpec> subcommands =
        List.of(
            change("setuser", -3)
                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                .complexity("O(N), N the number of rules")
                .arguments("username [rule [rule ...]]")
                .build("Creates or changes a user, at all nodes.", AclCommands::setUser),
            change("deluser", -3)
                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                .complexity("O(N), N the number of users")
                .arguments("username [username ...]")
                .build(
                    "Deletes users at all nodes, and closes their connections.",
                    AclCommands::deleteUsers),
            change("load", 2)
                .complexity("O(N), N the number of users")
                .build(
                    "Replaces the cluster's users with those of this node's ACL file.",
                    onFile((acl, file, done) -> acl.load(file, done))),
            change("save", 2)
                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                .complexity("O(N), N the number of users")
                .build(
                    "Writes the cluster's users to this node's ACL file.",
                    onFile((acl, file, done) -> done.accept(acl.save(file)))),
            admin("getuser", 3)
                .arguments("username")
                .build("Returns the rules of a user.", local(AclReports::user)),
            admin("list", 2)
                .complexity("O(N), N the number of users")
                .build("Returns the rules of all users.", local(AclReports::list)),
            admin("users", 2)
                .complexity("O(N), N the number of users")
                .build("Returns the names of all users.", local(AclReports::names)),
            admin("log", -2)
                .complexity("O(N), N the number of entries")
                .arguments("[count | RESET]")
                .build(
                    "Returns this node's latest denials and failed logins.",
                    local(AclReports::log)),
            admin("dryrun", -4)
                .since("7.0.0")
                .arguments("username command [arg [arg ...]]")
                .build(
                    "Tells whether a user may run a command, without running it.",
                    local(call -> AclReports.dryRun(call, table))),
            subcommand("cat", -2)
                .complexity("O(N), N the number of commands")
                .arguments("[category]")
                .build(
                    "Lists the categories, or the commands of one.", local(AclReports::categories)),
            subcommand("whoami", 2)
                .build(
                    "Returns the user of the connection.",
                    local(call -> AclReports.bulk(call.account().name()))),
            subcommand("genpass", -2)
                .arguments("[bits]")
                .build("Returns a random password.", local(AclCommands::generatePassword)),
            subcommand("help", 2)
                .flags("loading", "stale")
                .build("Lists the subcommands.", help()));
    return CommandSpec.command("acl", -2, "server", "6.0.0")
        .subcommands(subcommands)
        .build("Shows and changes users and their rights.", null);
  }

  private static Handler help() {
    return Help.of(
        "ACL",
        "CAT [<category>]",
        "List the categories, or the commands of one.",
        "DELUSER <username> [<username> ...]",
        "Delete users at all nodes, and close their connections.",
        "DRYRUN <username> <command> [<arg> ...]",
        "Tell whether a user may run a command, without running it.",
        "GENPASS [<bits>]",
        "Return a random password, by default of 256 bits.",
        "GETUSER <username>",
        "Show the rules of a user.",
        "LIST",
        "Show all users as the lines of an ACL file.",
        "LOAD",
        "Replace the cluster's users with those of this node's ACL file.",
        "LOG [<count> | RESET]",
        "Show or clear this node's latest denials and failed logins.",
        "SAVE",
        "Write the cluster's users to this node's ACL file.",
        "SETUSER <username> [<rule> ...]",
        "Create or change a user, at all nodes.",
        "USERS",
        "List the names of all users.",
        "WHOAMI",
        "Return the user of this connection.");
  }

  private static CommandSpec.Builder subcommand(String name, int arity) {
    return CommandSpec.subcommand("acl", name, arity)
        .flags("noscript", "loading", "stale")
        .group("server")
        .since("6.0.0");
  }

  private static CommandSpec.Builder admin(String name, int arity) {
    return subcommand(name, arity).flags("admin", "noscript", "loading", "stale");
  }

  /** It runs alone, so that a pipelined AUTH or any other later command sees the change. */
  private static CommandSpec.Builder change(String name, int arity) {
    return admin(name, arity).order(Order.ALONE);
  }

  private static Plan setUser(Call call) {
    return new Plan.Task(done ->
        call.services()
            .acl()
            .changes()
            .set(
                Args.text(call.arg(2)),
                wordsFrom(call, 3),
                outcome -> done.accept(Failures.orReply(outcome, Reply.OK))));
  }

  private static Plan deleteUsers(Call call) {
    return new Plan.Task(done ->
        call.services()
            .acl()
            .changes()
            .delete(
                wordsFrom(call, 2),
                outcome ->
                    done.accept(Failures.orReply(outcome, Reply.integer(outcome.deleted())))));
  }

  private static List<String> wordsFrom(Call call, int index) {
    return Stream.of(call.argv()).skip(index).map(Args::text).toList();
  }

  @FunctionalInterface
  private interface FileWork {
    void run(AccessControl acl, Path file, Consumer<Outcome> done);
  }

  private static Handler onFile(FileWork work) {
    return call -> {
      AccessControl acl = call.services().acl();
      Path file = acl.settings().file();
      if (file == null) {
        return Plan.answering(NO_FILE);
      }
      return new Plan.Task(done -> {
        Consumer<Outcome> answer = outcome -> done.accept(Failures.orReply(outcome, Reply.OK));
        call.services().process().runBlocking("acl file", () -> work.run(acl, file, answer));
      });
    };
  }

  private static Reply generatePassword(Call call) throws ReplyException {
    AclReports.requireAtMostOneArgument(call);
    long bits = call.argc() == 3 ? Arguments.integer(call.arg(2)) : DEFAULT_PASSWORD_BITS;
    if (bits <= 0 || bits > MAX_PASSWORD_BITS) {
      return Reply.err(
          "ACL GENPASS argument must be the number of bits for the output password, a positive"
              + " number up to "
              + MAX_PASSWORD_BITS);
    }
    int digits = (int) (bits + 3) / 4;
    byte[] random = new byte[(digits + 1) / 2];
    new SecureRandom().nextBytes(random);
    return Reply.bulk(HexFormat.of().formatHex(random).substring(0, digits));
  }
}
