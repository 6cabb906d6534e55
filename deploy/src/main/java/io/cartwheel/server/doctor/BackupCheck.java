package io.cartwheel.server.doctor;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/** Checks the age of the latest complete backup, by the limits of the alert rules. */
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
