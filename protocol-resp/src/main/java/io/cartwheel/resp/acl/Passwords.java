package io.cartwheel.resp.acl;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * The passwords of a user.
 *
 * @param hashes SHA-256 in lower-case hex, as in Redis
 */
public record Passwords(Kind kind, List<String> hashes) {
  public static final Passwords ANY = new Passwords(Kind.ANY, List.of());
  public static final Passwords NONE = new Passwords(Kind.LISTED, List.of());
  static final Passwords OF_SETTING = new Passwords(Kind.OF_SETTING, List.of());

  /** From the one that admits most to the one that admits least. */
  public enum Kind {
    /** Every password is right: {@code nopass}. */
    ANY,
    /** Each node's {@code requirepass} decides. Only for the default user. */
    OF_SETTING,
    /** Only those with the listed hashes are right. */
    LISTED
  }

  public static Passwords of(byte[] password) {
    return NONE.with(hashOf(password));
  }

  static String hashOf(byte[] password) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(password));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JVM has SHA-256", e);
    }
  }

  public boolean acceptAny() {
    return kind == Kind.ANY;
  }

  /** Takes the same time whether the hash matches the first password, the last, or none. */
  boolean accept(String hash) {
    byte[] given = hash.getBytes(US_ASCII);
    boolean matches = acceptAny();
    for (String known : hashes) {
      matches |= MessageDigest.isEqual(known.getBytes(US_ASCII), given);
    }
    return matches;
  }

  /** The passwords that hold at a node with this setting. */
  Passwords given(Passwords requirepass) {
    return kind == Kind.OF_SETTING ? requirepass : this;
  }

  Passwords with(String hash) {
    return new Passwords(
        Kind.LISTED, Stream.concat(hashes.stream(), Stream.of(hash)).distinct().toList());
  }

  Passwords without(String hash) throws RuleException {
    if (!hashes.contains(hash)) {
      throw new RuleException("The password you are trying to remove from the user does not exist");
    }
    return new Passwords(kind, hashes.stream().filter(other -> !other.equals(hash)).toList());
  }

  Passwords intersection(Passwords other) {
    if (kind != other.kind) {
      return kind.compareTo(other.kind) > 0 ? this : other;
    }
    return new Passwords(kind, hashes.stream().filter(other.hashes::contains).toList());
  }
}
