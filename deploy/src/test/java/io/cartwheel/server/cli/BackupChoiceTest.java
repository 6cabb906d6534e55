package io.cartwheel.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupChoiceTest {
  private static final ZonedDateTime NOW =
      ZonedDateTime.parse("2027-01-15T12:00+01:00[Europe/Berlin]");
  private static final SortedMap<String, Instant> BACKUPS =
      new TreeMap<>(
          Map.of(
              "20261025T010000Z", Instant.parse("2026-10-25T01:00:00Z"),
              "20270114T020000Z", Instant.parse("2027-01-14T02:00:00Z"),
              "20270115T020000Z", Instant.parse("2027-01-15T02:00:00.500Z")));

  private final List<String> notes = new ArrayList<>();

  private String choose(String time) throws IOException {
    return new BackupChoice(time, NOW).among(BACKUPS, notes::add);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2027-01-14T14:30:00Z",
        "2027-01-14t14:30z",
        "2027-01-14 14:30:00,000 UTC",
        "2027-01-14T15:30:00.000000+01:00",
        "2027-01-14 09:30 -0500",
        "2027-01-14 15:30 Europe/Berlin",
        "yesterday 14:30Z",
        "yesterday 8:00 pm +05:30",
        "1230m ago",
        "1230 minutes ago",
        // From date, in several locales, and with -R, -Ins, --rfc-3339 and +%s.
        "Thu Jan 14 15:30:00 CET 2027",
        "Thu Jan 14 02:30:00 PM UTC 2027",
        "Thu 14 Jan 14:30:00 GMT 2027",
        "Thu 14 Jan 2027 09:30:00 AM EST",
        "Thu Jan 14 17:30:00 +03 2027",
        "Thu, 14 Jan 2027 15:30:00 +0100",
        "2027-01-14T15:30:00,000000000+01:00",
        "2027-01-14 15:30:00+01:00",
        "1799937000",
        "1799937000.000000000",
        "@1799937000",
        "1799937000000",
        // From journalctl, with -o short-iso and short-full.
        "2027-01-14T15:30:00+0100",
        "Thu 2027-01-14 14:30:00 UTC",
        "Jan 14 14:30:00 UTC"
      })
  void usualSpellings_meanTheSameInstant(String time) throws IOException {
    choose(time);

    assertEquals(
        List.of("taking backup 20270114T020000Z, the latest from before 2027-01-14T14:30:00Z"),
        notes);
  }

  @ParameterizedTest
  @CsvSource({
    "Asia/Kolkata, Thu Jan 14 20:00:00 IST 2027",
    "America/Chicago, Thu Jan 14 08:30:00 AM CST 2027",
    "Asia/Shanghai, Thu Jan 14 22:30:00 CST 2027",
    "Australia/Sydney, Fri 15 Jan 2027 01:30:00 AEDT"
  })
  void outputOfDate_isReadInTheMachinesZone(ZoneId machine, String time) {
    assertEquals(
        Set.of(Instant.parse("2027-01-14T14:30:00Z")),
        TimeText.readings(time, NOW.withZoneSameInstant(machine)).keySet());
  }

  @ParameterizedTest
  @CsvSource({
    "2027-01-15, 20270114T020000Z",
    "today 9:00, 20270115T020000Z",
    "2027-01-14T02:00:00Z, 20261025T010000Z",
    "2027-01-15T02:00:00.4Z, 20270114T020000Z",
    "2h ago, 20270115T020000Z",
    "1 day ago, 20270114T020000Z"
  })
  void backup_isStrictlyEarlier_inEveryReading(String time, String expected) throws IOException {
    assertEquals(expected, choose(time));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2027-01-15 02:30               | at +01:00 it selects 20270114T020000Z, but in UTC it selects 20270115T020000Z
          2026-10-25 02:30 Europe/Berlin | at +02:00 it selects no backup, but in Europe/Berlin at +01:00
          2026-03-29 02:30 Europe/Berlin | does not exist
          01/02/2027                     | is not a time
          2027-01-14 14:30 IST           | ambiguous zone IST
          23:50                          | is not a time
          20270114143000                 | is not a time
          2027-02-30                     | is not a time
          25:00                          | is not a time
          1M ago                         | is not a time
          Fri Jan 14 14:30:00 UTC 2027   | is not a time
          yesterday 14:30 PM             | is not a time
          2 months ago                   | is not a time
          2027                           | is not a time
          ''                             | is not a time
          2020-01-01                     | the oldest is 20261025T010000Z
          """)
  void unusableTime_isRefused_withTheReason(String time, String reason) {
    String message = assertThrows(Exception.class, () -> choose(time)).getMessage();

    assertTrue(message.contains(reason), message);
  }

  @ParameterizedTest
  @CsvSource({
    "Jan 01 15:38:28, 2027-01-01T15:38:28Z",
    "Jan  1 15:38:28.250000, 2027-01-01T15:38:28.250Z",
    "Dec 31 23:00:00, 2026-12-31T23:00:00Z"
  })
  void dayWithoutAYear_isTheLatestThatHasBegun(String time, Instant inUtc) {
    assertEquals(Set.of(inUtc, inUtc.minusSeconds(3_600)), TimeText.readings(time, NOW).keySet());
  }
}
