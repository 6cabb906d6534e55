package io.cartwheel.storage.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailuresTest {
  @ParameterizedTest
  @CsvSource({
    "25006, 0, read-only transaction, true",
    "55P03, 0, lock timeout, true",
    "57014, 0, statement timeout, true",
    "53100, 0, could not extend file, true",
    "HY000, 1290, running with the --read-only option, true",
    "HY000, 1114, the table is full, true",
    "HY000, 1021, disk full, true",
    "70100, 1969, max_statement_time exceeded, true",
    "HY000, 1205, lock wait timeout, true",
    "HY000, 1030, Got error 28 from storage engine, true",
    ", 13, database or disk is full, true",
    "HY000, 1030, Got error 5 from storage engine, false",
    "42501, 0, permission denied, false",
    "XX001, 0, invalid page, false",
    ", 11, database disk image is malformed, false"
  })
  void aStateThatPassesIsToldFromOneThatLasts(
      String state, int code, String message, boolean passes) {
    SQLException failure = new SQLException(message, state, code);
    assertEquals(passes, Failures.isRefusedForNow(failure));
    SQLException batch = new SQLException("batch failed");
    batch.setNextException(failure);
    assertEquals(passes, Failures.isRefusedForNow(batch));
  }
}
