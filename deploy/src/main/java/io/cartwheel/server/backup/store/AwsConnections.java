package io.cartwheel.server.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.server.tls.ClientTls;
import io.cartwheel.server.tls.PemFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/** Opens the SDK's connections, with the proxies and the CA bundle that the environment names. */
final class AwsConnections implements UrlConnectionFactory {
  private static final int CONNECT_MILLIS = 10_000;
  private static final int READ_MILLIS = 30_000;

  /** As many as there are requests at once. With the JDK's 5, most would need a TLS handshake. */
  private static final String IDLE_CONNECTIONS = "64";

  /** The SDK creates this by name, for the client that trades a service account's token at STS. */
  public static final class Service implements SdkHttpService {
    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
      return new ClientBuilder();
    }
  }

  private static final class ClientBuilder implements SdkHttpClient.Builder<ClientBuilder> {
    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
      try {
        return client(System.getenv());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private final ProxyRules proxies;
  private final @Nullable SSLSocketFactory tls;

  /** One instance, because the JDK reuses a connection only with the same authenticator. */
  private final Authenticator tunnelLogin =
      new Authenticator() {
        @Override
        protected @Nullable PasswordAuthentication getPasswordAuthentication() {
          ProxyRules.Route route = proxies.secure();
          return route != null && getRequestorType() == RequestorType.PROXY ? route.login() : null;
        }
      };

  private AwsConnections(Map<String, String> environment) throws IOException {
    String bundle = environment.getOrDefault("AWS_CA_BUNDLE", "");
    this.proxies = ProxyRules.of(environment);
    this.tls =
        bundle.isEmpty()
            ? null
            : ClientTls.trustingAlso(PemFile.read("AWS_CA_BUNDLE", bundle).text(), "");
  }

  /** Also makes the clients that the SDK creates for itself connect in this way. */
  static SdkHttpClient client(Map<String, String> environment) throws IOException {
    setUnlessGiven(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), Service.class.getName());
    setUnlessGiven("http.maxConnections", IDLE_CONNECTIONS);
    // By default, the JDK withholds a password from a proxy that it tunnels through.
    setUnlessGiven("jdk.http.auth.tunneling.disabledSchemes", "");
    return UrlConnectionHttpClient.create(new AwsConnections(environment));
  }

  private static void setUnlessGiven(String property, String value) {
    System.setProperty(property, System.getProperty(property, value));
  }

  @Override
  public HttpURLConnection createConnection(URI url) {
    ProxyRules.Route route = proxies.routeTo(url);
    HttpURLConnection connection;
    try {
      connection =
          (HttpURLConnection)
              (route == null
                  ? url.toURL().openConnection()
                  : url.toURL().openConnection(route.proxy()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    connection.setConnectTimeout(CONNECT_MILLIS);
    connection.setReadTimeout(READ_MILLIS);
    if (tls != null && connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(tls);
    }
    PasswordAuthentication login = route == null ? null : route.login();
    if (login != null && connection instanceof HttpsURLConnection) {
      connection.setAuthenticator(tunnelLogin);
    } else if (login != null) {
      // In advance, because a streamed upload cannot be repeated after a challenge.
      String pair = login.getUserName() + ":" + new String(login.getPassword());
      connection.setRequestProperty(
          "Proxy-Authorization",
          "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
    }
    return connection;
  }
}
