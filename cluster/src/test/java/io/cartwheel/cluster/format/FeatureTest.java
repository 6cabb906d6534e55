package io.cartwheel.cluster.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeatureTest {
  @ParameterizedTest
  @CsvSource({"1, 0", "2, 11", "3, 21", "4, 19", "5, 8", "6, 7", "7, 11"})
  void releasedVersion_gainsAndLosesNoFeature(int version, long features) {
    assertEquals(
        features, Stream.of(Feature.values()).filter(one -> one.version() == version).count());
  }

  @Test
  void newestVersion_hasEveryFeature() {
    for (Feature feature : Feature.values()) {
      assertTrue(feature.isActiveAt(DataFormat.SUPPORTED.newest()), feature.name());
    }
  }
}
