package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.acl.ServiceUser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The logins of the cluster's own jobs, which outlast the user {@code default}. */
class ServiceUsersTest {
  private static final String SECRET = "0123456789abcdef".repeat(4);
  private static final String HOOK = hookLogin(SECRET);

  @TempDir Path directory;

  private static String hookLogin(String secret) {
    return "AUTH cartwheel-prestop " + ServiceUser.PRESTOP.passwordFrom(secret);
  }

  private static void assertRefused(String code, String reply) {
    assertTrue(reply.startsWith("-" + code), reply);
  }

  @Test
  void withDefaultOff_eachJobLogsIn_andMayDoOnlyItsWork() throws IOException {
    Map<String, String> settings =
        Map.of(
            "cluster.secret", SECRET,
            "cluster.auto-join", "yes",
            "acl-backup-password", "nightly",
            "http.bind", "0.0.0.0",
            "http.metrics-password", "scrape");
    try (OneNode node = new OneNode(directory, settings);
        OneNode.Connection client = node.connectWhenServing()) {
      assertEquals("+OK", client.line("ACL SETUSER default off"));

      assertEquals("+OK", client.line(HOOK));
      assertEquals("+OK", client.line("RING UNDRAIN"));
      assertRefused("NOPERM", client.line("GET k"));
      assertRefused("NOPERM", client.line("CONFIG SET timeout 1"));

      assertRefused("WRONGPASS", client.line("AUTH default nightly"));
      assertEquals("+OK", client.line("AUTH cartwheel-backup nightly"));
      assertRefused("NOPERM", client.line("SET k v"));
      assertRefused("NOPERM", client.line("RING DRAIN"));

      String scrape = "Authorization: Bearer scrape";
      assertEquals(200, HttpCall.get(node.httpPort(), "/metrics", scrape).status());
      assertEquals(401, HttpCall.get(node.httpPort(), "/metrics", scrape + "s").status());
      assertEquals(401, HttpCall.get(node.httpPort(), "/api/cluster", scrape).status());
      assertRefused("WRONGPASS", client.line("AUTH default scrape"));
    }
  }

  @Test
  void withoutTheirSettings_nobodyLogsInAsThem() throws IOException {
    try (OneNode node = new OneNode(directory, Map.of("cluster.secret", SECRET));
        OneNode.Connection client = node.connectWhenServing()) {
      assertRefused("WRONGPASS", client.line(HOOK));
      assertRefused("WRONGPASS", client.line("AUTH cartwheel-backup \"\""));
    }
  }

  @Test
  void aChangedSecret_endsTheHooksFormerLogin() throws IOException {
    String next = "fedcba9876543210".repeat(4);
    try (OneNode node =
            new OneNode(directory, Map.of("cluster.secret", SECRET, "cluster.auto-join", "yes"));
        OneNode.Connection client = node.connectWhenServing()) {
      assertEquals("+OK", client.line("CONFIG SET cluster.secret " + next));

      assertRefused("WRONGPASS", client.line(HOOK));
      assertEquals("+OK", client.line(hookLogin(next)));
    }
  }
}
