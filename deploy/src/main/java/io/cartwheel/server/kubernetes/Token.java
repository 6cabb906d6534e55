package io.cartwheel.server.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;

/** The token of a pod's service account, a JSON Web Token. */
record Token(String text) {
  /** The API server's clock decides, and may be ahead of this machine's. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

  private static final ConfigParseOptions JSON =
      ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON);

  /** False for a token that states no expiry, such as one from a Secret. */
  boolean mayHaveExpired(Instant now) {
    String[] parts = text.split("\\.", -1);
    if (parts.length != 3) {
      return false;
    }
    try {
      String claims = new String(Base64.getUrlDecoder().decode(parts[1]), UTF_8);
      return ConfigFactory.parseString(claims, JSON).getLong("exp")
          <= now.plus(CLOCK_SKEW).getEpochSecond();
    } catch (IllegalArgumentException | ConfigException noExpiry) {
      return false;
    }
  }

  @Override
  public String toString() {
    return "a token";
  }
}
