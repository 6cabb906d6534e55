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
    String page =
        Files.readString(Path.of("../docs/concepts/guarantees.md")).replaceAll("\\s+", " ");
    assertTrue(
        page.contains(excuse.sentence()),
        () -> excuse + " is no sentence of the guarantees page: " + excuse.sentence());
  }
}
