package io.cartwheel.cluster.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ExcuseTest {
  @ParameterizedTest
  @EnumSource(Excuse.class)
  void everyExcuse_isAdmittedInTheGuarantees(Excuse excuse) throws IOException {
    String design = Files.readString(Path.of("../docs/internals/design.md"));
    // The page on failures links to this section for the exact conditions.
    String slowLinks =
        design.substring(design.indexOf("### Slow links"), design.indexOf("### Retries"));
    String page =
        (Files.readString(Path.of("../docs/reference/failures.md")) + slowLinks)
            .replaceAll("\\s+", " ");
    assertTrue(
        page.contains(excuse.sentence()),
        () -> excuse + " is no sentence of the page on failures: " + excuse.sentence());
  }
}
