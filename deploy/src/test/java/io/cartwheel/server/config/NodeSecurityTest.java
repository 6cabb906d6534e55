package io.cartwheel.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.ring.Defaults;
import io.cartwheel.cluster.transport.tls.TlsContext;
import io.cartwheel.cluster.transport.tls.TlsMetrics;
import io.cartwheel.server.OpenSsl;
import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.settings.SecuritySettings;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Loading, checking and changing a node's certificates and secrets. */
@Tag("long")
@Tag("security")
class NodeSecurityTest {
  private static OpenSsl files;
  private final MetricRegistry metrics = new MetricRegistry();

  @BeforeAll
  static void makeFiles(@TempDir Path directory) throws Exception {
    files = OpenSsl.makeIn(directory);
  }

  private NodeSecurity load(String certificate, String key, String password) {
    Map<String, String> texts =
        new HashMap<>(Map.of("tls-cluster", "yes", "tls-key-file-pass", password));
    texts.put("tls-cert-file", files.path(certificate));
    texts.put("tls-key-file", files.path(key));
    texts.put("tls-ca-cert-file", files.path("ca.crt"));
    return new NodeSecurity(new Settings(texts), metrics);
  }

  private long gauge(String name) {
    return (Long) metrics.getGauges().get(name).getValue();
  }

  private long daysLeft() {
    return Duration.ofMillis(gauge(TlsMetrics.EXPIRY) - System.currentTimeMillis())
        .plusHours(1)
        .toDays();
  }

  @ParameterizedTest
  @CsvSource({
    "node.crt, node.key, 30",
    "node.crt, sec1.key, 30",
    "node.crt, encrypted.key, 30",
    "rsa.crt, rsa.key, 30",
    "rsa.crt, pkcs1.key, 30",
    "rsa.crt, pkcs1-encrypted.key, 30",
    "edwards.crt, edwards.key, 30",
    "node.crt, dh.key, 30",
    "unordered.crt, leaf.key, 10",
    "chain.crt, leaf.key, 10"
  })
  void everyFormOfKey_loads_andTheEarliestExpiryIsShown(String certificate, String key, int days) {
    assertNotNull(load(certificate, key, "pw").forPeers().tls());
    assertEquals(days, daysLeft());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          missing.crt   | node.key      | '' | tls-cert-file 'missing.crt' does not exist
          .             | node.key      | '' | tls-cert-file '.' is not a regular file
          node.key      | node.key      | '' | tls-cert-file 'node.key' holds no certificate
          der.crt       | node.key      | '' | tls-cert-file 'der.crt' has bytes that are not UTF-8
          cut.crt       | node.key      | '' | tls-cert-file 'cut.crt' is damaged or cut off
          nameless.crt  | node.key      | '' | tls-cert-file 'nameless.crt' holds a certificate that Java refuses (number 1): Empty issuer
          node.crt      | explicit.key  | '' | tls-key-file 'explicit.key' holds a key whose algorithm or curve parameters
          koblitz.crt   | koblitz.key   | '' | tls-key-file 'koblitz.key' holds a key that Java cannot sign with
          node.crt      | node.crt      | '' | tls-key-file 'node.crt' holds no private key
          node.crt      | renewed.key   | '' | tls-key-file 'renewed.key' is not the key of tls-cert-file 'node.crt'
          node.crt      | rsa.key       | '' | tls-key-file 'rsa.key' is not the key of
          node.crt      | encrypted.key | '' | tls-key-file 'encrypted.key' is encrypted
          node.crt      | encrypted.key | no | tls-key-file 'encrypted.key' cannot be decrypted
          expired.crt   | expired.key   | '' | tls-cert-file 'expired.crt' has expired: 'CN=expired' was valid until
          reversed.crt  | leaf.key      | '' | tls-cert-file 'reversed.crt' is in the wrong order
          broken.crt    | leaf.key      | '' | tls-cert-file 'broken.crt' is no chain: 'CN=leaf' is followed by 'CN=self'
          leaf.crt      | leaf.key      | '' | other nodes would refuse tls-cert-file 'leaf.crt': it is not issued by a trusted CA, or lacks an intermediate
          elsewhere.crt | elsewhere.key | '' | other nodes would refuse tls-cert-file 'elsewhere.crt': it is not valid for 127.0.0.1
          """)
  void wrongFile_getsOneLine(String certificate, String key, String password, String expected) {
    String message =
        assertThrows(UserError.class, () -> load(certificate, key, password)).getMessage();
    assertTrue(message.replace(files.directory() + "/", "").startsWith(expected), message);
    assertEquals(1, message.lines().count());
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void joinedFiles_load_withTheirByteOrderMarks_andAnyLineEnd(String end) throws IOException {
    String joined = "\uFEFF" + textOf("chain.crt") + "\uFEFF" + textOf("leaf.key");
    Files.writeString(Path.of(files.path("joined.pem")), joined.replace("\n", end));

    assertNotNull(load("joined.pem", "joined.pem", "").forPeers().tls());
    assertEquals(10, daysLeft());
  }

  @ParameterizedTest
  @CsvSource({
    "UTF-16, not UTF-8 in line 1",
    "UTF-16LE, NUL bytes",
    "ISO-8859-1, not UTF-8 in line 1"
  })
  void otherEncoding_isNamed(Charset charset, String cause) throws IOException {
    String note = charset.name().startsWith("ISO") ? "friendlyName: caf\u00e9\n" : "";
    Files.writeString(Path.of(files.path("other.crt")), note + textOf("node.crt"), charset);

    String message =
        assertThrows(UserError.class, () -> load("other.crt", "node.key", "")).getMessage();

    assertTrue(message.contains(cause) && message.contains("UTF-16"), message);
  }

  private static String textOf(String file) throws IOException {
    return Files.readString(Path.of(files.path(file)));
  }

  @ParameterizedTest
  @CsvSource({
    "tls-port, 6380, TLS is turned on",
    "http.tls, yes, TLS is turned on",
    "tls-cert-file, a, must be set together",
    "tls-protocols, TLSv1.1, allowed: TLSv1.2"
  })
  void settingsThatDoNotFit_areRefused(String name, String value, String expected) {
    Settings settings = new Settings(Map.of(name, value));
    String message =
        assertThrows(UserError.class, () -> new NodeSecurity(settings, metrics)).getMessage();
    assertTrue(message.contains(expected), message);
  }

  @Test
  void renewal_takesEffectOnceBothFilesAreThere() throws IOException {
    copy("node.crt", "live.crt");
    copy("node.key", "live.key");
    try (NodeSecurity security = load("live.crt", "live.key", "")) {
      TlsContext before = security.forPeers().tls();
      copy("renewed.crt", "live.crt");
      security.reloadIfChanged();
      assertSame(before, security.forPeers().tls());
      assertEquals(1, gauge(TlsMetrics.RELOAD_FAILING));

      copy("renewed.key", "live.key");
      security.reloadIfChanged();
      assertEquals(60, daysLeft());
      assertEquals(0, gauge(TlsMetrics.RELOAD_FAILING));
    }
  }

  private static void copy(String from, String to) throws IOException {
    Files.copy(
        Path.of(files.path(from)), Path.of(files.path(to)), StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  void configSet_changesAllOrNothing_andRewriteKeepsBothSecrets(@TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("cartwheel.conf"), "");
    Settings settings = new Settings(Map.of("cluster.secret", "first"));
    NodeSecurity security = new NodeSecurity(settings, metrics);
    NodeConfig config =
        new NodeConfig(settings, file, 100, security, settings::keyspaces, () -> Defaults.SAFE);

    assertNotNull(
        config.set(Map.of("cluster.secret", "second", "tls-cluster", "yes", "timeout", "9")));
    assertEquals(List.of("first"), security.forPeers().secrets());
    assertEquals("0", config.all().get("timeout"));

    assertNull(config.set(Map.of("cluster.secret", "second")));
    assertNull(config.set(Map.of("cluster.secret", "second")));
    assertFalse(config.all().containsValue("second") || config.all().containsValue("first"));
    assertNull(config.rewrite());
    Settings restarted = new Settings(FileSettings.read(file, warning -> {}));
    assertEquals(List.of("second", "first"), SecuritySettings.of(restarted).secrets());

    assertNull(config.set(Map.of("cluster.old-secret", "")));
    assertEquals(List.of("second"), security.forPeers().secrets());
  }

  @Test
  void secret_cannotBeRemovedBeyondLoopback() {
    Settings exposed = new Settings(Map.of("cluster.secret", "first", "peer.bind", "10.0.0.1"));
    assertNotNull(new NodeSecurity(exposed, metrics).change(Map.of("cluster.secret", "")));
  }
}
