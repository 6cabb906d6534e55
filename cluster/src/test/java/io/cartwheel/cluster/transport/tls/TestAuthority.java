package io.cartwheel.cluster.transport.tls;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

/** A CA for tests, and contexts that trust it. */
public final class TestAuthority {
  /** Two that have nothing to do with each other; made once, because that takes time. */
  public static final TestAuthority OURS = new TestAuthority("ours");

  public static final TestAuthority FOREIGN = new TestAuthority("foreign");

  private final X509Bundle root;

  private TestAuthority(String name) {
    root = made(() -> builder(name).setIsCertificateAuthority(true).buildSelfSigned());
  }

  private static CertificateBuilder builder(String name) {
    return new CertificateBuilder().subject("CN=" + name).ecp256();
  }

  public X509Bundle issue(UnaryOperator<CertificateBuilder> details) {
    return made(() -> details.apply(builder("node")).buildIssuedBy(root));
  }

  public X509Bundle forLoopback() {
    return issue(node -> node.addSanIpAddress("127.0.0.1"));
  }

  public X509Bundle expired() {
    Instant yesterday = Instant.now().minus(Duration.ofDays(1));
    return issue(node ->
        node.addSanIpAddress("127.0.0.1")
            .notBefore(yesterday.minusSeconds(60))
            .notAfter(yesterday));
  }

  public static X509Bundle selfSigned() {
    return made(() ->
        builder("self")
            .addSanIpAddress("127.0.0.1")
            .setIsCertificateAuthority(true)
            .buildSelfSigned());
  }

  /** Presents this certificate, or none for null, and trusts this CA. */
  public TlsContext context(X509Bundle own) {
    return context(own, root.getCertificate(), TlsContext.PROTOCOLS);
  }

  public TlsContext context(X509Bundle own, String protocol) {
    return context(own, root.getCertificate(), List.of(protocol));
  }

  public static TlsContext context(
      X509Bundle own, X509Certificate trusted, List<String> protocols) {
    TlsContext.Identity identity =
        own == null
            ? null
            : new TlsContext.Identity(own.getKeyPair().getPrivate(), own.getCertificatePathList());
    return made(() -> new TlsContext(identity, List.of(trusted), protocols));
  }

  private static <T> T made(Callable<T> making) {
    try {
      return making.call();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
