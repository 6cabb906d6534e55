package io.cartwheel.cluster.inspect;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Key;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeySampleTest {
  private static final int COMMANDS = 106_400;

  private final KeySample sample = new KeySample();
  private final KeySample.Tap tap = sample.newTap(1);

  private void send(String key, boolean isWrite, long nowNanos) {
    tap.onCommand(List.of(new Key(key.getBytes(US_ASCII))), isWrite, nowNanos);
  }

  private static long seconds(int seconds) {
    return TimeUnit.SECONDS.toNanos(seconds);
  }

  @ParameterizedTest(name = "in {0} s")
  @ValueSource(ints = {1, 50})
  void threeKeysWithTwoPercentEach_areFoundAmongAHundredThousand(int duration) {
    for (int i = 0; i < COMMANDS; i++) {
      send(i % 50 < 3 ? "hot" + i % 50 : "cold" + i, i % 50 == 0, seconds(duration) / COMMANDS * i);
    }

    List<HotKey> top = sample.busiest(seconds(duration)).subList(0, 3);
    assertEquals(
        Set.of("hot0", "hot1", "hot2"),
        top.stream().map(key -> new String(key.name(), US_ASCII)).collect(Collectors.toSet()));
    for (HotKey key : top) {
      assertEquals(COMMANDS / 50.0, (double) key.commands(), COMMANDS / 200.0);
      assertEquals(key.name()[3] == '0' ? 0 : key.commands(), key.reads());
    }
  }

  @Test
  void fewCommands_areCountedExactly_andForgottenAfterAMinute() {
    send("k", true, seconds(-3));
    send("k", false, seconds(20));
    send("k", false, seconds(20));

    assertEquals(3, sample.busiest(seconds(50)).get(0).commands());
    assertEquals(2, sample.busiest(seconds(57)).get(0).commands());
    assertEquals(List.of(), sample.busiest(seconds(80)));
  }

  @Test
  void longNames_areCut_andStayApart() {
    send("k".repeat(5_000) + 1, false, 0);
    send("k".repeat(5_000) + 2, false, 0);

    List<HotKey> keys = sample.busiest(0);
    assertEquals(2, keys.size());
    assertTrue(keys.get(0).isCut() && keys.get(0).name().length == HotKey.MAX_NAME_BYTES);
  }
}
