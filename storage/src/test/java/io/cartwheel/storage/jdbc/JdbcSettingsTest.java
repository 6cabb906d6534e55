package io.cartwheel.storage.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.StorageException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JdbcSettingsTest {
  @Test
  void withoutAnySettingTheRowsAreInAFile() {
    assertTrue(JdbcSettings.of(Map.of()).isFile());
  }

  @Test
  void aUrlChoosesTheDialect() {
    Map.of(
            "jdbc:mariadb://db/rows", Dialect.MARIADB,
            "jdbc:mysql://db:3307/rows?sslMode=trust", Dialect.MARIADB,
            "jdbc:postgresql://db/rows", Dialect.POSTGRESQL,
            "jdbc:sqlite:", Dialect.SQLITE)
        .forEach((url, dialect) ->
            assertEquals(dialect, Dialect.of(JdbcSettings.of(Map.of("url", url)).url())));
  }

  @Test
  void whatIsNotAllowedIsRefusedWithWhatIs() {
    assertRefused("url", "jdbc:oracle:thin:@//db/rows", "jdbc:postgresql://HOST/DATABASE");
    assertRefused("url", "jdbc:sqlite:/tmp/rows.db", "jdbc:sqlite: for a file");
    assertRefused("table-prefix", "a_b", "lower-case letters and digits");
    assertRefused("connections", "1", "from 2 to 1000");
  }

  @Test
  void passwordsAreNotRepeated_howeverTheyAreGiven() {
    assertRefused("url", "jdbc:mariadb://db/rows?user=u&password=hunter2", "storage.jdbc.password");
    assertRefused("url", "jdbc:postgresql://u:hunter2@db/rows", "storage.jdbc.password");
    assertRefused("url", "jdbc:oracle://u:hunter2@db/rows?pwd=hunter2", "HOST/DATABASE");
    assertRefused("pw", "hunter2", "unknown setting");
    assertRefused("pasword", "hunter2", "unknown setting");
    JdbcSettings settings = JdbcSettings.of(Map.of("user", "u", "password", "hunter2"));
    assertFalse(settings.toString().contains("hunter2"));
  }

  private static void assertRefused(String name, String value, String words) {
    StorageException refusal =
        assertThrows(StorageException.class, () -> JdbcSettings.of(Map.of(name, value)));
    assertTrue(refusal.getMessage().contains(words), refusal.getMessage());
    assertFalse(refusal.getMessage().contains("hunter2"), refusal.getMessage());
    assertFalse(refusal.getMessage().contains("\n"));
  }
}
