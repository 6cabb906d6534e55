package io.cartwheel.server.settings;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigOrigin;
import io.cartwheel.server.support.UserError;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the text of a settings file for the parser, and explains why a text is not HOCON. Pure
 * functions.
 */
final class HoconText {
  private static final String BYTE_ORDER_MARK = "\uFEFF";
  private static final Pattern BARE_CR = Pattern.compile("\r(?!\n)");

  /** A name and its arguments without an equals sign, as in {@code port 6379}. */
  private static final Pattern REDIS_DIRECTIVE =
      Pattern.compile("(?im)^\\h*(?!include\\h)[a-z][\\w-]*\\h+(?![=:{+#]|//)\\S");

  private static final Pattern ROOT_KEY = Pattern.compile("(?m)^[\\h{\"]*cartwheel\\b");

  private static final String QUOTE =
      "write name = value, and put a value with punctuation in double quotes";

  /** A phrase of the parser's message, and what to say instead. The first match applies. */
  private static final List<Map.Entry<String, String>> CAUSES =
      List.of(
          Map.entry("resolve substitution", "${...} names no setting or environment variable"),
          Map.entry("string quote was still open", "a double quote is not closed"),
          Map.entry("unescaped newline", "a double quote is not closed"),
          Map.entry("backslash", "a backslash in double quotes must be doubled"),
          Map.entry("unbalanced close brace", "a closing brace has no opening one"),
          Map.entry("got end of file", "a brace or bracket is not closed"));

  private HoconText() {}

  /**
   * Drops a byte order mark. Bare CR line ends become LF: HOCON does not know them, and would let
   * the first comment run to the end of the file.
   */
  static String normalized(String text) {
    return BARE_CR
        .matcher(text.substring(text.startsWith(BYTE_ORDER_MARK) ? 1 : 0))
        .replaceAll("\n");
  }

  /**
   * @throws UserError if the text, which is no valid settings file, looks like a redis.conf
   */
  static void refuseRedisConf(String file, String text) {
    if (REDIS_DIRECTIVE.matcher(text).find() && !ROOT_KEY.matcher(text).find()) {
      throw UserError.usage(
          "settings file '"
              + file
              + "' looks like a redis.conf; allowed: HOCON, as cartwheel { resp.port = 6379 }; see"
              + " deploy/conf/cartwheel.conf");
    }
  }

  /** Gives line and cause. The parser's own message quotes the text, which may be a password. */
  static UserError syntaxError(String file, ConfigException failure) {
    String message = String.valueOf(failure.getMessage());
    String cause =
        failure instanceof ConfigException.IO
            ? "an included file cannot be read"
            : CAUSES.stream()
                .filter(known -> message.contains(known.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("syntax error; " + QUOTE);
    return UserError.usage(position(file, failure.origin()) + ": " + cause);
  }

  private static String position(String file, @Nullable ConfigOrigin origin) {
    int line = origin == null ? -1 : origin.lineNumber();
    return "settings file '" + file + "'" + (line > 0 ? ", line " + line : "");
  }
}
