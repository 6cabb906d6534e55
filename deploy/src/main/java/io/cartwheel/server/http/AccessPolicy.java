package io.cartwheel.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.acl.Account;
import io.cartwheel.server.http.Request.Exposure;
import io.netty.util.NetUtil;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides whether a request may reach its handler. */
public final class AccessPolicy {
  private final Authenticator authenticator;
  private final Set<String> hostNames;
  private final byte[] metricsPassword;

  /**
   * @param hostNames allowed in the Host header, besides IP addresses and {@code localhost}
   * @param metricsPassword admits to the routes for monitoring, under any name; empty for none
   */
  public AccessPolicy(
      Authenticator authenticator, Collection<String> hostNames, String metricsPassword) {
    this.metricsPassword = metricsPassword.getBytes(UTF_8);
    this.authenticator = authenticator;
    this.hostNames = hostNames.stream().map(AccessPolicy::normalized).collect(Collectors.toSet());
  }

  /** The response that refuses a request, or null if it is admitted. */
  @Nullable Response refusal(Request request, Access access) {
    if (access == Access.PUBLIC) {
      return null;
    }
    if (!isKnownHost(request.header("Host"))) {
      return Response.text(
          403, "this node does not know the name in the Host header; add it to http.hosts");
    }
    if (request.method().equals("POST") && isCrossSite(request)) {
      return Response.text(
          403, "a POST must have the content type application/json, and come from this origin");
    }
    if (access == Access.MONITORING
        && (request.exposure() == Exposure.LOOPBACK_LISTENER || hasMetricsPassword(request))) {
      return admit(request, Account.NODE, false);
    }
    if (access == Access.PAGE && request.credentials() == null) {
      return null;
    }
    return switch (authenticator.usersState()) {
      case KNOWN -> signIn(request);
      case AWAITED, MISSING -> Response.text(503, "this node has not loaded the users yet");
    };
  }

  /** Whether a request should wait a moment, because the node is about to learn its users. */
  boolean postpones(Access access) {
    return access != Access.PUBLIC
        && authenticator.usersState() == Authenticator.UsersState.AWAITED;
  }

  private boolean hasMetricsPassword(Request request) {
    BasicLogin credentials = request.credentials();
    return metricsPassword.length > 0
        && credentials != null
        && MessageDigest.isEqual(credentials.password(), metricsPassword);
  }

  private @Nullable Response signIn(Request request) {
    Account anonymous = authenticator.anonymous();
    BasicLogin credentials = request.credentials();
    // Where no password is needed, credentials that name no user are those of a proxy in front.
    if (credentials != null
        && (anonymous == null || authenticator.isNamedUser(credentials.user()))) {
      Account account = authenticator.authenticate(credentials, request.client());
      return account == null ? challenge(request) : admit(request, account, false);
    } else if (anonymous == null) {
      return challenge(request);
    }
    return request.exposure() == Exposure.REMOTE_CLIENT
        ? Response.text(403, "other machines are served only with a password; set requirepass")
        : admit(request, anonymous, credentials == null || !credentials.areOfDefaultUser());
  }

  private @Nullable Response admit(Request request, Account account, boolean isAnonymous) {
    request.admit(new Visitor(account, request.client(), isAnonymous, authenticator));
    return null;
  }

  /**
   * The console marks its requests, and gets no challenge: the browser would open its own dialog
   * over the console's form.
   */
  private static Response challenge(Request request) {
    Response refusal =
        Response.text(401, "sign in as a user of the cluster; requirepass is that of default");
    return request.header("X-Requested-With") != null
        ? refusal
        : refusal.with("WWW-Authenticate", "Basic realm=\"Cartwheel\", charset=\"UTF-8\"");
  }

  /**
   * Guards against DNS rebinding, by which a foreign page points its own name at this node. An IP
   * address cannot be rebound. The port is ignored, because tunnels and proxies change it.
   */
  private boolean isKnownHost(@Nullable String header) {
    if (header == null) {
      return false;
    }
    String host = normalized(header.replaceFirst(":\\d+$", ""));
    return host.equals("localhost")
        || hostNames.contains(host)
        || NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host);
  }

  private static String normalized(String host) {
    String lowerCase = host.toLowerCase(Locale.ROOT);
    return lowerCase.endsWith(".") ? lowerCase.substring(0, lowerCase.length() - 1) : lowerCase;
  }

  /**
   * A foreign page can send JSON only after a CORS preflight, which this server never grants. The
   * browser's own statement of the origin is checked as well.
   */
  private static boolean isCrossSite(Request request) {
    String type = request.header("Content-Type");
    if (type == null || !type.split(";", 2)[0].strip().equalsIgnoreCase("application/json")) {
      return true;
    }
    String site = request.header("Sec-Fetch-Site");
    if (site != null) {
      return !site.equals("same-origin");
    }
    String origin = request.header("Origin");
    return origin != null
        && !origin.replaceFirst("^https?://", "").equalsIgnoreCase(request.header("Host"));
  }
}
