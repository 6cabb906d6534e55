package io.cartwheel.server.migration.sink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Position;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TemporaryKeysTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "plain", "{tag}x", "a{}b", "}{", "{{a}}", "open{", "\u00ff\n"})
  void temporaryKey_sharesTheSlot_differsBetweenExports_andIsNeverSelected(String text) {
    byte[] name = text.getBytes(ISO_8859_1);

    byte[] temporary = new TemporaryKeys().nameFor(name);

    assertEquals(Position.slotOf(name), Position.slotOf(temporary));
    assertArrayEquals(name, TemporaryKeys.finalNameOf(temporary));
    assertFalse(Arrays.equals(temporary, new TemporaryKeys().nameFor(name)));
    assertFalse(Selection.ALL.includesName(temporary));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "cartwheel:copy:x", "cartwheel:copy:{", "cartwheel:copy:{user}:x"})
  void similarName_isAUsersKey(String text) {
    assertTrue(Selection.ALL.includesName(text.getBytes(ISO_8859_1)));
  }
}
