package io.cartwheel.resp.server.control;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.resp.command.Args;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The words of a command as other clients may see them: without passwords. */
public final class RedactedArgs {
  private static final byte[] REDACTED = "(redacted)".getBytes(US_ASCII);

  /**
   * Also settings that CONFIG SET refuses, since the attempt is logged too. The URL of a storage
   * engine may hold a password.
   */
  private static final Pattern SECRET_SETTING =
      Pattern.compile("(?is).*(pas|secret).*|masterauth|storage\\..*");

  private static final Pattern HARMLESS_RULE =
      Pattern.compile(
          "|[-+~%&].*|on|off|no(pass|commands)|all(keys|channels|commands)|clearselectors"
              + "|reset(pass|keys|channels)?|(skip-)?sanitize-payload");

  private RedactedArgs() {}

  /**
   * @param name of the command, as in its table
   * @param argv as sent; left as it is
   */
  public static byte[][] of(String name, byte[][] argv) {
    return switch (name) {
      case "auth" -> withoutFrom(argv, 1, argv.length);
      case "acl|setuser" -> withoutFrom(argv, 2, argv.length);
      case "acl|dryrun" -> withoutFrom(argv, 4, argv.length);
      // The action too: a user who forgets START puts the URL there.
      case "ring|import" -> withoutFrom(argv, 2, argv.length);
      case "hello" -> ofHello(argv);
      case "config|set" -> ofConfigSet(argv);
      default -> argv;
    };
  }

  /**
   * The same for the audit log, which must show what has changed, and is kept for long. So it has
   * the rules of a user, but no word that may be a mistyped password.
   *
   * @param isSetting whether there is a setting of a name
   */
  public static byte[][] forAudit(String name, byte[][] argv, Predicate<String> isSetting) {
    byte[][] shown = of(name, argv).clone();
    for (int i = 2; i < argv.length; i++) {
      String word = Args.text(argv[i]).toLowerCase(Locale.ROOT);
      if (name.equals("acl|setuser") && (i == 2 || isRuleWithoutPassword(word))) {
        shown[i] = argv[i];
      } else if (name.equals("config|set") && i % 2 == 0 && !isSetting.test(word)) {
        return withoutFrom(shown, i, argv.length);
      } else if (name.equals("ring|import") && i == 2 && word.matches("start|stop|verify")) {
        shown[i] = argv[i];
      }
    }
    return shown;
  }

  private static boolean isRuleWithoutPassword(String word) {
    return Stream.of(word.split("[\\s()]+"))
        .allMatch(part -> HARMLESS_RULE.matcher(part).matches());
  }

  private static byte[][] ofHello(byte[][] argv) {
    for (int i = 2; i < argv.length; i++) {
      if (Args.is(argv[i], "auth")) {
        return withoutFrom(argv, i + 1, Math.min(i + 3, argv.length));
      }
      i += Args.is(argv[i], "setname") ? 1 : 0;
    }
    return argv;
  }

  private static byte[][] ofConfigSet(byte[][] argv) {
    byte[][] shown = argv;
    for (int i = 2; i + 1 < argv.length; i += 2) {
      if (SECRET_SETTING.matcher(Args.text(argv[i])).matches()) {
        shown = withoutFrom(shown, i + 1, i + 2);
      }
    }
    return shown;
  }

  private static byte[][] withoutFrom(byte[][] argv, int from, int to) {
    byte[][] shown = argv.clone();
    for (int i = from; i < to; i++) {
      shown[i] = REDACTED;
    }
    return shown;
  }
}
