package io.cartwheel.server.migration.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.server.client.FakeRedis;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyLoopsTest {
  @ParameterizedTest
  @CsvSource({
    "import_source_ids:abc, -ERR not to be asked, abc, 0",
    "import_source_ids:, -ERR not to be asked, '', 0",
    "state:ok, +state=following dry-run=no, unknown, 0",
    "state:ok, +state=stopping cut-over=no, unknown, 0",
    "state:ok, +state=stopping cut-over=yes, '', 0",
    "state:ok, +state=copying dry-run=yes, '', 0",
    "state:ok, +state=none, '', 0",
    "state:ok, -NOPERM no, '', 1"
  })
  void nodeWhoseInfoLacksTheSources_isAskedForItsImport(
      String info, String status, String sources, int warningCount) throws IOException {
    List<String> warnings = new ArrayList<>();
    try (FakeRedis node =
            new FakeRedis(words ->
                switch (words.get(0)) {
                  case "INFO" -> "+" + info;
                  case "RING" -> status;
                  default -> "+OK";
                });
        RedisConnection connection = RedisConnection.open(node.url())) {
      List<String> found =
          CopyLoops.importSources(connection, new Report(problem -> {}, warnings::add));

      assertEquals(sources, String.join(",", found));
      assertEquals(warningCount, warnings.size());
    }
  }
}
