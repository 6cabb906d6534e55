package io.cartwheel.server.support;

import java.time.ZoneId;
import java.util.Locale;
import java.util.TimeZone;

/**
 * Makes the process independent of the machine's language and time zone. Setting the defaults also
 * covers the libraries, which a locale at each of our calls would not. The launcher does the same
 * for native code.
 */
public final class NeutralLocale {
  private NeutralLocale() {}

  /** The first call of each {@code main}, before any class has cached a default. */
  public static void install() {
    Locale.setDefault(Locale.ROOT);
    TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
  }

  /**
   * The zone that {@link #install} has replaced, for a tool that reads a time typed by its user.
   */
  public static ZoneId machineZone() {
    TimeZone neutral = TimeZone.getDefault();
    TimeZone.setDefault(null);
    try {
      return ZoneId.systemDefault();
    } finally {
      TimeZone.setDefault(neutral);
    }
  }
}
