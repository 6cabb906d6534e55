package io.cartwheel.server.cli;

import static io.cartwheel.server.cli.MigrationOutput.format;

import io.cartwheel.server.backup.Listener;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Mixin;

/**
 * Shows the progress of a backup or a restore on standard error, and results on standard output.
 */
final class BackupOutput implements Listener {
  @Mixin private final MigrationOutput output = new MigrationOutput();

  @Override
  public void onProgress(String stage, double fraction, long keys) {
    output.onProgress(() ->
        Double.isNaN(fraction)
            ? format("%s: %,d keys", stage, keys)
            : format("%s: %d %%, %,d keys", stage, (int) (100 * fraction), keys));
  }

  @Override
  public void note(String text) {
    output.note(text);
  }

  /** As {@link MigrationOutput#say}. */
  void say(String line) {
    output.say(line);
  }

  /** As {@link MigrationOutput#result}. */
  void result(Object value, List<String> lines) {
    output.result(value, lines);
  }

  UserError failure(IOException cause) {
    output.clearProgress();
    return new UserError(UserError.OTHER, FailureText.of(cause));
  }
}
