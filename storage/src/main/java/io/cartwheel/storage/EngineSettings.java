package io.cartwheel.storage;

import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings below {@code storage.<engine>.}, read with what each may be. What is not allowed is
 * refused with a {@link StorageException} of one line: name, value, what is allowed.
 */
public final class EngineSettings {
  private static final Pattern SIZE = Pattern.compile("([0-9]{1,18}) ?([A-Za-z]*)");

  private final String engine;
  private final Map<String, String> given;

  /**
   * @param engine its name
   * @param given by the operator
   * @param names of all settings that the engine has
   * @throws StorageException if another one is given
   */
  public EngineSettings(String engine, Map<String, String> given, List<String> names) {
    this.engine = engine;
    this.given = Map.copyOf(given);
    String known = names.isEmpty() ? "the engine '" + engine + "' has none" : "one of " + names;
    new TreeMap<>(given)
        .forEach((name, value) -> {
          if (!names.contains(name)) {
            // A misspelled name does not tell whether its value is a password.
            String shown = value.matches("[0-9]{1,3}") ? value : "(not shown)";
            throw refused(name, shown, "unknown setting; " + known);
          }
        });
  }

  /** The name of the engine. */
  public String engine() {
    return engine;
  }

  /**
   * A size in bytes. It is given as such, or with a unit: {@code K}, {@code M}, {@code G} or {@code
   * KiB}, {@code MiB}, {@code GiB} (powers of 1024), {@code kB}, {@code MB}, {@code GB} (powers of
   * 1000).
   *
   * @param absent the size if none is given
   */
  public long sizeBytes(String name, long absent, long least, long most) {
    String text = given.get(name);
    if (text == null) {
      return absent;
    }
    Matcher parts = SIZE.matcher(text.trim());
    long unit = parts.matches() ? unitBytes(parts.group(2)) : 0;
    if (unit > 0) {
      BigInteger bytes = new BigInteger(parts.group(1)).multiply(BigInteger.valueOf(unit));
      if (bytes.compareTo(BigInteger.valueOf(least)) >= 0
          && bytes.compareTo(BigInteger.valueOf(most)) <= 0) {
        return bytes.longValueExact();
      }
    }
    throw refused(name, text, "a size such as '16 MiB', from " + least + " to " + most + " bytes");
  }

  private static long unitBytes(String unit) {
    return switch (unit.equals("kB") ? "kilo" : unit.toUpperCase(Locale.ROOT)) {
      case "", "B" -> 1;
      case "K", "KIB" -> 1L << 10;
      case "M", "MIB" -> 1L << 20;
      case "G", "GIB" -> 1L << 30;
      case "kilo", "KB" -> 1_000;
      case "MB" -> 1_000_000;
      case "GB" -> 1_000_000_000;
      default -> 0;
    };
  }

  /** A whole number. */
  public int number(String name, int absent, int least, int most) {
    String text = given.get(name);
    if (text == null) {
      return absent;
    }
    if (text.trim().matches("[0-9]{1,18}")) {
      long value = Long.parseLong(text.trim());
      if (value >= least && value <= most) {
        return (int) value;
      }
    }
    throw refused(name, text, "a whole number from " + least + " to " + most);
  }

  /**
   * A text.
   *
   * @param allowed what the whole of it must match
   * @param words the same for whoever reads the refusal
   */
  public String text(String name, String absent, Pattern allowed, String words) {
    String text = given.getOrDefault(name, absent);
    if (!allowed.matcher(text).matches()) {
      throw refused(name, text, words);
    }
    return text;
  }

  /** One of some words, by what each stands for. */
  public <T> T choice(String name, String absent, Map<String, T> choices) {
    String text = given.getOrDefault(name, absent);
    T chosen = choices.get(text.trim());
    if (chosen == null) {
      throw refused(name, text, "one of " + new TreeMap<>(choices).keySet());
    }
    return chosen;
  }

  private StorageException refused(String name, String value, String allowed) {
    return new StorageException(
        "storage."
            + engine
            + "."
            + name
            + " = '"
            + Secrets.withheld(name, value)
            + "': "
            + allowed);
  }
}
