package io.cartwheel.server.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.server.settings.Settings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SiblingCheckTest {
  private static final Keyspaces KEYSPACES =
      new Settings(
              Map.of(
                  "keyspaces.job.consistency", "transactional",
                  "keyspaces.cache.max-size", "1mb",
                  "keyspaces.\"it's $x\".r", "1",
                  "keyspaces.db2.job.conflicts", "siblings"))
          .fileKeyspaces()
          .withEventualDefaults();

  @Test
  void cure_isOneThatTheKeyspaceAllows() {
    assertEquals(
        List.of(
            "'it'\\''s $x' conflicts newest",
            "cache conflicts newest",
            "job db 2 consistency transactional",
            "default consistency transactional"),
        cures(false, "*", Set.of()));
  }

  @Test
  void cureAtASite_keepsTheOtherSitesWritable() {
    assertEquals(List.of("default conflicts newest"), cures(true, "user:*", Set.of()));
  }

  @Test
  void import_isWarnedOnlyOfKeyspacesThatItSelects() {
    assertEquals(List.of(), cures(false, "job:*", Set.of(0)));
    assertEquals(List.of("job db 2 consistency transactional"), cures(false, "job:*", Set.of()));
    assertEquals(List.of("default consistency transactional"), cures(false, "jo?", Set.of(0)));
  }

  private static List<String> cures(boolean isSite, String pattern, Set<Integer> databases) {
    return new SiblingCheck(KEYSPACES, isSite)
        .expectedFor(pattern.getBytes(UTF_8), databases).stream()
            .map(finding -> finding.advice().replaceFirst(".* keyspace set ", ""))
            .toList();
  }
}
