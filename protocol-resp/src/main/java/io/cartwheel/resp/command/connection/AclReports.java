package io.cartwheel.resp.command.connection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.acl.Account;
import io.cartwheel.resp.acl.AclLog;
import io.cartwheel.resp.acl.CommandCatalog;
import io.cartwheel.resp.acl.Denial;
import io.cartwheel.resp.acl.Selector;
import io.cartwheel.resp.acl.User;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.Rights;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The subcommands of ACL that change no user. */
final class AclReports {
  private static final int DEFAULT_LOG_ENTRIES = 10;
  private static final int SHOWN_BYTES = 128;

  private AclReports() {}

  static Reply list(Call call) {
    return new Reply.Array(bulks(call.services().acl().lines().stream()));
  }

  static Reply names(Call call) {
    return new Reply.Array(bulks(call.services().acl().users().all().stream().map(Account::name)));
  }

  static Reply user(Call call) {
    AccessControl acl = call.services().acl();
    Account account = acl.users().find(Args.text(call.arg(2)));
    if (account == null) {
      return Reply.NULL;
    }
    User user = account.user().at(acl.settings());
    List<Selector> selectors = user.permissions().selectors();
    List<Reply> fields = new ArrayList<>();
    put(fields, "flags", new Reply.Set(bulks(user.flags().stream())));
    put(fields, "passwords", new Reply.Array(bulks(user.passwords().hashes().stream())));
    fields.addAll(fieldsOf(selectors.get(0)));
    put(
        fields,
        "selectors",
        new Reply.Array(
            selectors.stream().skip(1).<Reply>map(one -> new Reply.Map(fieldsOf(one))).toList()));
    return new Reply.Map(fields);
  }

  private static List<Reply> fieldsOf(Selector selector) {
    List<Reply> fields = new ArrayList<>();
    put(fields, "commands", bulk(String.join(" ", selector.commandRules())));
    put(fields, "keys", bulk(String.join(" ", selector.keyRules())));
    put(fields, "channels", bulk(String.join(" ", selector.channelRules())));
    return fields;
  }

  static Reply categories(Call call) throws ReplyException {
    requireAtMostOneArgument(call);
    if (call.argc() == 2) {
      return new Reply.Array(bulks(CommandCatalog.CATEGORIES.stream()));
    }
    String category = Args.text(call.arg(2)).toLowerCase(Locale.ROOT);
    if (!CommandCatalog.CATEGORIES.contains(category)) {
      return Reply.err("Unknown category '" + Args.quoted(call.arg(2), SHOWN_BYTES) + "'");
    }
    return new Reply.Array(
        bulks(
            call.services().acl().catalog().commands().stream()
                .filter(command -> command.categories().contains(category))
                .map(CommandCatalog.Command::name)));
  }

  static Reply dryRun(Call call, CommandTable table) {
    Account account = call.services().acl().users().find(Args.text(call.arg(2)));
    byte[][] words = Arrays.copyOfRange(call.argv(), 3, call.argc());
    CommandSpec spec = table.resolve(words);
    if (account == null) {
      return Reply.err("User '" + Args.quoted(call.arg(2), SHOWN_BYTES) + "' not found");
    } else if (spec == null) {
      return Reply.err("Command '" + Args.quoted(words[0], SHOWN_BYTES) + "' not found");
    } else if (!spec.fits(words.length)) {
      return Arguments.wrongArity(spec.name());
    }
    Denial denial = Rights.check(account.permissions(), spec, words);
    return denial == null ? Reply.OK : bulk(denial.explanation(account.name()));
  }

  static Reply log(Call call) throws ReplyException {
    requireAtMostOneArgument(call);
    AclLog log = call.services().acl().log();
    if (call.argc() == 3 && Args.is(call.arg(2), "reset")) {
      log.reset();
      return Reply.OK;
    }
    long count = call.argc() == 3 ? Arguments.integer(call.arg(2)) : DEFAULT_LOG_ENTRIES;
    long nowMillis = call.services().acl().nowMillis();
    return new Reply.Array(
        log.latest(Math.max(0, count)).stream().map(entry -> entry(entry, nowMillis)).toList());
  }

  private static Reply entry(AclLog.Entry entry, long nowMillis) {
    List<Reply> fields = new ArrayList<>();
    put(fields, "count", Reply.integer(entry.count()));
    put(fields, "reason", bulk(entry.event().reason().word()));
    put(fields, "context", bulk(entry.event().context().word()));
    put(fields, "object", bulk(entry.event().object()));
    put(fields, "username", bulk(entry.event().user()));
    put(fields, "age-seconds", new Reply.Double((nowMillis - entry.createdMillis()) / 1000.0));
    put(fields, "client-info", bulk(entry.clientInfo()));
    put(fields, "entry-id", Reply.integer(entry.id()));
    put(fields, "timestamp-created", Reply.integer(entry.createdMillis()));
    put(fields, "timestamp-last-updated", Reply.integer(entry.updatedMillis()));
    return new Reply.Map(fields);
  }

  static void requireAtMostOneArgument(Call call) throws ReplyException {
    if (call.argc() > 3) {
      throw new ReplyException(
          Reply.err(
              "unknown subcommand or wrong number of arguments for '"
                  + Args.text(call.arg(1))
                  + "'. Try ACL HELP."));
    }
  }

  private static void put(List<Reply> fields, String name, Reply value) {
    fields.add(bulk(name));
    fields.add(value);
  }

  private static List<Reply> bulks(Stream<String> texts) {
    return texts.map(AclReports::bulk).toList();
  }

  static Reply bulk(String text) {
    return Reply.bulk(text.getBytes(ISO_8859_1));
  }
}
