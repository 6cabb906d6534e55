package io.cartwheel.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing connects, and no name is resolved. */
class LoopbackSourceTest {
  /** From a range for documentation, which no machine has. */
  private static final Address REMOTE = new Address("198.51.100.7", 6380);

  private final List<String> warnings = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "localhost", "::1"})
  void remoteMember_isRefused_unlessTheUserHasNamedIt(String source) {
    UserError refusal =
        assertThrows(
            UserError.class, () -> LoopbackSource.check(source, REMOTE, false, warnings::add));
    LoopbackSource.check(source, REMOTE, true, warnings::add);

    assertTrue(refusal.getMessage().contains("on its own machine, not on this one"));
    assertEquals(1, warnings.size());
  }

  @Test
  void reachableSource_andLocalCluster_passInSilence() {
    LoopbackSource.check("old-redis", REMOTE, false, warnings::add);
    LoopbackSource.check("127.0.0.1", new Address("127.0.0.2", 6380), false, warnings::add);

    assertEquals(List.of(), warnings);
  }
}
