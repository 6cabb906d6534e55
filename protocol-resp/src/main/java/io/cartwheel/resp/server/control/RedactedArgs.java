package io.cartwheel.resp.server.control;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.resp.command.Args;
import java.util.List;

/** The words of a command as other clients may see them: without passwords. */
public final class RedactedArgs {
  private static final byte[] REDACTED = "(redacted)".getBytes(US_ASCII);
  private static final List<String> SECRET_SETTINGS = List.of("requirepass", "masterauth");

  private RedactedArgs() {}

  /**
   * @param name of the command, as in its table
   * @param argv as sent; left as it is
   */
  public static byte[][] of(String name, byte[][] argv) {
    return switch (name) {
      case "auth" -> withoutFrom(argv, 1, argv.length);
      // The action too: a user who forgets START puts the URL there.
      case "ring|import" -> withoutFrom(argv, 2, argv.length);
      case "hello" -> ofHello(argv);
      case "config|set" -> ofConfigSet(argv);
      default -> argv;
    };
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
      byte[] setting = argv[i];
      if (SECRET_SETTINGS.stream().anyMatch(secret -> Args.is(setting, secret))) {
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
