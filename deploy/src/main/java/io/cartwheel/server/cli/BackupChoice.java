package io.cartwheel.server.cli;

import io.cartwheel.server.backup.ClusterPoint;
import io.cartwheel.server.backup.ClusterPoints;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.support.NeutralLocale;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The options {@code --before} and {@code --point-before}. A time with several readings is refused
 * only if they lead to different backups.
 */
final class BackupChoice {
  private final SortedMap<Instant, String> readings;
  private final Instant now;

  private final String option;
  private final String noun;

  BackupChoice(String time, ZonedDateTime now) {
    this("--before", "backup", time, now);
  }

  /** Returns the latest recovery point from before a time, and tells the user. */
  static ClusterPoint pointBefore(String time, ServerUrl member, Consumer<String> notes)
      throws IOException {
    BackupChoice choice =
        new BackupChoice(
            "--point-before",
            "recovery point",
            time,
            ZonedDateTime.now(NeutralLocale.machineZone()));
    Map<String, ClusterPoint> byName = new HashMap<>();
    SortedMap<String, Instant> times = new TreeMap<>();
    for (ClusterPoint point : ClusterPoints.list(member)) {
      byName.put(nameOf(point), point);
      times.put(nameOf(point), point.time());
    }
    if (times.isEmpty()) {
      throw new IOException(
          "the cluster has no recovery point; they need recovery-points.enabled, and end when members restart");
    }
    return Objects.requireNonNull(byName.get(choice.among(times, notes)));
  }

  /** Its time, always with milliseconds, so that the names sort as the times do. */
  static String nameOf(ClusterPoint point) {
    return new DateTimeFormatterBuilder()
        .appendInstant(3)
        .toFormatter(Locale.ROOT)
        .format(point.time());
  }

  private BackupChoice(String option, String noun, String time, ZonedDateTime now) {
    this.option = option;
    this.noun = noun;
    this.now = now.toInstant();
    try {
      this.readings = TimeText.readings(time, now);
    } catch (IllegalArgumentException e) {
      throw UserError.usage("option " + option + " " + e.getMessage());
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
              "in " + zone + " it selects " + latestBefore(time, backups).orElse("no " + noun)));
      throw UserError.usage(
          "option "
              + option
              + " is ambiguous: "
              + String.join(", but ", meanings)
              + "; give the time of day with Z or an offset");
    }
    String time =
        readings.keySet().stream().map(Instant::toString).collect(Collectors.joining(" or "));
    if (chosen.isEmpty()) {
      throw new IOException(
          "no " + noun + " is from before " + time + "; the oldest is " + backups.firstKey());
    } else if (readings.firstKey().isAfter(now)) {
      notes.accept("warning: the time of " + option + " is in the future");
    }
    notes.accept("taking " + noun + " " + chosen.get() + ", the latest from before " + time);
    return chosen.get();
  }

  private static Optional<String> latestBefore(Instant time, SortedMap<String, Instant> backups) {
    return backups.entrySet().stream()
        .filter(backup -> backup.getValue().isBefore(time))
        .map(Map.Entry::getKey)
        .max(Comparator.naturalOrder());
  }
}
