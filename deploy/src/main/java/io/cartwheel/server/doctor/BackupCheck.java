package io.cartwheel.server.doctor;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Checks the size of the latest complete backup, and its age by the limits of the alert rules. */
@NullMarked
final class BackupCheck {
  /** As the alert CartwheelBackupTooOld: for daily backups that take less than six hours. */
  static final Duration MAX_AGE = Duration.ofHours(30);

  /** As the alert CartwheelNoBackup: a new cluster has this long for its first backup. */
  static final Duration MAX_WITHOUT = Duration.ofDays(2);

  private static final String AGE = "backup_age_seconds";

  private BackupCheck() {}

  static List<Finding> examine(Survey survey) {
    List<Fields> infos = survey.nodes().stream().map(NodeReport::info).toList();
    return Stream.concat(ofAge(infos).stream(), ofDrop(infos).stream()).toList();
  }

  private static Optional<Finding> ofDrop(List<Fields> infos) {
    return infos.stream()
        .filter(info -> info.number(AGE) >= 0)
        .min(Comparator.comparingLong(info -> info.number(AGE)))
        .map(info -> info.text("backup_last_good"))
        .filter(id -> !id.isEmpty())
        .map(id ->
            Finding.warning(
                "the latest backup has under half the keys of backup " + id,
                "If the keys were lost, restore that backup by its ID; prune keeps it."
                    + " If they were meant to go, run cartwheel backup create PLACE --accept-drop."));
  }

  private static List<Finding> ofAge(List<Fields> infos) {
    // A node that was down may not know of the latest backup yet.
    OptionalLong age =
        infos.stream().mapToLong(info -> info.number(AGE)).filter(seconds -> seconds >= 0).min();
    if (age.isPresent() && age.getAsLong() > MAX_AGE.toSeconds()) {
      return List.of(
          Finding.warning(
              "the latest complete backup is %d hours old"
                  .formatted(Duration.ofSeconds(age.getAsLong()).toHours()),
              "Read the log of the job that makes it: journalctl -u 'cartwheel-backup*', or the CronJob's."
                  + " It may still use a former password: see cartwheel rotate status DIR, and its REDISCLI_AUTH."));
    } else if (age.isEmpty()
        && infos.stream()
            .anyMatch(info -> info.number("uptime_in_seconds") > MAX_WITHOUT.toSeconds())) {
      return List.of(
          Finding.warning(
              "the cluster has recorded no backup",
              "Unless its data can be lost, schedule cartwheel backup create:"
                  + " enable cartwheel-backup.timer on one member, or the CronJob."));
    }
    return List.of();
  }
}
