package io.cartwheel.server;

import java.util.Locale;
import java.util.TimeZone;

/**
 * Makes the process independent of the machine's language and time zone. Setting the defaults also
 * covers the libraries, which a locale at each of our calls would not. The launcher does the same
 * for native code.
 */
final class NeutralLocale {
  private NeutralLocale() {}

  /** The first call of each {@code main}, before any class has cached a default. */
  static void install() {
    Locale.setDefault(Locale.ROOT);
    TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
  }
}
