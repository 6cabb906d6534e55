package io.cartwheel.server.settings;

import io.cartwheel.cluster.transport.tls.TlsContext;
import io.cartwheel.cluster.transport.tls.TlsContext.ClientAuth;
import io.cartwheel.server.tls.PemFile;
import io.cartwheel.server.tls.TlsFileException;
import io.cartwheel.server.tls.TlsFiles;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of certificates and of the cluster's secret, which can change together. Immutable.
 */
public final class SecuritySettings {
  public static final String SECRET = "cluster.secret";
  public static final String OLD_SECRET = "cluster.old-secret";

  /** With CONFIG SET, the permission to disconnect the peers that lack the secret. */
  public static final String LOCK_OUT = "cluster.lock-out";

  public static final List<String> NAMES =
      List.of(
          OLD_SECRET,
          SECRET,
          "tls-auth-clients",
          "tls-ca-cert-file",
          "tls-cert-file",
          "tls-cluster",
          "tls-key-file",
          "tls-key-file-pass",
          "tls-protocols");

  /** In deploy/conf/cartwheel.conf, so everybody knows it. */
  public static final String SAMPLE_SECRET = "change-me";

  /** For the ports, which are fixed at the start. */
  private final Settings node;

  /** What has been set since the start. */
  private final Map<String, String> texts;

  /** Whether the node had no secret before this one, and still accepts peers that have none. */
  private final boolean acceptsNoSecret;

  private SecuritySettings(Settings node, Map<String, String> texts, boolean acceptsNoSecret) {
    this.node = node;
    this.texts = texts;
    this.acceptsNoSecret = acceptsNoSecret;
  }

  public static SecuritySettings of(Settings node) {
    return new SecuritySettings(node, Map.of(), false);
  }

  /** A new secret makes the present one the old secret, unless that is given too. */
  public SecuritySettings with(Map<String, String> changes) {
    Map<String, String> next = new HashMap<>(texts);
    next.putAll(changes);
    if (changes.containsKey(OLD_SECRET)) {
      return new SecuritySettings(node, next, false);
    } else if (text(SECRET).equals(changes.getOrDefault(SECRET, text(SECRET)))) {
      return new SecuritySettings(node, next, acceptsNoSecret);
    }
    next.put(OLD_SECRET, text(SECRET));
    return new SecuritySettings(node, next, text(SECRET).isEmpty());
  }

  public String text(String name) {
    return texts.getOrDefault(name, node.text(name));
  }

  /** What CONFIG REWRITE writes. */
  public Map<String, String> changes() {
    return Map.copyOf(texts);
  }

  public List<String> secrets() {
    boolean hasOld = acceptsNoSecret || !text(OLD_SECRET).isEmpty();
    return Stream.of(text(SECRET), text(hasOld ? OLD_SECRET : SECRET)).distinct().toList();
  }

  public boolean requiresPeerTls() {
    return text("tls-cluster").equals("yes");
  }

  public ClientAuth clientAuth() {
    return ClientAuth.valueOf(text("tls-auth-clients").toUpperCase(Locale.ROOT));
  }

  public List<String> protocols() {
    return List.of(text("tls-protocols").strip().replaceAll("(?i)tlsv", "TLSv").split("[\\s,]+"));
  }

  public SiteSettings site() {
    return new SiteSettings(node);
  }

  public String peerAddress() {
    return node.peerAnnounce();
  }

  /** Why these settings do not fit together, in one line; null if they do. */
  public @Nullable String conflict() {
    boolean servesClients =
        node.number("tls-port") != 0
            || (node.number("sentinel.port") != 0 && node.yes("sentinel.tls"));
    boolean needsCertificate =
        servesClients || requiresPeerTls() || node.yes("http.tls") || site().requiresTls();
    if (!TlsContext.PROTOCOLS.containsAll(protocols())) {
      return "tls-protocols is '" + text("tls-protocols") + "'; allowed: TLSv1.2, TLSv1.3 or both";
    } else if (text("tls-cert-file").isEmpty() != text("tls-key-file").isEmpty()) {
      return "tls-cert-file and tls-key-file must be set together";
    } else if (needsCertificate && text("tls-cert-file").isEmpty()) {
      return "TLS is turned on, but tls-cert-file and tls-key-file are not set";
    } else if (!text("tls-ca-cert-file").isEmpty()) {
      return null;
    } else if (site().requiresTls()) {
      return "site.tls needs tls-ca-cert-file, with which sites check each other";
    } else if (requiresPeerTls()) {
      return "tls-cluster needs tls-ca-cert-file, with which nodes check each other";
    }
    return servesClients && clientAuth() != ClientAuth.NO
        ? "clients are asked for certificates, but tls-ca-cert-file is not set; set it, or tls-auth-clients = no"
        : null;
  }

  /** Why the secret must not be changed to this one; null if it may. */
  public @Nullable String weakSecret() {
    return !node.peersAreLocal() && List.of("", SAMPLE_SECRET).contains(text(SECRET))
        ? "peer.bind is beyond loopback, so the secret must be neither empty nor the sample file's"
        : null;
  }

  /** Null if the node has no certificate. */
  public @Nullable TlsFiles readFiles() throws TlsFileException {
    return text("tls-cert-file").isEmpty()
        ? null
        : new TlsFiles(
            read("tls-cert-file"),
            read("tls-key-file"),
            text("tls-ca-cert-file").isEmpty() ? null : read("tls-ca-cert-file"));
  }

  private PemFile read(String name) throws TlsFileException {
    return PemFile.read(name, text(name));
  }
}
