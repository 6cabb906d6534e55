package io.cartwheel.server.tls;

import io.cartwheel.cluster.transport.tls.TlsContext;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** The TLS of connections that the tools and the importer open. */
public final class ClientTls {
  private ClientTls() {}

  /**
   * @param authorities the only CAs that are trusted; null for those of the JVM
   * @param certificates null for a client that presents none
   * @param key null if it is in the file of the certificates
   */
  public static SSLSocketFactory of(
      @Nullable PemFile authorities, @Nullable PemFile certificates, @Nullable PemFile key)
      throws TlsFileException {
    List<X509Certificate> trusted =
        authorities == null ? systemAuthorities() : authorities.certificates();
    return factory(
        certificates == null
            ? null
            : Identities.of(certificates, key == null ? certificates : key, "", trusted),
        trusted);
  }

  /**
   * @param authorities PEM text of CAs that are trusted beside those of the JVM; may be empty
   * @param identity PEM text of a client certificate and its key; may be empty
   */
  public static SSLSocketFactory trustingAlso(String authorities, String identity)
      throws TlsFileException {
    List<X509Certificate> all = new ArrayList<>(systemAuthorities());
    if (!authorities.isEmpty()) {
      all.addAll(new PemFile("the CA file", authorities).certificates());
    }
    PemFile certificates = new PemFile("the client certificate", identity);
    PemFile key = new PemFile("the client's key file", identity);
    return factory(identity.isEmpty() ? null : Identities.of(certificates, key, "", all), all);
  }

  private static SSLSocketFactory factory(
      TlsContext.@Nullable Identity identity, List<X509Certificate> authorities)
      throws TlsFileException {
    try {
      return new TlsContext(identity, authorities, TlsContext.PROTOCOLS).socketFactory();
    } catch (GeneralSecurityException e) {
      throw new TlsFileException("the certificates cannot be used: " + e.getMessage());
    }
  }

  private static List<X509Certificate> systemAuthorities() throws TlsFileException {
    try {
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init((KeyStore) null);
      return List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
    } catch (GeneralSecurityException e) {
      throw new TlsFileException("the JVM's trust store cannot be read: " + e.getMessage());
    }
  }
}
