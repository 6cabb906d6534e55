package io.cartwheel.server.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import org.junit.jupiter.api.Test;

class JsonLogEncoderTest {
  @Test
  void event_isOneLine_whateverItsTextAndException() {
    LoggingEvent event =
        new LoggingEvent(
            "",
            new LoggerContext().getLogger("a.B"),
            Level.WARN,
            "key {}",
            new IllegalStateException("broken"),
            new Object[] {"\"é\"\nnext"});
    event.setTimeStamp(1_500);

    String text = new String(new JsonLogEncoder().encode(event), UTF_8);

    assertEquals(text.length() - 1, text.indexOf('\n'));
    JsonObject line = JsonParser.parseString(text).getAsJsonObject();
    assertEquals("1970-01-01T00:00:01.500Z", line.get("time").getAsString());
    assertEquals("WARN", line.get("level").getAsString());
    assertEquals("key \"é\"\nnext", line.get("message").getAsString());
    assertTrue(line.get("exception").getAsString().contains("IllegalStateException: broken"));
  }
}
