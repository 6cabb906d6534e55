package io.cartwheel.server.cli;

import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The option {@code restore --before}. A time with several readings is refused only if they lead to
 * different backups.
 */
final class BackupChoice {
  private final SortedMap<Instant, String> readings;
  private final Instant now;

  BackupChoice(String time, ZonedDateTime now) {
    this.now = now.toInstant();
    try {
      this.readings = TimeText.readings(time, now);
    } catch (IllegalArgumentException e) {
      throw UserError.usage("option --before " + e.getMessage());
    }
  }

  /**
   * Returns the ID of the latest backup from before the time, and tells the user.
   *
   * @param backups when each was made, by ID; not empty
   */
  String among(SortedMap<String, Instant> backups, Consumer<String> notes) throws IOException {
    Optional<String> chosen = latestBefore(readings.firstKey(), backups);
    if (!chosen.equals(latestBefore(readings.lastKey(), backups))) {
      List<String> meanings = new ArrayList<>();
      readings.forEach((time, zone) ->
          meanings.add(
              "in " + zone + " it selects " + latestBefore(time, backups).orElse("no backup")));
      throw UserError.usage(
          "option --before is ambiguous: "
              + String.join(", but ", meanings)
              + "; give the time of day with Z or an offset");
    }
    String time =
        readings.keySet().stream().map(Instant::toString).collect(Collectors.joining(" or "));
    if (chosen.isEmpty()) {
      throw new IOException(
          "no backup is from before " + time + "; the oldest is " + backups.firstKey());
    } else if (readings.firstKey().isAfter(now)) {
      notes.accept("warning: the time of --before is in the future");
    }
    notes.accept("taking backup " + chosen.get() + ", the latest from before " + time);
    return chosen.get();
  }

  private static Optional<String> latestBefore(Instant time, SortedMap<String, Instant> backups) {
    return backups.entrySet().stream()
        .filter(backup -> backup.getValue().isBefore(time))
        .map(Map.Entry::getKey)
        .max(Comparator.naturalOrder());
  }
}
