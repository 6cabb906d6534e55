package io.cartwheel.server.kubernetes;

import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAUTHORIZED;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.tls.ClientTls;
import io.cartwheel.server.tls.PemFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Reads the scale of one StatefulSet from the Kubernetes API, as the pod's service account. A
 * client library would weigh more than the server, for these two requests.
 *
 * <p>A kubelet does not renew the token of a terminating pod, and some clusters issue it for an
 * hour. Once it has expired, the last scale that could be read holds. The hook then learns of an
 * uninstall only when its node loses the quorum.
 */
public final class ScaleApi {
  private static final int TIMEOUT_MILLIS = 5_000;

  /** A Scale has a few hundred bytes, and a Namespace at most 256 KiB of annotations. */
  private static final int MAX_BYTES = 1 << 20;

  private final Address server;
  private final Path account;
  private final String statefulSet;
  private final InstantSource clock;

  /** What holds once the token has expired. */
  private Scale last = new Scale.Unknown("the pod's token expired before it could read the scale");

  /** Kept while requests succeed, because connections are reused only with the same factory. */
  private @Nullable SSLSocketFactory tls;

  /**
   * @param account the directory with {@code token}, {@code ca.crt} and {@code namespace}
   */
  public ScaleApi(Address server, Path account, String statefulSet, InstantSource clock) {
    this.clock = clock;
    this.server = server;
    this.account = account;
    this.statefulSet = statefulSet;
  }

  public Scale read() {
    if (Files.notExists(account.resolve("token"))) {
      return new Scale.None("the pod has no service account token in " + account);
    }
    try {
      String namespace = firstLine("namespace");
      String path = "/apis/apps/v1/namespaces/%s/statefulsets/%s/scale";
      Token token = new Token(firstLine("token"));
      Scale scale = answerTo(request(path.formatted(namespace, statefulSet), token), token);
      return scale instanceof Scale.Wanted && isTerminating(namespace, token)
          ? new Scale.None("the namespace " + namespace + " is being deleted")
          : scale;
    } catch (IOException e) {
      return unknown(LinkException.describe(e));
    } catch (URISyntaxException e) {
      return unknown(String.valueOf(e.getMessage()));
    } catch (ConfigException e) {
      return unknown("its reply is no Scale");
    }
  }

  private Scale unknown(String problem) {
    tls = null;
    return new Scale.Unknown("no answer from Kubernetes at %s (%s)".formatted(server, problem));
  }

  /**
   * Kubernetes deletes a namespace's pods first, and its StatefulSets and roles only when the pods
   * are gone. Until then the scale is unchanged, so the hooks would wait for each other. An account
   * that may not read its namespace goes by the scale alone.
   */
  private boolean isTerminating(String namespace, Token token)
      throws IOException, URISyntaxException {
    HttpsURLConnection request = request("/api/v1/namespaces/" + namespace, token);
    if (request.getResponseCode() != HTTP_OK) {
      request.disconnect();
      return false;
    }
    return body(request).hasPath("metadata.deletionTimestamp");
  }

  private HttpsURLConnection request(String path, Token token)
      throws IOException, URISyntaxException {
    if (tls == null) {
      PemFile authorities = PemFile.read("the CA file", account.resolve("ca.crt").toString());
      tls = ClientTls.of(authorities, null, null);
    }
    URI uri = new URI("https", null, server.host(), server.port(), path, null, null);
    HttpsURLConnection request = (HttpsURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    request.setSSLSocketFactory(tls);
    request.setInstanceFollowRedirects(false);
    request.setConnectTimeout(TIMEOUT_MILLIS);
    request.setReadTimeout(TIMEOUT_MILLIS);
    request.setRequestProperty("Accept", "application/json");
    request.setRequestProperty("Authorization", "Bearer " + token.text());
    return request;
  }

  private String firstLine(String file) throws IOException {
    return Files.readString(account.resolve(file)).lines().findFirst().orElse("").strip();
  }

  private Scale answerTo(HttpsURLConnection request, Token token) throws IOException {
    int status = request.getResponseCode();
    if (status == HTTP_OK) {
      Scale scale = parse(body(request));
      last = scale instanceof Scale.Wanted ? scale : last;
      return scale;
    }
    request.disconnect();
    if (status == HTTP_UNAUTHORIZED && token.mayHaveExpired(clock.instant())) {
      return last;
    }
    // An uninstall deletes the account, its role and the StatefulSet, in any order.
    return status == HTTP_UNAUTHORIZED || status == HTTP_FORBIDDEN || status == HTTP_NOT_FOUND
        ? new Scale.None(
            "Kubernetes answers %d for the scale of StatefulSet %s".formatted(status, statefulSet))
        : unknown("status " + status);
  }

  private static Config body(HttpsURLConnection request) throws IOException {
    try (InputStream body = request.getInputStream()) {
      return ConfigFactory.parseString(
          new String(body.readNBytes(MAX_BYTES), UTF_8),
          ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON));
    }
  }

  private Scale parse(Config scale) {
    if (!scale.getString("kind").equals("Scale")) {
      return unknown("its reply is no Scale");
    }
    // Kubernetes leaves a zero out.
    int replicas = scale.hasPath("spec.replicas") ? scale.getInt("spec.replicas") : 0;
    return replicas > 0
        ? new Scale.Wanted(replicas)
        : new Scale.None("StatefulSet " + statefulSet + " is scaled to zero");
  }
}
