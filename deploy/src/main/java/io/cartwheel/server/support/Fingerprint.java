package io.cartwheel.server.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Names a secret or a certificate by the start of its SHA-256. */
@NullMarked
public final class Fingerprint {
  private static final int DIGITS = 16;
  private static final Pattern GENERATED = Pattern.compile("[0-9a-f]{48,}");

  private Fingerprint() {}

  public static String of(byte[] bytes) {
    return ofHash(sha256(bytes));
  }

  /** From a SHA-256 in hex digits, as ACL GETUSER shows a password. */
  public static String ofHash(String sha256) {
    return sha256.substring(0, Math.min(sha256.length(), DIGITS));
  }

  /** Only for files that are as private as the secret itself. */
  public static String of(String secret) {
    return of(secret.getBytes(UTF_8));
  }

  /**
   * What a node may tell of a secret. Empty unless the secret looks generated, because a
   * fingerprint would let others test their guesses at one that a person has chosen.
   */
  public static String ofSecret(String secret) {
    return GENERATED.matcher(secret).matches() ? of(secret) : "";
  }

  /** In hex digits. */
  public static String sha256(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JVM has SHA-256", e);
    }
  }
}
