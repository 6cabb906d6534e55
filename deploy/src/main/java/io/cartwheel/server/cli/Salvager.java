package io.cartwheel.server.cli;

import io.cartwheel.storage.Damage;
import io.cartwheel.storage.Salvage;
import java.nio.file.Path;
import java.util.List;

/** Salvages the data directory of a stopped node. */
@FunctionalInterface
public interface Salvager {
  /**
   * @param found for each of the node's engines
   * @param partitions of its ring
   * @param hasAcceptedEarlierLoss whether the node had refused to start after an earlier salvage
   * @param recoveredRows that an earlier salvage had removed
   * @param oldFiles where the replaced files are kept
   */
  record Result(
      List<Damage> found,
      int partitions,
      boolean hasAcceptedEarlierLoss,
      long recoveredRows,
      List<Path> oldFiles) {
    public static final Result NOTHING = new Result(List.of(), 0, false, 0, List.of());
  }

  /** The first two parameters are those of {@link NodeStarter#start}. */
  Result salvage(String configFile, List<String> overrides, Salvage.Mode mode, boolean isDryRun);
}
