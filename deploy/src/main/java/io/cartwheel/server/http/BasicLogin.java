package io.cartwheel.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The user and password of an {@code Authorization} header. */
public record BasicLogin(String user, byte[] password) {
  /** The user of a client that names none, as in Redis. */
  public static final String DEFAULT_USER = "default";

  /** Parses the schemes Basic and Bearer, whose token is the password. Null for anything else. */
  static @Nullable BasicLogin parse(@Nullable String header) {
    String[] words = header == null ? new String[0] : header.split(" +", 2);
    if (words.length < 2) {
      return null;
    }
    if (words[0].equalsIgnoreCase("Bearer")) {
      return new BasicLogin(DEFAULT_USER, words[1].getBytes(ISO_8859_1));
    }
    return words[0].equalsIgnoreCase("Basic") ? parseBasic(words[1]) : null;
  }

  private static @Nullable BasicLogin parseBasic(String encoded) {
    String pair;
    try {
      pair = new String(Base64.getDecoder().decode(encoded), ISO_8859_1);
    } catch (IllegalArgumentException e) {
      return null;
    }
    int colon = pair.indexOf(':');
    if (colon < 0) {
      return null;
    }
    String user = colon == 0 ? DEFAULT_USER : pair.substring(0, colon);
    return new BasicLogin(user, pair.substring(colon + 1).getBytes(ISO_8859_1));
  }

  boolean areOfDefaultUser() {
    return user.equals(DEFAULT_USER);
  }

  @Override
  public String toString() {
    return user;
  }
}
