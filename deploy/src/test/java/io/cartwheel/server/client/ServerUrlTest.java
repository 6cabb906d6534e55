package io.cartwheel.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerUrlTest {
  @ParameterizedTest
  @CsvSource({
    "redis://host, redis://host:6379, ",
    "rediss://ann:p%40ss+w@my_host:1/3, rediss://ann:@my_host:1/3, p@ss+w",
    "redis://:a:b@c/d%@[::1]:7000/, redis://[::1]:7000, a:b@c/d%"
  })
  void url_isParsed_andShownWithoutItsPassword(String text, String shown, String password) {
    ServerUrl url = ServerUrl.parse(text);

    assertEquals(password, url.password());
    assertEquals(shown, url.toString());
    assertEquals(url.withPassword(null), ServerUrl.parse(shown));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://:secret@h",
        "redis://:secret@h:70000",
        "redis://:secret@h/x",
        "redis://:secret",
        "redis://secret@h"
      })
  void malformedUrl_isRefusedWithoutRepeatingIt(String text) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> ServerUrl.parse(text)).getMessage();

    assertFalse(message.contains("secret"));
  }
}
