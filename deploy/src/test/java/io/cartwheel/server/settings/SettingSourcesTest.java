package io.cartwheel.server.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.support.UserError;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The environment and the command line; {@link FileSettingsTest} has the file. */
class SettingSourcesTest {
  private final SettingSources sources = new SettingSources();

  @Test
  void unknownVariable_isAWarningWithoutItsValue() {
    sources.addEnvironment(Map.of("CARTWHEEL_JAVA_OPTS", "-Xmx1g", "CARTWHEEL_AUTH", "hunter2"));
    assertEquals(Map.of(), sources.texts());
    assertEquals(1, sources.warnings().size());
    String warning = sources.warnings().get(0);
    assertTrue(warning.contains("CARTWHEEL_AUTH is no setting") && !warning.contains("hunter"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "_PEER", "_RESP", "_RESP_CLUSTER", "_STORAGE", "_STORAGE_JDBC", "_0"})
  void variablesOfAKubernetesService_areIgnored_alsoWithTheNameOfASetting(String suffix) {
    String service = "CARTWHEEL" + suffix;
    sources.addEnvironment(
        Map.of(
            service + "_PORT",
            "tcp://127.0.0.9:6379",
            service + "_SERVICE_HOST",
            "127.0.0.9",
            service + "_SERVICE_PORT",
            "6379",
            service + "_SERVICE_PORT_CLUSTER_PORT",
            "6379",
            service + "_PORT_6379_TCP",
            "tcp://127.0.0.9:6379",
            service + "_PORT_6379_TCP_PORT",
            "6379",
            service + "_PORT_6379_TCP_ADDR",
            "127.0.0.9",
            "CARTWHEEL_TIMEOUT",
            "5"));
    assertEquals(Map.of("timeout", "5"), sources.texts());
    assertEquals(1, sources.warnings().size(), sources.warnings().toString());
  }

  @Test
  void textThatTheJvmCouldNotDecode_isRefused() {
    Map<String, String> environment = Map.of("CARTWHEEL_REQUIREPASS", "hunter\uFFFD");
    for (UserError error :
        List.of(
            assertThrows(UserError.class, () -> sources.addEnvironment(environment)),
            assertThrows(UserError.class, () -> sources.addOverride("requirepass=hunter\uFFFD")))) {
      assertTrue(error.getMessage().contains("UTF-8"), error.getMessage());
      assertFalse(error.getMessage().contains("hunter"), error.getMessage());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "requirepass hunter2",
        "requirepass:hunter2",
        "cluster..secret=hunter2",
        "cluster.key=hunter2"
      })
  void wrongOverride_isRefusedWithoutThePassword(String override) {
    UserError error =
        assertThrows(
            UserError.class,
            () -> {
              sources.addOverride(override);
              new Settings(sources.texts());
            });
    assertFalse(error.getMessage().contains("hunter"), error.getMessage());
  }
}
