package io.cartwheel.resp.command.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.format.Feature;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.FeatureGate;
import io.cartwheel.resp.command.Migrations;
import io.cartwheel.resp.command.Migrations.ImportFlag;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** RING IMPORT, which starts, shows, stops and verifies an import, and its short form REPLICAOF. */
public final class ImportCommand {
  private static final long DEFAULT_SPOOL_MB = 4_096;
  private static final int MAX_PORT = 65_535;
  private static final Reply NO_IMPORT = Reply.err("no import is running");

  private ImportCommand() {}

  public static CommandSpec spec() {
    return CommandSpec.subcommand("ring", "import", -3)
        .flags("admin", "noscript", "stale", "no_multi")
        .group("ring")
        .arguments(
            "START url [MODE PSYNC|SCAN] [AUTH password] [CACERT pem] [CERT pem] [MATCH pattern]"
                + " [EXCLUDE pattern] [DB index] [REPLACE] [COMPARE]"
                + " [DELETEEXTRA [FORCE]] [ONCE] [DRYRUN] [RATE keys] [SPOOL megabytes] [COMMAND psync-name]"
                + " | STATUS | STOP [DRAIN] | RESUME | VERIFY")
        .complexity("O(1); the import goes on after")
        .build("Controls the import from a running Redis.", ImportCommand::plan);
  }

  public static List<CommandSpec> shortForms() {
    return List.of(shortForm("replicaof", "5.0.0"), shortForm("slaveof", "1.0.0"));
  }

  /** Refused in MULTI, which is how a Sentinel would try to reconfigure a node. */
  private static CommandSpec shortForm(String name, String since) {
    return CommandSpec.command(name, 3, "server", since)
        .flags("admin", "noscript", "stale", "no_async_loading", "no_multi")
        .arguments("host port")
        .build("Starts an import from a Redis, or with NO ONE stops it.", ImportCommand::replicate);
  }

  private static Plan replicate(Call call) throws ReplyException {
    Migrations migrations = call.services().process().migrations();
    if (Args.is(call.arg(1), "NO") && Args.is(call.arg(2), "ONE")) {
      return new Plan.Task(done -> migrations.stopImport(false, Reply.OK, done));
    }
    String host = Args.text(call.arg(1));
    long port = RedisNumbers.parseLong(call.arg(2)).orElse(0);
    if (port < 1 || port > MAX_PORT) {
      throw new ReplyException(Reply.err("Invalid master port"));
    } else if (!host.matches("[\\w.:-]+")) {
      throw new ReplyException(Reply.err("Invalid master host"));
    }
    String url = "redis://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    Migrations.ImportRequest request = request(url, Collections.emptyIterator());
    return new Plan.Task(done -> migrations.startImport(request, done));
  }

  private static Plan plan(Call call) throws ReplyException {
    Migrations migrations = call.services().process().migrations();
    byte[] action = call.arg(2);
    int more = call.argc() - 3;
    if (Args.is(action, "STATUS") && more == 0) {
      return new Plan.Local(() -> new Reply.Verbatim(migrations.importStatus()));
    } else if (Args.is(action, "START") && more > 0) {
      Migrations.ImportRequest request =
          request(
              new String(call.arg(3), UTF_8),
              Arrays.asList(call.argv()).subList(4, call.argc()).iterator());
      if (!request.excluded().isEmpty()) {
        FeatureGate.require(Feature.IMPORT_EXCLUSIONS, call);
      }
      return new Plan.Task(done -> migrations.startImport(request, done));
    } else if (Args.is(action, "STOP")
        && (more == 0 || (more == 1 && Args.is(call.arg(3), "DRAIN")))) {
      return new Plan.Task(done -> migrations.stopImport(more == 1, NO_IMPORT, done));
    } else if (Args.is(action, "RESUME") && more == 0) {
      return new Plan.Task(migrations::resumeImport);
    } else if (Args.is(action, "VERIFY") && more == 0) {
      return new Plan.Local(() -> {
        migrations.verifyImport();
        return Reply.OK;
      });
    }
    throw new ReplyException(Reply.err("syntax error; RING HELP shows the forms of RING IMPORT"));
  }

  private static Migrations.ImportRequest request(String url, Iterator<byte[]> words)
      throws ReplyException {
    Set<ImportFlag> flags = EnumSet.noneOf(ImportFlag.class);
    Set<Integer> databases = new TreeSet<>();
    String password = null;
    String authorities = "";
    String identity = "";
    byte[] match = {'*'};
    List<byte[]> excluded = new ArrayList<>();
    long keysPerSecond = 0;
    String psyncCommand = "PSYNC";
    long spoolMegabytes = DEFAULT_SPOOL_MB;
    while (words.hasNext()) {
      String option = Args.text(words.next()).toUpperCase(Locale.ROOT);
      switch (option) {
        case "REPLACE", "COMPARE", "DELETEEXTRA", "FORCE", "ONCE", "DRYRUN" ->
            flags.add(ImportFlag.valueOf(option));
        case "AUTH" -> password = new String(valueOf(words), UTF_8);
        case "CACERT" -> authorities = new String(valueOf(words), UTF_8);
        case "CERT" -> identity = new String(valueOf(words), UTF_8);
        case "MATCH" -> match = valueOf(words);
        case "EXCLUDE" -> excluded.add(valueOf(words));
        case "DB" -> databases.add(atLeast(0, valueOf(words)));
        case "RATE" -> keysPerSecond = atLeast(0, valueOf(words));
        case "SPOOL" -> spoolMegabytes = atLeast(1, valueOf(words));
        case "COMMAND" -> psyncCommand = new String(valueOf(words), UTF_8);
        case "MODE" -> {
          byte[] mode = valueOf(words);
          if (Args.is(mode, "SCAN")) {
            flags.add(ImportFlag.SCAN);
          } else if (!Args.is(mode, "PSYNC")) {
            throw new ReplyException(Reply.err("the mode of an import is PSYNC or SCAN"));
          }
        }
        default -> throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    if (flags.contains(ImportFlag.FORCE) && !flags.contains(ImportFlag.DELETEEXTRA)) {
      throw new ReplyException(Reply.err("FORCE needs DELETEEXTRA"));
    }
    return new Migrations.ImportRequest(
        url,
        password,
        authorities,
        identity,
        match,
        excluded,
        databases,
        flags,
        keysPerSecond,
        psyncCommand,
        spoolMegabytes << 20);
  }

  private static byte[] valueOf(Iterator<byte[]> words) throws ReplyException {
    if (!words.hasNext()) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    return words.next();
  }

  private static int atLeast(int least, byte[] word) throws ReplyException {
    long number = Arguments.integer(word);
    if (number < least || number > Integer.MAX_VALUE) {
      throw new ReplyException(Reply.err("value is out of range"));
    }
    return (int) number;
  }
}
