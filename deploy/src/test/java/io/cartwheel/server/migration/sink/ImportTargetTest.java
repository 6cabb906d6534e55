package io.cartwheel.server.migration.sink;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.command.walk.KeyspaceScan;
import io.cartwheel.server.client.FakeRedis;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ImportTargetTest {
  private static final long QUARTER = 1L << (KeyspaceScan.CURSOR_BITS - 2);

  private final Report report = new Report(problem -> {}, warning -> {});
  private final List<Long> percents = new CopyOnWriteArrayList<>();

  @Test
  void release_showsHowFarItsWalkIs() throws IOException {
    try (FakeRedis node = new FakeRedis(this::answer)) {
      new ImportTarget(node::url, "job", report).closeAndRelease();
    }

    assertEquals(List.of(0L, 25L, 50L, 75L), percents);
    assertEquals(1, report.progress().share());
    assertEquals(4 * 7, report.progress().keys());
  }

  private String answer(List<String> words) {
    if (!words.contains("RELEASE")) {
      return "+OK";
    }
    percents.add(Math.round(100 * report.progress().share()));
    return "*2\r\n+" + (Long.parseLong(words.get(2)) + QUARTER) % (4 * QUARTER) + "\r\n:7";
  }
}
