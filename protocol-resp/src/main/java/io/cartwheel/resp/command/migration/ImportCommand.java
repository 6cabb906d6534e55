package io.cartwheel.resp.command.migration;

import static io.cartwheel.resp.command.Handler.local;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Migrations;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** RING IMPORT: starts, shows, stops and verifies the import that runs on this node. */
public final class ImportCommand {
  private ImportCommand() {}

  public static CommandSpec spec() {
    return CommandSpec.subcommand("ring", "import", -3)
        .flags("admin", "noscript", "stale", "no_multi")
        .group("ring")
        .arguments(
            "START url [MODE SCAN] [AUTH password] [MATCH pattern] [DB index] [REPLACE]"
                + " [DELETEEXTRA] [ONCE] [DRYRUN] [RATE keys] | STATUS | STOP [DRAIN] | VERIFY")
        .complexity("O(1); the import goes on after")
        .build("Controls this node's import from a running Redis.", local(ImportCommand::answer));
  }

  private static Reply answer(Call call) throws ReplyException {
    Migrations migrations = call.services().process().migrations();
    byte[] action = call.arg(2);
    int more = call.argc() - 3;
    if (Args.is(action, "STATUS") && more == 0) {
      return new Reply.Verbatim(migrations.importStatus());
    } else if (Args.is(action, "START") && more > 0) {
      migrations.startImport(request(call));
    } else if (Args.is(action, "STOP")
        && (more == 0 || (more == 1 && Args.is(call.arg(3), "DRAIN")))) {
      migrations.stopImport(more == 1);
    } else if (Args.is(action, "VERIFY") && more == 0) {
      migrations.verifyImport();
    } else {
      throw new ReplyException(Reply.err("syntax error; RING HELP shows the forms of RING IMPORT"));
    }
    return Reply.OK;
  }

  private static Migrations.ImportRequest request(Call call) throws ReplyException {
    Set<String> flags = new HashSet<>();
    Set<Integer> databases = new TreeSet<>();
    String password = null;
    byte[] match = {'*'};
    long keysPerSecond = 0;
    Iterator<byte[]> words = Arrays.asList(call.argv()).subList(4, call.argc()).iterator();
    while (words.hasNext()) {
      String option = Args.text(words.next()).toUpperCase(Locale.ROOT);
      switch (option) {
        case "REPLACE", "DELETEEXTRA", "ONCE", "DRYRUN" -> flags.add(option);
        case "AUTH" -> password = new String(valueOf(words), UTF_8);
        case "MATCH" -> match = valueOf(words);
        case "DB" -> databases.add(natural(valueOf(words)));
        case "RATE" -> keysPerSecond = natural(valueOf(words));
        case "MODE" -> {
          if (!Args.is(valueOf(words), "SCAN")) {
            throw new ReplyException(Reply.err("the only mode of an import is SCAN"));
          }
        }
        default -> throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    return new Migrations.ImportRequest(
        new String(call.arg(3), UTF_8),
        password,
        match,
        databases,
        flags.contains("REPLACE"),
        flags.contains("DELETEEXTRA"),
        !flags.contains("ONCE"),
        flags.contains("DRYRUN"),
        keysPerSecond);
  }

  private static byte[] valueOf(Iterator<byte[]> words) throws ReplyException {
    if (!words.hasNext()) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    return words.next();
  }

  private static int natural(byte[] word) throws ReplyException {
    long number = Arguments.integer(word);
    if (number < 0 || number > Integer.MAX_VALUE) {
      throw new ReplyException(Reply.err("value is out of range"));
    }
    return (int) number;
  }
}
