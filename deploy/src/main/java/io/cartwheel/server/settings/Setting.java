package io.cartwheel.server.settings;

import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.Secrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One setting as data: what it is called, what it may be, and what it is for.
 *
 * @param name without the prefix {@code cartwheel.}
 * @param kind how its text is read
 * @param defaultText as it would be written in a file; empty if the description says what applies
 * @param min least number for numeric kinds, in ms or bytes for durations and sizes
 * @param max greatest number
 * @param choices for {@link Kind#CHOICE}
 * @param clusterWide whether all nodes must agree on it
 * @param description one line
 */
public record Setting(
    String name,
    Kind kind,
    String defaultText,
    long min,
    long max,
    List<String> choices,
    boolean clusterWide,
    String description) {

  /** How a setting's text is read. */
  public enum Kind {
    TEXT,
    /** As TEXT, but never shown. */
    SECRET,
    NUMBER,
    /** Such as {@code 150ms}, {@code 1s}, {@code 1 day}; a plain number is milliseconds. */
    DURATION,
    /** Such as {@code 16 MB} (1024 * 1024 bytes each); a plain number is bytes. */
    SIZE,
    /** As SIZE, or a share of the heap, such as {@code 25%}. */
    MEMORY,
    /** What is left free of a disk: as SIZE, or {@code 2%} of it. */
    RESERVE,
    /** {@code host:port}s, as a list or separated by commas. */
    LIST,
    /** {@link BindAddress}es, as a list or separated by spaces or commas; one at least. */
    BIND,
    /** Three numbers, such as {@code 8.2.0}. */
    VERSION,
    CHOICE
  }

  /** Whoever wants more of a disk to be free has the wrong disk. */
  private static final int MAX_PERCENT = 90;

  private static final Pattern SHARE = Pattern.compile("(\\d{1,2})\\s*%");
  private static final Pattern THREE_NUMBERS = Pattern.compile("[1-9]?\\d(\\.[1-9]?\\d){2}");
  private static final Pattern QUANTITY = Pattern.compile("(\\d{1,18})\\s*([a-zA-Z]*)");

  /** The environment variable that sets it. */
  String variable() {
    return "CARTWHEEL_" + name.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  /** Whether its value is the text itself. */
  boolean isText() {
    return kind == Kind.TEXT || kind == Kind.SECRET;
  }

  /**
   * What an error may show of a name. If the equals sign was forgotten, the words after the first
   * are the value, perhaps a password.
   */
  static String firstWord(String name) {
    return name.replaceFirst("(?s)\\s.*", " ...");
  }

  /** What an error may show of a value: an address may have a password before its {@code @}. */
  static String withoutCredentials(String text) {
    return Secrets.withheld("", text).replaceFirst("(?s).*@", "***@");
  }

  /** What is allowed, in words. */
  String allowed() {
    switch (kind) {
      case NUMBER:
        return "a whole number from " + min + " to " + max;
      case DURATION:
        return "a duration from " + min + " ms to " + max + " ms, as 150ms, 1s or 1d";
      case SIZE:
        return "a size from " + min + " to " + max + " bytes, as 64KB or 16MB";
      case MEMORY:
        return "a size of at least " + min + " bytes, as 64MB, or a share of the heap, as 25%";
      case RESERVE:
        return "a size as 500MB, or a share of the disk from 0% to " + MAX_PERCENT + "%";
      case LIST:
        return "host:port, ... ";
      case BIND:
        return "addresses of this machine, as 127.0.0.1 or '127.0.0.1 -::1'";
      case VERSION:
        return "three numbers from 0 to 99, as 8.2.0";
      case CHOICE:
        return String.join(", ", choices);
      default:
        return "text";
    }
  }

  /**
   * The value that a text stands for: String, Long (also durations in ms and sizes in bytes) or
   * List; null for an empty number that may be left empty.
   *
   * @throws UserError naming setting, value and what is allowed
   */
  public @Nullable Object parse(String text) {
    switch (kind) {
      case NUMBER:
        return text.isEmpty() && defaultText.isEmpty()
            ? null
            : inRange(text, text.matches("-?\\d{1,18}") ? Long.parseLong(text) : null);
      case DURATION:
        return inRange(text, durationMillis(text));
      case SIZE:
        return inRange(text, sizeBytes(text));
      case MEMORY:
        return inRange(text, memoryBytes(text));
      case RESERVE:
        return parseReserve(text);
      case LIST:
        return parseList(text);
      case BIND:
        return parseBind(text);
      case VERSION:
        if (!THREE_NUMBERS.matcher(text).matches()) {
          throw wrong(text);
        }
        return text;
      case CHOICE:
        if (!choices.contains(text)) {
          throw wrong(text);
        }
        return text;
      default:
        return text;
    }
  }

  UserError wrong(String text) {
    return UserError.usage(
        "setting cartwheel."
            + name
            + " is '"
            + (kind == Kind.SECRET ? "***" : withoutCredentials(text))
            + "'; allowed: "
            + allowed());
  }

  private Long inRange(String text, @Nullable Long number) {
    if (number == null || number < min || number > max) {
      throw wrong(text);
    }
    return number;
  }

  private Reserve parseReserve(String text) {
    Matcher share = SHARE.matcher(text.trim());
    if (!share.matches()) {
      return new Reserve(inRange(text, sizeBytes(text)), 0);
    }
    int percent = Integer.parseInt(share.group(1));
    if (percent > MAX_PERCENT) {
      throw wrong(text);
    }
    return new Reserve(0, percent);
  }

  private List<String> parseList(String text) {
    List<String> items = new ArrayList<>();
    for (String item : text.split(",", -1)) {
      String trimmed = item.trim();
      if (!trimmed.isEmpty()) {
        if (!Address.isValid(trimmed)) {
          throw wrong(text);
        }
        items.add(trimmed);
      }
    }
    return List.copyOf(items);
  }

  private List<BindAddress> parseBind(String text) {
    List<BindAddress> addresses = new ArrayList<>();
    for (String item : text.trim().split("[\\s,]+", -1)) {
      BindAddress address = BindAddress.parse(item);
      if (address == null) {
        throw wrong(text);
      }
      addresses.add(address);
    }
    return List.copyOf(addresses);
  }

  private static @Nullable Long durationMillis(String text) {
    Matcher quantity = QUANTITY.matcher(text.trim());
    if (!quantity.matches()) {
      return null;
    }
    long number = Long.parseLong(quantity.group(1));
    switch (quantity.group(2).toLowerCase(Locale.ROOT)) {
      case "", "ms", "milli", "millis", "millisecond", "milliseconds":
        return number;
      case "s", "second", "seconds":
        return TimeUnit.SECONDS.toMillis(number);
      case "m", "minute", "minutes":
        return TimeUnit.MINUTES.toMillis(number);
      case "h", "hour", "hours":
        return TimeUnit.HOURS.toMillis(number);
      case "d", "day", "days":
        return TimeUnit.DAYS.toMillis(number);
      default:
        return null;
    }
  }

  private static @Nullable Long memoryBytes(String text) {
    return text.matches("[1-9][0-9]?%")
        ? Long.valueOf(
            Runtime.getRuntime().maxMemory() / 100 * Long.parseLong(text.replace("%", "")))
        : sizeBytes(text);
  }

  /** Null if the text is no size. */
  static @Nullable Long sizeBytes(String text) {
    Matcher quantity = QUANTITY.matcher(text.trim());
    if (!quantity.matches()) {
      return null;
    }
    long number = Long.parseLong(quantity.group(1));
    int shift;
    switch (quantity.group(2).toLowerCase(Locale.ROOT)) {
      case "", "b":
        shift = 0;
        break;
      case "k", "kb", "kib":
        shift = 10;
        break;
      case "m", "mb", "mib":
        shift = 20;
        break;
      case "g", "gb", "gib":
        shift = 30;
        break;
      case "t", "tb", "tib":
        shift = 40;
        break;
      default:
        return null;
    }
    return number > Long.MAX_VALUE >> shift ? null : number << shift;
  }

  /** The value of a setting that always has one: all but {@code resp.cluster-port}. */
  @SuppressWarnings("NullAway")
  static Object value(Map<String, Object> values, String name) {
    return values.get(name);
  }
}
