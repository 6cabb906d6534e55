package io.cartwheel.server.settings;

import io.cartwheel.resp.command.OutputLimits;
import io.cartwheel.resp.push.EventFilter;
import io.cartwheel.server.support.UserError;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The values that CONFIG SET is given: read as Redis reads them, and refused in Redis's words. Pure
 * functions.
 */
public final class ConfigValues {
  private ConfigValues() {}

  /** To Redis, 1k is 1000 and 1kb is 1024; in a file of settings both are 1024. */
  public static String ownSpelling(Setting setting, String value) {
    String lower = value.toLowerCase(Locale.ROOT);
    return switch (setting.kind()) {
      case CHOICE -> lower;
      case SIZE, MEMORY ->
          lower.matches("[0-9]+[kmg]")
              ? lower.replace("k", "000").replace("m", "000000").replace("g", "000000000")
              : value;
      default -> value;
    };
  }

  /** Whether a given value is another spelling of the present one. A wrong value is not. */
  public static boolean isSame(Setting setting, String given, String present) {
    String own = ownSpelling(setting, given);
    return isParsed(setting, own)
        && isParsed(setting, present)
        && Objects.equals(setting.parse(own), setting.parse(present));
  }

  /** Whether a value is a size of no bytes, in any unit. */
  public static boolean isZeroSize(String value) {
    return Objects.equals(Setting.sizeBytes(value), 0L);
  }

  /** What Redis says about a wrong value; null if it is right. */
  public static @Nullable String wrong(Setting setting, String value) {
    return switch (setting.kind()) {
      case NUMBER -> wrongNumber(setting, value);
      case CHOICE ->
          setting.choices().contains(value)
              ? null
              : "argument must be '" + String.join("' or '", setting.choices()) + "'";
      case SIZE -> wrongSize(setting, value);
      case MEMORY, DURATION, VERSION ->
          isParsed(setting, value) ? null : "argument must be " + setting.allowed();
      case TEXT -> setting.name().startsWith("tls-") ? null : wrongText(setting, value);
      default -> null;
    };
  }

  private static @Nullable String wrongSize(Setting setting, String value) {
    Long bytes = Setting.sizeBytes(value);
    return bytes == null ? "argument must be a memory value" : wrongRange(setting, bytes);
  }

  private static boolean isParsed(Setting setting, String value) {
    try {
      setting.parse(value);
      return true;
    } catch (UserError e) {
      return false;
    }
  }

  private static @Nullable String wrongText(Setting setting, String value) {
    try {
      var _ =
          setting.name().equals("notify-keyspace-events")
              ? new EventFilter(value)
              : OutputLimits.DEFAULT.with(value);
      return null;
    } catch (IllegalArgumentException e) {
      return e.getMessage();
    }
  }

  private static @Nullable String wrongNumber(Setting setting, String value) {
    // No sign but minus, no leading zero: Redis's form of an integer.
    if (!value.matches("0|-?[1-9][0-9]{0,17}")) {
      return "argument couldn't be parsed into an integer";
    }
    return wrongRange(setting, Long.parseLong(value));
  }

  private static @Nullable String wrongRange(Setting setting, long number) {
    return number >= setting.min() && number <= setting.max()
        ? null
        : "argument must be between " + setting.min() + " and " + setting.max() + " inclusive";
  }
}
