package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.DEBIAN;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.redis;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.manual.ManualPage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sources that restrict their clients: by certificates, rights and idle timeouts. */
@Tag("long")
@Tag("migration")
@MigrationFixture.OneNode
class SourceAccessTest extends SourceFixture {
  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.0.1"})
  void clusterWithTls_takesAClientCertificate_andHasOneForItsHostName(String host)
      throws Exception {
    String openssl =
        "openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=source -addext subjectAltName=";
    // Named by address, the server announces another address and a host name.
    boolean announcesName = !host.equals("localhost");
    openssl += announcesName ? "IP:127.0.0.1,DNS:master.invalid" : "DNS:localhost";
    ProcessBuilder certify = new ProcessBuilder(openssl.split(" ")).directory(directory.toFile());
    assertEquals(0, certify.redirectError(ProcessBuilder.Redirect.DISCARD).start().waitFor());
    List<Integer> ports = TestCluster.freePorts(2);
    String options =
        ("--tls-port %d --cluster-port %d --tls-cert-file %3$s/cert.pem --tls-key-file %3$s/key.pem"
                    + " --tls-ca-cert-file %3$s/cert.pem --tls-cluster yes --cluster-enabled yes"
                    + " --bind 127.0.0.1 127.0.0.2 --protected-mode no --cluster-announce-ip 127.0.0.2")
                .formatted(ports.get(0), ports.get(1), directory)
            + (announcesName ? " --cluster-announce-hostname master.invalid" : "");
    try (RealRedis source = source(DEBIAN, options.split(" "))) {
      ask(source.port(), "CLUSTER ADDSLOTSRANGE 0 16383");
      awaitReply(source, "CLUSTER INFO", "state:ok");
      ask(source.port(), "INCR n");
      String address = "rediss://" + host + ":" + ports.get(0);
      String command = "import --detach --redis-cacert cert.pem " + address;

      control.start(address);
      assertTrue(control.awaitEnd().summary().text("error").endsWith("see --redis-cacert"));
      String refusal = cartwheel(command).expect(1).err();
      assertTrue(refusal.contains("requires a client certificate"), refusal);
      cartwheel(command + " --redis-cert cert.pem --redis-key key.pem").expect(0);
      control.awaitFollowing();
      ask(source.port(), "INCR n");

      assertFalse((control.cutOver(0) + cluster.node(0).log()).contains("PRIVATE"));
      assertEquals("$1 2", here("GET n"));
    }
  }

  @Test
  void idleTimeouts_atBothEnds_doNotInterruptAnExport() throws Exception {
    try (RealRedis target = source(DEBIAN, "--timeout", "2")) {
      here("MSET a 1 b 2", "CONFIG SET timeout 2");
      MigrationKit.Run export = cartwheel("export --follow " + url(target));
      awaitReply(target, "DBSIZE", ":2");
      try (Socket idle = new Socket(InetAddress.getLoopbackAddress(), target.port())) {
        assertEquals(-1, idle.getInputStream().read());
      }

      here("DEL a");
      export.process().destroy();

      assertFalse(export.expect(0).err().contains("missed"), export.err());
      assertEquals("*1 $1 b", ask(target.port(), "KEYS *"));
    } finally {
      here("CONFIG SET timeout 0");
    }
  }

  @Test
  void rightsInTheManual_sufficeForEachTask() throws Exception {
    try (RealRedis source = redis(DEBIAN, directory, PROMPT);
        RawClient client = new RawClient(source.port())) {
      MigrationKit.fill(source, false);
      client.ask("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() end)");
      ask(source.port(), "CONFIG SET notify-keyspace-events EA", "SAVE");
      String address = url(source).replace("//", "//tool:pw@");

      grant(source, "import a file");
      asTool("import dump.rdb").expect(0);
      grant(source, "import by scan");
      asTool("import --detach --mode scan " + address).expect(0);
      control.awaitFollowing();
      control.cutOver(0);
      grant(source, "import as a replica");
      asTool("import --detach " + address).expect(0);
      control.awaitFollowing();
      ask(source.port(), "SELECT 3", "PFADD recopied a", "PFDEBUG TODENSE recopied");
      asTool("import stop --wait").expect(0);
      grant(source, "verify with a URL");
      asTool("import verify " + address).expect(0);

      assertEquals("*0", here("ACL LOG"));
    } finally {
      here("ACL DELUSER tool", "FUNCTION FLUSH");
    }
  }

  @Test
  void liveImport_withoutTheRightToReadSettings_warnsAndCopies() throws Exception {
    try (RealRedis source = source(DEBIAN)) {
      ask(source.port(), "SET a 1");
      here("ACL SETUSER tool reset on >pw +ring|import +ring|nodes ~*");

      String warnings = asTool("import --once " + url(source)).expect(0).err();

      assertTrue(warnings.contains("not checked for siblings"), warnings);
      assertEquals("$1 1", here("GET a"));
    } finally {
      here("ACL DELUSER tool", "ACL LOG RESET");
    }
  }

  @Test
  void users_areCopied_butNeverWidened_andDoNotLockTheOperatorOut() throws Exception {
    try (RealRedis source = source("valkey-9.1.0")) {
      ask(
          source.port(),
          "ACL SETUSER shop on >secret ~shop:* +get (+set ~cart)",
          "ACL SETUSER tenant on nopass db=1 +@all",
          "ACL SETUSER both on +@all");
      here("ACL SETUSER both off");
      grant(source, "import as a replica", "copy users, in addition");
      ask(source.port(), "ACL SETUSER default off");

      String out =
          asTool("import --once --users " + url(source).replace("//", "//tool:pw@"))
              .expect(1)
              .out();

      assertTrue(
          out.contains("the user 'tenant'") && out.contains("users written: 1; refused: 1"), out);
      assertEquals("+OK", here("AUTH shop secret", "GET shop:1", "SET cart 1"));
      assertEquals("$-1", here("ACL GETUSER tenant"));
      assertTrue(here("ACL LIST").contains("user both off"));
    } finally {
      here("ACL DELUSER tool shop both");
    }
  }

  /** Gives the user {@code tool} the rights of these rows of the manual's table, and no others. */
  private static void grant(RealRedis source, String... tasks) throws IOException {
    String manual = ManualPage.read("docs/reference/import.md").text();
    String atRedis = "ACL SETUSER tool reset on >pw";
    String atCluster = atRedis;
    for (String task : tasks) {
      String row =
          manual.lines().filter(line -> line.startsWith("| " + task)).findFirst().orElseThrow();
      String[] cells = row.replaceAll("[`\\\\]", "").split(" \\|", -1);
      atRedis += cells[1];
      atCluster += cells[2];
    }
    ask(source.port(), atRedis);
    here(atCluster);
  }

  private MigrationKit.Run asTool(String command) throws IOException {
    return cartwheel(command + " --user tool", "REDISCLI_AUTH", "pw");
  }
}
