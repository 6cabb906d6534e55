package io.cartwheel.server.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Which proxy leads to a URL, by the variables that curl and the AWS command line read. The SDK's
 * own rules look at one scheme only, and match no subdomains in NO_PROXY.
 */
record ProxyRules(@Nullable Route plain, @Nullable Route secure, List<ProxyBypass> bypasses) {
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;

  /** {@link URI#getHost} refuses underscores, which the names of containers often have. */
  private static final Pattern AUTHORITY =
      Pattern.compile("(?:(?<login>.*)@)?(?<host>\\[.+]|[\\w.-]+)(?::(?<port>\\d{1,5})?)?");

  record Route(Proxy proxy, @Nullable PasswordAuthentication login) {}

  /** Without HTTPS_PROXY, HTTP_PROXY serves both schemes. */
  static ProxyRules of(Map<String, String> environment) throws IOException {
    Route plain = route("HTTP_PROXY", environment);
    Route secure = route("HTTPS_PROXY", environment);
    return new ProxyRules(
        plain,
        secure == null ? plain : secure,
        ProxyBypass.parseAll(valueOf("NO_PROXY", environment)));
  }

  private static String valueOf(String name, Map<String, String> environment) {
    String lower = environment.getOrDefault(name.toLowerCase(Locale.ROOT), "");
    return (lower.isBlank() ? environment.getOrDefault(name, "") : lower).strip();
  }

  private static @Nullable Route route(String name, Map<String, String> environment)
      throws IOException {
    String text = valueOf(name, environment);
    if (text.isEmpty()) {
      return null;
    }
    try {
      URI url = new URI(text.contains("://") ? text : "http://" + text);
      Matcher server = authorityOf(url);
      // The JDK speaks no TLS to a proxy, but https:// is a common misspelling of a plain one.
      if (server.matches() && url.getScheme().matches("(?i)https?")) {
        int port = portOf(server, HTTP_PORT);
        return new Route(
            new Proxy(
                Proxy.Type.HTTP, InetSocketAddress.createUnresolved(server.group("host"), port)),
            server.group("login") == null ? null : login(server.group("login")));
      }
    } catch (URISyntaxException | IllegalArgumentException malformed) {
      // Its message repeats the text, which may have a password.
    }
    throw new IOException(name + " is malformed; allowed: http://[user:password@]host[:port]");
  }

  private static PasswordAuthentication login(String userInfo) {
    String[] parts = userInfo.replace("+", "%2B").split(":", 2);
    return new PasswordAuthentication(
        URLDecoder.decode(parts[0], UTF_8),
        URLDecoder.decode(parts.length == 2 ? parts[1] : "", UTF_8).toCharArray());
  }

  /** Null for a direct connection. */
  @Nullable Route routeTo(URI url) {
    boolean isSecure = url.getScheme().equals("https");
    Matcher server = authorityOf(url);
    if (server.matches()) {
      int port = portOf(server, isSecure ? HTTPS_PORT : HTTP_PORT);
      if (bypasses.stream().anyMatch(bypass -> bypass.matches(server.group("host"), port))) {
        return null;
      }
    }
    return isSecure ? secure : plain;
  }

  private static Matcher authorityOf(URI url) {
    return AUTHORITY.matcher(Objects.requireNonNullElse(url.getRawAuthority(), ""));
  }

  private static int portOf(Matcher authority, int otherwise) {
    return authority.group("port") == null ? otherwise : Integer.parseInt(authority.group("port"));
  }
}
