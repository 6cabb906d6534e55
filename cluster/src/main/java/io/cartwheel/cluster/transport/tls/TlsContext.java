package io.cartwheel.cluster.transport.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A certificate with its key, and the CAs that are trusted. Immutable: a reload makes a new
 * context, and established connections keep the old one.
 */
public final class TlsContext {
  public static final List<String> PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");

  /** As Redis's {@code tls-session-cache-timeout}. */
  private static final int SESSION_SECONDS = 300;

  private static final int CACHED_SESSIONS = 1024;

  /** Whether a server asks for the client's certificate. */
  public enum ClientAuth {
    NO,
    /** A client may present none, but one that it presents must be valid. */
    OPTIONAL,
    YES
  }

  /**
   * @param chain the key's own certificate first, and each issuer after what it has issued
   */
  public record Identity(PrivateKey key, List<X509Certificate> chain) {
    @Override
    public String toString() {
      return chain.get(0).getSubjectX500Principal().getName();
    }
  }

  private final List<X509Certificate> chain;
  private final TrustManager[] trust;
  private final String[] protocols;
  private final String[] cipherSuites;
  private final SSLContext context;

  /**
   * @param identity null for a client without a certificate
   * @param authorities if there are none, no certificate is trusted
   * @param protocols some of {@link #PROTOCOLS}
   */
  public TlsContext(
      @Nullable Identity identity, List<X509Certificate> authorities, List<String> protocols)
      throws GeneralSecurityException {
    this.chain = identity == null ? List.of() : identity.chain;
    this.trust = authorities.isEmpty() ? new TrustManager[0] : trustManagers(authorities);
    this.protocols = protocols.toArray(String[]::new);
    context = SSLContext.getInstance("TLS");
    context.init(identity == null ? new KeyManager[0] : keyManagers(identity), trust, null);
    context.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
    context.getServerSessionContext().setSessionCacheSize(CACHED_SESSIONS);
    context.getClientSessionContext().setSessionCacheSize(CACHED_SESSIONS);
    cipherSuites =
        Stream.of(context.getDefaultSSLParameters().getCipherSuites())
            .filter(TlsContext::isForwardSecretAead)
            .toArray(String[]::new);
  }

  private static boolean isForwardSecretAead(String suite) {
    boolean isOfTls13 = !suite.contains("_WITH_");
    return (isOfTls13 || suite.startsWith("TLS_ECDHE_"))
        && (suite.contains("_GCM_") || suite.contains("_CHACHA20_"));
  }

  private static KeyManager[] keyManagers(Identity identity) throws GeneralSecurityException {
    char[] noPassword = {};
    KeyStore store = emptyStore();
    store.setKeyEntry(
        "own", identity.key, noPassword, identity.chain.toArray(X509Certificate[]::new));
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, noPassword);
    return factory.getKeyManagers();
  }

  private static TrustManager[] trustManagers(List<X509Certificate> authorities)
      throws GeneralSecurityException {
    KeyStore store = emptyStore();
    for (X509Certificate authority : authorities) {
      store.setCertificateEntry("ca-" + store.size(), authority);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return factory.getTrustManagers();
  }

  /** It never leaves memory, so PKCS 12 would only add the time of its key derivation. */
  private static KeyStore emptyStore() throws GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("JKS");
    try {
      store.load(null, null);
    } catch (IOException e) {
      throw new GeneralSecurityException(e);
    }
    return store;
  }

  public SSLEngine serverEngine(ClientAuth auth) {
    SSLEngine engine = engine(false);
    if (auth == ClientAuth.YES) {
      engine.setNeedClientAuth(true);
    } else {
      engine.setWantClientAuth(auth == ClientAuth.OPTIONAL);
    }
    return engine;
  }

  /** Checks the server's chain but not its name, which is left to {@link NodeCertificate}. */
  public SSLEngine clientEngine() {
    return engine(true);
  }

  private SSLEngine engine(boolean isClient) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(isClient);
    engine.setEnabledProtocols(protocols);
    engine.setEnabledCipherSuites(cipherSuites);
    return engine;
  }

  /** For clients with blocking sockets. */
  public SSLSocketFactory socketFactory() {
    return context.getSocketFactory();
  }

  /** Whether it trusts any CA. */
  public boolean hasAuthorities() {
    return trust.length > 0;
  }

  /**
   * Why peers that trust the same CAs would refuse this certificate from a node that announces this
   * address, in words that follow "the certificate"; null if they would accept it. Needs an
   * identity and {@linkplain #hasAuthorities CAs}.
   */
  public @Nullable String problemAsNode(String peerAddress) {
    return problemOfPeer(chain, peerAddress);
  }

  /** This side's certificate, then its issuers. */
  public List<X509Certificate> chain() {
    return chain;
  }

  public List<String> protocols() {
    return List.of(protocols);
  }

  /** As {@link #problemAsNode}, for the certificates of another node. */
  public @Nullable String problemOfPeer(List<X509Certificate> theirs, String peerAddress) {
    String problem = NodeCertificate.problem(theirs.get(0), peerAddress);
    if (problem != null) {
      return problem;
    }
    try {
      ((X509TrustManager) trust[0])
          .checkClientTrusted(theirs.toArray(X509Certificate[]::new), "UNKNOWN");
      return null;
    } catch (CertificateException e) {
      return TlsErrors.ofCertificate(e);
    }
  }
}
