package io.cartwheel.server.setup;

import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * The cluster's secret or its password.
 *
 * @param old the value before {@code current}; empty in the stage {@link Stage#SETTLED}
 */
public record Rotating(String current, String old, Stage stage) {
  private static final SecureRandom RANDOM = new SecureRandom();

  public static String newSecret() {
    return randomHex(32);
  }

  public static String newPassword() {
    return randomHex(24);
  }

  private static String randomHex(int bytes) {
    byte[] random = new byte[bytes];
    RANDOM.nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  static Rotating settled(String value) {
    return new Rotating(value, "", Stage.SETTLED);
  }

  Rotating offering(String next) {
    return new Rotating(next, current, Stage.OFFERED);
  }

  Rotating at(Stage next) {
    return next == Stage.SETTLED ? settled(current) : new Rotating(current, old, next);
  }

  @Override
  public String toString() {
    return stage.toString();
  }
}
