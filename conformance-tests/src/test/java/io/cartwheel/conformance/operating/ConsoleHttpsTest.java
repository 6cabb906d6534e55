package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.packaging.Job;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signing in and out over HTTPS, in Chromium, on a cluster from {@code cartwheel init}. */
@Tag("long")
@Tag("console")
class ConsoleHttpsTest {
  private static final String LAUNCHER =
      LocalCluster.CHECKOUT.resolve("deploy/bin/cartwheel").toString();

  private final List<Job> members = new ArrayList<>();

  @TempDir Path out;

  @AfterEach
  void stop() throws Exception {
    for (Job member : members) {
      member.close();
    }
  }

  @Test
  void operator_signsInWithThePasswordOfAdminEnv_andOutAgain() throws Exception {
    List<Integer> ports = TestCluster.freePorts(3);
    List<String> addresses = ports.stream().map(port -> "127.0.0.1:" + port).toList();
    Job.run(LAUNCHER, "init", "--members=" + String.join(",", addresses), "--out=" + out);
    startMembers();
    String url = "https://127.0.0.1:" + (ports.getFirst() + 2_000) + "/";

    try (Browser browser =
        new Browser("--ignore-certificate-errors-spki-list=" + verifiedKeyOf(url))) {
      browser.emulate(1360, 900, "light");
      browser.open(url);
      browser.signIn("default", "wrong");
      browser.awaitText("#sign-in", "The user or the password is wrong.");
      assertEquals(0, browser.count("#navigation a"));
      browser.screenshot("sign-in");

      browser.signIn("", password());
      browser.awaitText("#account", "Signed in as default");
      browser.awaitText(".figure", "3 / 3");
      browser.reload();
      browser.awaitText(".figure", "3 / 3");

      browser.find("#account button").click();
      browser.find("#sign-in");
      assertEquals(List.of(""), browser.texts("#identity"));
      browser.reload();
      browser.find("#sign-in");
      browser.assertOnlyLoginsWereRefused();
    }
  }

  private void startMembers() throws Exception {
    try (Stream<Path> files = Files.walk(out)) {
      for (Path settings : files.filter(file -> file.endsWith("cartwheel.conf")).toList()) {
        members.add(
            new Job(
                List.of(
                    "env",
                    "CARTWHEEL_JAVA_OPTS=-Xmx512m -XX:TieredStopAtLevel=1",
                    LAUNCHER,
                    "server",
                    "--config=" + settings,
                    "-Dnode.data-dir=" + settings.resolveSibling("data"))));
      }
    }
  }

  private String password() throws Exception {
    return Files.readString(out.resolve("admin.env"))
        .replaceFirst("(?s).*REDISCLI_AUTH='?(\\w+).*", "$1");
  }

  /**
   * Waits until the node is ready, checks its certificate and name against {@code ca.crt}, and
   * returns the hash of its key. Chromium takes no authority on its command line, only such a hash.
   */
  private String verifiedKeyOf(String url) throws Exception {
    HttpRequest probe = HttpRequest.newBuilder(URI.create(url + "health/ready")).build();
    try (HttpClient client = HttpClient.newBuilder().sslContext(trustingTheCa()).build()) {
      HttpResponse.BodyHandler<Void> noBody = HttpResponse.BodyHandlers.discarding();
      Await.until(
          "the node is ready", 120_000, () -> client.send(probe, noBody).statusCode() == 200);
      byte[] key =
          client
              .send(probe, noBody)
              .sslSession()
              .orElseThrow()
              .getPeerCertificates()[0]
              .getPublicKey()
              .getEncoded();
      return Base64.getEncoder().encodeToString(MessageDigest.getInstance("SHA-256").digest(key));
    }
  }

  private SSLContext trustingTheCa() throws Exception {
    KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
    authorities.load(null, null);
    try (InputStream pem = Files.newInputStream(out.resolve("ca.crt"))) {
      authorities.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(authorities);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
