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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which proxy leads to a URL, by the variables that curl and the AWS command line read. The SDK's
 * own rules look at one scheme only, and match no subdomains in NO_PROXY.
 *
 * @param exceptions hosts or domains in lower case, with or without a port
 */
record ProxyRules(@Nullable Route plain, @Nullable Route secure, List<String> exceptions) {
  private static final int DEFAULT_PORT = 80;

  record Route(Proxy proxy, @Nullable PasswordAuthentication login) {}

  /** Without HTTPS_PROXY, HTTP_PROXY serves both schemes. */
  static ProxyRules of(Map<String, String> environment) throws IOException {
    Route plain = route("HTTP_PROXY", environment);
    Route secure = route("HTTPS_PROXY", environment);
    return new ProxyRules(
        plain,
        secure == null ? plain : secure,
        Stream.of(valueOf("NO_PROXY", environment).toLowerCase(Locale.ROOT).split("[,\\s]+"))
            .map(name -> name.replaceFirst("^\\*?\\.", ""))
            .filter(name -> !name.isEmpty())
            .toList());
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
      URI url = new URI(text.contains("://") ? text : "http://" + text).parseServerAuthority();
      // The JDK speaks no TLS to a proxy, but https:// is a common misspelling of a plain one.
      if (url.getHost() != null && url.getScheme().matches("(?i)https?")) {
        int port = url.getPort() < 0 ? DEFAULT_PORT : url.getPort();
        return new Route(
            new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(url.getHost(), port)),
            url.getRawUserInfo() == null ? null : login(url.getRawUserInfo()));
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
    String host = String.valueOf(url.getHost()).toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "");
    for (String name : exceptions) {
      if (name.equals("*")
          || ("." + host).endsWith("." + name)
          || ("." + host + ":" + url.getPort()).endsWith("." + name)) {
        return null;
      }
    }
    return url.getScheme().equals("https") ? secure : plain;
  }
}
