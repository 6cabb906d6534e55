package io.cartwheel.server.cli;

import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.salvage.SalvageRecovery;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.ring.RowRange;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.Salvage;
import io.cartwheel.storage.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code cartwheel salvage}: keeps what is readable in a damaged data directory. */
@Command(
    name = "salvage",
    description = {
      "Keep what is readable in a stopped node's damaged data directory.",
      "It reports what is lost, and keeps the damaged files. The node then fetches the lost rows"
          + " from their other owners, if there are any."
    })
final class SalvageCommand implements Callable<Integer> {
  private static final double POSITIONS = 0x1p64;

  @Option(names = "--config", paramLabel = "FILE", description = "The node's settings.")
  private String configFile = "";

  @Option(
      names = "-D",
      paramLabel = "key=value",
      description = "One setting, as in -Dcartwheel.node.data-dir=/var/lib/cartwheel.")
  private List<String> overrides = new ArrayList<>();

  @Option(
      names = "--dry-run",
      description = "Only report what would be lost, and exit with 1 if anything is damaged.")
  private boolean isDryRun;

  @Option(
      names = "--keep-older",
      description =
          "In an unreadable range, keep the versions that other files have, also after the node's"
              + " own salvage. Overwritten and deleted values can return.")
  private boolean keepsOlder;

  private final Salvager salvager;

  SalvageCommand(Salvager salvager) {
    this.salvager = salvager;
  }

  @Override
  public Integer call() {
    Salvage.Mode mode = keepsOlder ? Salvage.Mode.KEEP_OLDER : Salvage.Mode.DISTRUST;
    Salvager.Result result = salvager.salvage(configFile, overrides, mode, isDryRun);
    boolean isDamaged = result.found().stream().anyMatch(damage -> !damage.files().isEmpty());
    result.found().forEach(damage -> report(damage, result.partitions()));
    if (result.recoveredRows() > 0) {
      System.out.println(
          "Recovered "
              + result.recoveredRows()
              + " rows, perhaps outdated, that the node's own salvage had removed.");
    } else if (result.hasAcceptedEarlierLoss()) {
      System.out.println("The node will start without the rows that an earlier salvage has lost.");
    } else if (!isDamaged) {
      System.out.println("No damage found.");
    } else {
      System.out.println(isDryRun ? "Nothing was changed." : "Salvaged; the node can be started.");
    }
    for (Path path : result.oldFiles()) {
      System.out.println(
          isDryRun
              ? "The node has salvaged itself; --keep-older would recover rows from " + path + "."
              : "The old files stay in " + path + " until deleted.");
    }
    if (result.hasAcceptedEarlierLoss() && !keepsOlder && !result.oldFiles().isEmpty()) {
      System.out.println(
          "They may have older versions of those rows. To recover them, rename that directory"
              + " back to damaged, and run this with --keep-older.");
    }
    return isDamaged && isDryRun ? UserError.OTHER : 0;
  }

  private void report(Damage damage, int partitions) {
    damage.files().forEach(file -> System.out.println("damaged: " + file));
    for (RowRange range : SalvageRecovery.rowRanges(damage.lostIn(NodeStore.ROWS))) {
      long width = range.to().position() - range.from().position();
      System.out.printf(
          Locale.ROOT,
          "%s: keys in slots %d to %d (%d partitions, %.4f %% of the key space)%n",
          keepsOlder ? "perhaps outdated" : "lost",
          Position.slot(range.from().position()),
          Position.slot(range.to().position()),
          range.partitions(partitions).count(),
          200.0 * (width >>> 1) / POSITIONS);
    }
    report(damage, NodeStore.META, "lost: the node's identity and ring; it starts as a new node");
    report(damage, NodeStore.RECORDS, "lost: commit records; a transaction can be incomplete");
    report(damage, NodeStore.SYSTEM, "lost: users, functions or scripts that no other node has");
    report(damage, NodeStore.HINTS, "dropped: hints; anti-entropy delivers their rows");
    report(damage, NodeStore.PAGES, "rebuilt: indexes of collections");
    report(damage, NodeStore.EXPIRIES, "rebuilt: the index of expiries");
    if (damage.mayLackMore()) {
      System.out.println("perhaps lost: the latest writes; the manifest seems incomplete");
    }
  }

  private static void report(Damage damage, Table table, String line) {
    if (damage.touches(table)) {
      System.out.println(line);
    }
  }
}
