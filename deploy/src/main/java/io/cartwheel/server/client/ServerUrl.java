package io.cartwheel.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.server.LocalConnection;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Where a server is, and how to log in. {@link #toString} leaves the password out.
 *
 * @param database the one that the URL's path names, if any
 * @param inProcess if the server is this process; host and port then only name it
 * @param tls the certificates of a URL that uses TLS; null to trust what the JVM trusts
 * @param tlsAlias a name that the server's certificate may have in place of {@code host}
 */
public record ServerUrl(
    String host,
    int port,
    boolean usesTls,
    @Nullable String user,
    @Nullable String password,
    @Nullable Integer database,
    @Nullable InProcess inProcess,
    @Nullable SSLSocketFactory tls,
    @Nullable String tlsAlias) {

  /** Connects to the node of this process, without a socket or a password. */
  @FunctionalInterface
  public interface InProcess {
    LocalConnection connect(int timeoutMillis) throws IOException;
  }

  private static final int DEFAULT_PORT = 6379;
  private static final int MAX_PORT = 65_535;

  /** Not {@code java.net.URI}, which refuses common passwords and quotes them in its errors. */
  private static final Pattern URL =
      Pattern.compile(
          "(?:redis|valkey)(?<tls>s?)://(?:(?<user>[^:]*)(?::(?<password>.*))?@)?"
              + "(?:\\[(?<ipv6>[0-9a-fA-F:.]+)]|(?<host>[\\w.-]+))"
              + "(?::(?<port>\\d{1,5}))?(?:/(?<database>\\d{1,9})?)?");

  public ServerUrl(String host, int port, @Nullable String password) {
    this(host, port, false, null, password, null, null, null, null);
  }

  /** The node of this process. */
  public static ServerUrl ofThisNode(int port, InProcess inProcess) {
    return new ServerUrl("localhost", port, false, null, null, null, inProcess, null, null);
  }

  /** Whether the text is meant as a URL, and not as a path. */
  public static boolean isUrl(String text) {
    return text.contains("://");
  }

  /**
   * @throws IllegalArgumentException with a message for users that does not repeat the text
   */
  public static ServerUrl parse(String text) {
    Matcher url = URL.matcher(text);
    int port = !url.matches() ? 0 : url.group("port") == null ? DEFAULT_PORT : number(url, "port");
    if (port == 0 || port > MAX_PORT) {
      throw new IllegalArgumentException(
          "the URL is malformed; allowed: redis://[user:password@]host[:port][/db], or rediss://"
              + " for TLS");
    }
    // Some clients take a lone word for the user, and redis-cli takes it for the password.
    if (url.group("user") != null && url.group("password") == null) {
      throw new IllegalArgumentException(
          "the URL has no colon before its @; allowed: user:password@, :password@ or user:@");
    }
    return new ServerUrl(
        Objects.requireNonNullElse(url.group("ipv6"), url.group("host")),
        port,
        !url.group("tls").isEmpty(),
        decoded(url.group("user")),
        decoded(url.group("password")),
        url.group("database") == null ? null : number(url, "database"),
        null,
        null,
        null);
  }

  private static int number(Matcher url, String group) {
    return Integer.parseInt(url.group(group));
  }

  /** A percent sign that begins no escape stands for itself, as does a plus. */
  private static @Nullable String decoded(@Nullable String text) {
    return text == null || text.isEmpty()
        ? null
        : URLDecoder.decode(
            text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
  }

  public ServerUrl withPassword(@Nullable String other) {
    return new ServerUrl(host, port, usesTls, user, other, database, inProcess, tls, tlsAlias);
  }

  public ServerUrl withUser(@Nullable String other) {
    return new ServerUrl(host, port, usesTls, other, password, database, inProcess, tls, tlsAlias);
  }

  /** Over TLS, with these certificates. */
  public ServerUrl withTls(SSLSocketFactory factory) {
    return new ServerUrl(host, port, true, user, password, database, inProcess, factory, tlsAlias);
  }

  /**
   * Another server of the same deployment. Servers name each other by IP address, so it may also
   * present a certificate for this URL's host name.
   */
  public ServerUrl at(String otherHost, int otherPort) {
    return at(otherHost, otherPort, tlsAlias != null || hasIpAddress() ? tlsAlias : host);
  }

  /** The same, for a server whose certificate may have this other name. */
  public ServerUrl at(String otherHost, int otherPort, @Nullable String name) {
    String alias = usesTls && !otherHost.equals(name) ? name : null;
    return new ServerUrl(otherHost, otherPort, usesTls, user, password, database, null, tls, alias);
  }

  boolean hasIpAddress() {
    return host.matches("[\\d.]+|.*:.*");
  }

  @Override
  public String toString() {
    return (usesTls ? "rediss://" : "redis://")
        + (user == null ? "" : URLEncoder.encode(user, UTF_8).replace("+", "%20") + ":@")
        + (host.contains(":") ? "[" + host + "]" : host)
        + ":"
        + port
        + (database == null ? "" : "/" + database);
  }
}
