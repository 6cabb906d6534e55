package io.cartwheel.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.FakeRedis;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CertificateAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Which of the options and variables wins, and when the installed settings count. */
class NodeOptionsTest {
  @TempDir Path installed;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          URL=                         | -p 1                | redis://127.0.0.1:1 | auth
          URL=rediss://ops:pw@a:1      | -h b                | rediss://ops:@b:1   | pw
          URL=rediss://ops:pw@a:1      | --user me           | rediss://me:@a:1    | auth
          URL=rediss://ops:pw@a:1      | -u redis://b        | redis://b:6379      | auth
          HOST=a PORT=1 USER=u TLS=yes | -p 2                | rediss://u:@a:2     | auth
          HOST=a CACERT=missing        | -u redis://:pw@b:2  | redis://b:2         | pw
          USER=u                       | -p 3 -u rediss://b  | rediss://u:@b:3     | auth
          """)
  void options_overrideTheUrl_whichOverridesTheEnvironment(
      String variables, String args, String url, String password) {
    ServerUrl resolved = resolve(variables, args);
    assertEquals(url, resolved.toString());
    assertEquals(password, resolved.password());
  }

  @ParameterizedTest
  @CsvSource({
    "PORT=secret, CARTWHEEL_CLI_PORT",
    "URL=u:secret@a, CARTWHEEL_CLI_URL",
    "TLS=secret, CARTWHEEL_CLI_TLS",
    "CACERT=missing.crt, missing.crt"
  })
  void wrongVariable_isNamed_withoutPasswords(String variable, String named) {
    String message = assertThrows(UserError.class, () -> resolve(variable, "-h a")).getMessage();
    assertTrue(message.contains(named) && !message.contains("secret"), message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          URL=       | --tls          | rediss://127.0.0.2:6380       | auth
          USER=ops   | --tls          | rediss://ops:@127.0.0.2:6380  | auth
          HOST=a     | --user u       | redis://u:@a:6379             | auth
          PORT=1     | --user u       | redis://u:@127.0.0.1:1        | auth
          URL=redis://:pw@a | --user u | redis://u:@a:6379            | pw
          """)
  void installedSettings_yieldToWhatTheUserGives(
      String variables, String args, String url, String password) throws IOException {
    install();

    ServerUrl resolved = resolve(variables, args);

    assertEquals(url, resolved.toString());
    assertEquals(password, resolved.password());
  }

  @Test
  void fileOfRelease150_countsDespiteOtherMistakes_butNotWithoutItsHeadingOrTls()
      throws IOException {
    Path file = install();
    String text = Files.readString(file);

    Files.writeString(file, text + "cartwheel.misspelled = 1\n");
    assertEquals("rediss://127.0.0.2:6380", oneNode().toString());
    assertEquals("installed", oneNode().password());

    for (String other :
        List.of(
            text.substring(text.indexOf('\n')),
            text + "cartwheel { tls-port = 0, resp.port = 6379 }\n",
            text + "}")) {
      Files.writeString(file, other);
      assertEquals(new ServerUrl("127.0.0.1", 6379, null), oneNode());
    }
  }

  @Test
  void listedMembers_standInOnlyForTheVariablesOwnUrl() throws IOException {
    int dead;
    try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      dead = closed.getLocalPort();
    }
    try (FakeRedis other = new FakeRedis(words -> "+self=yes reachable=yes owned=1")) {
      String url = "redis://127.0.0.1:" + dead;
      String live = "127.0.0.1:" + other.url().port();
      String variables = "URL=" + url + " MEMBERS=127.0.0.1:" + dead + "," + live;
      NodeOptions pinned = options(variables, "--user u");
      pinned.pinToOneNode();

      assertEquals(dead, pinned.address().port());
      assertEquals(dead, resolve(variables, "-h 127.0.0.1").port());
      assertEquals(dead, resolve(variables, "-u " + url).port());
      assertEquals(dead, resolve("URL=" + url + " MEMBERS=" + live, "--user u").port());
      assertEquals(other.url().port(), resolve(variables, "--user u").port());
    }
  }

  /** A member's file as release 1.5.0 writes it, without the settings that no tool reads. */
  private Path install() throws IOException {
    Files.writeString(
        installed.resolve("ca.crt"),
        CertificateAuthority.newRoot("CA", Duration.ofDays(1)).certificate());
    return Files.writeString(
        installed.resolve("cartwheel.conf"),
        """
        # A Cartwheel member. This file holds secrets. CARTWHEEL_CONFIG_DIR stands for its directory.
        cartwheel {
          resp.bind = "127.0.0.2"
          resp.port = 0
          tls-port = 6380
          cluster.seeds = ["127.0.0.2:16380"]
          requirepass = "installed"
          tls-cert-file = ${CARTWHEEL_CONFIG_DIR}/node.pem
          tls-key-file = ${CARTWHEEL_CONFIG_DIR}/node.pem
          tls-ca-cert-file = ${CARTWHEEL_CONFIG_DIR}/ca.crt
        }
        """);
  }

  private ServerUrl oneNode() {
    NodeOptions node = new NodeOptions(Map.of(), installed);
    return node.url(node.address());
  }

  private ServerUrl resolve(String variables, String args) {
    NodeOptions node = options(variables, args);
    return node.url(node.address());
  }

  private NodeOptions options(String variables, String args) {
    Map<String, String> environment = new HashMap<>(Map.of("REDISCLI_AUTH", "auth"));
    for (String variable : variables.split(" ", -1)) {
      String[] pair = variable.split("=", 2);
      environment.put(Cli.VARIABLE_PREFIX + pair[0], pair[1]);
    }
    return CommandLine.populateCommand(new NodeOptions(environment, installed), args.split(" "));
  }
}
