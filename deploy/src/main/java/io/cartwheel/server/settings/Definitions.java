package io.cartwheel.server.settings;

import static io.cartwheel.server.settings.Setting.Kind.BIND;
import static io.cartwheel.server.settings.Setting.Kind.CHOICE;
import static io.cartwheel.server.settings.Setting.Kind.DURATION;
import static io.cartwheel.server.settings.Setting.Kind.MEMORY;
import static io.cartwheel.server.settings.Setting.Kind.NUMBER;
import static io.cartwheel.server.settings.Setting.Kind.SECRET;
import static io.cartwheel.server.settings.Setting.Kind.SIZE;
import static io.cartwheel.server.settings.Setting.Kind.TEXT;

import java.util.List;

/** Factory methods for the rows of the setting tables, one for each common kind of setting. */
final class Definitions {
  static final long DAY_MILLIS = 86_400_000L;
  static final long YEAR_MILLIS = 366 * DAY_MILLIS;

  private Definitions() {}

  static Setting text(String name, String value, String description) {
    return new Setting(name, TEXT, value, 0, 0, List.of(), false, description);
  }

  static Setting bind(String name, String description) {
    return new Setting(name, BIND, "127.0.0.1", 0, 0, List.of(), false, description);
  }

  static Setting secret(String name, String description) {
    return new Setting(name, SECRET, "", 0, 0, List.of(), false, description);
  }

  /** An empty default is one that follows from another port. */
  static Setting port(String name, String value, String description) {
    return new Setting(name, NUMBER, value, 0, 65535, List.of(), false, description);
  }

  static Setting choice(String name, String value, List<String> choices, String description) {
    return new Setting(name, CHOICE, value, 0, 0, choices, false, description);
  }

  static Setting memory(String name, String value, long min, String description) {
    return new Setting(name, MEMORY, value, min, Long.MAX_VALUE, List.of(), false, description);
  }

  static Setting number(String name, long value, long min, long max, String description) {
    return new Setting(name, NUMBER, Long.toString(value), min, max, List.of(), false, description);
  }

  static Setting duration(String name, String value, long min, long max, String description) {
    return new Setting(name, DURATION, value, min, max, List.of(), false, description);
  }

  static Setting size(String name, String value, long min, long max, String description) {
    return new Setting(name, SIZE, value, min, max, List.of(), false, description);
  }

  static Setting clusterWide(Setting s) {
    return new Setting(
        s.name(), s.kind(), s.defaultText(), s.min(), s.max(), s.choices(), true, s.description());
  }
}
