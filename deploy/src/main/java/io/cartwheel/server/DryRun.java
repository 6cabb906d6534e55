package io.cartwheel.server;

import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.StorageException;
import java.nio.file.Path;

/**
 * The checks of a start that concern the settings and the files that they name. It binds no port
 * and does not open the data directory, so it can run beside the node.
 */
final class DryRun {
  private DryRun() {}

  /**
   * @throws UserError as a start would
   */
  static void check(Settings given) {
    Settings settings = StoredNames.withDirectory(given);
    long heapBytes = Runtime.getRuntime().maxMemory();
    settings.checkFits(heapBytes);
    FileBudget files = FileBudget.of(settings, FileBudget.processLimit());
    Preflight.checkSettings(settings);
    String plugins = settings.text("node.plugins-dir");
    try (NodeSecurity security = new NodeSecurity(settings, new HdrMetricRegistry())) {
      settings.engines().check(plugins.isEmpty() ? null : Path.of(plugins), files.engineFiles());
      settings.toNodeSettings(settings.waitingBytes(heapBytes), security.forPeers());
    } catch (StorageException e) {
      throw UserError.usage(String.valueOf(e.getMessage()));
    }
  }
}
