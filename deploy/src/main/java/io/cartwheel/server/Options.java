package io.cartwheel.server;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the values of command-line options. */
final class Options {
  private static final Pattern NAME = Pattern.compile("--[\\w.-]*|-\\w");

  private Options() {}

  /**
   * Refuses an argument that is no known option. Only the option's name is shown, because the rest
   * may be a password.
   */
  static UserError unknown(String argument, String allowed) {
    Matcher name = NAME.matcher(argument);
    return UserError.usage(
        (name.lookingAt() ? "option '" + name.group() + "'" : "an argument belongs to no option")
            + "; allowed: "
            + allowed);
  }

  /**
   * The JVM decodes arguments and environment variables by the locale, and puts U+FFFD for bytes
   * that do not fit it.
   *
   * @throws UserError if that has happened to the text
   */
  static void requireDecoded(String source, String text) {
    if (text.indexOf('\uFFFD') >= 0) {
      throw UserError.usage(
          source
              + " has bytes that cannot be decoded; allowed: UTF-8, with a UTF-8 locale such as"
              + " LC_ALL=C.UTF-8");
    }
  }

  static int port(String option, String text) {
    return number(option, text, 1, 65535);
  }

  static int number(String option, String text, int min, int max) {
    if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < min || Integer.parseInt(text) > max) {
      throw UserError.usage(
          "option "
              + option
              + " is '"
              + text
              + "'; allowed: a whole number from "
              + min
              + " to "
              + max);
    }
    return Integer.parseInt(text);
  }
}
