package io.cartwheel.server.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only parses; nothing connects. */
class S3LocationTest {
  @ParameterizedTest
  @CsvSource({"s3://b, ''", "s3://b/, ''", "s3://b/x/y, x/y/", "s3://b/x y/, x y/"})
  void prefix_isAFolder(String url, String prefix) {
    assertEquals(prefix, S3Location.parse(url, "http://127.0.0.1:1", null).prefix());
  }

  @ParameterizedTest
  @CsvSource({
    "s3:/b, http://127.0.0.1",
    "gs://b, http://127.0.0.1",
    "s3://b/../x, http://127.0.0.1",
    "s3://key:secret@b, http://127.0.0.1",
    "s3://b, 127.0.0.1:1",
    "s3://b, http://key:secret@127.0.0.1"
  })
  void malformedText_isRefused_andNotRepeated(String url, String endpoint) {
    Exception refusal =
        assertThrows(IllegalArgumentException.class, () -> S3Location.parse(url, endpoint, null));
    assertFalse(refusal.getMessage().contains("secret"));
  }
}
