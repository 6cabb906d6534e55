package io.cartwheel.server.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The fingerprints of a node's credentials, in {@code INFO ring}.
 *
 * @param secret of the secret in use
 * @param password of {@code requirepass} in the node's settings, where its machine's tools read it
 * @param authorities of the CAs that it trusts
 * @param issuer of the CA that has signed its certificate
 */
@NullMarked
public record ReportedCredentials(
    String secret, String password, List<String> authorities, String issuer) {
  private static final String SECRET = "secret_fingerprint";
  private static final String PASSWORD = "password_fingerprint";
  private static final String AUTHORITIES = "tls_ca_fingerprints";
  private static final String ISSUER = "tls_issuer_fingerprint";

  /** Empty for a release before 1.7.0. */
  public static Optional<ReportedCredentials> ofInfo(Map<String, String> info) {
    return Optional.ofNullable(info.get(SECRET))
        .map(secret ->
            new ReportedCredentials(
                secret,
                info.getOrDefault(PASSWORD, ""),
                Stream.of(info.getOrDefault(AUTHORITIES, "").split(",", -1))
                    .filter(one -> !one.isEmpty())
                    .toList(),
                info.getOrDefault(ISSUER, "")));
  }

  public Map<String, String> toInfo() {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put(SECRET, secret);
    fields.put(PASSWORD, password);
    fields.put(AUTHORITIES, String.join(",", authorities));
    fields.put(ISSUER, issuer);
    return fields;
  }
}
