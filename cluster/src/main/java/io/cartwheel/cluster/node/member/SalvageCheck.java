package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.membership.stored.StoredRing;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.salvage.LostRows;
import io.cartwheel.cluster.replica.salvage.SalvageRecovery;
import io.cartwheel.cluster.ring.RowRange;
import io.cartwheel.storage.Damage;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides whether a node may give up damaged ranges without asking an operator. Pure. */
public final class SalvageCheck {
  /** What an operator can do where it may not. */
  public static final String STEPS =
      "Check the disk. If other nodes have all of its keys, start this node on an empty data"
          + " directory. Otherwise run cartwheel salvage with its settings, which keeps what is"
          + " readable, or restore a backup";

  private SalvageCheck() {}

  /**
   * Why it may not; null if it may.
   *
   * @param stored the ring in the salvaged {@code meta}; asked for only if that is whole
   */
  public static @Nullable String obstacle(Damage damage, Supplier<@Nullable StoredRing> stored) {
    if (damage.mayLackMore()) {
      return "the manifest seems to have lost its end";
    } else if (SalvageRecovery.losesIdentity(damage)) {
      return "the damage is in the table meta, which holds the node's identity and its ring";
    } else if (damage.touches(NodeStore.RECORDS)) {
      return "the damage is in the commit records of transactions";
    }
    StoredRing ring = stored.get();
    if (ring == null) {
      return null;
    } else if (damage.touches(NodeStore.SYSTEM) && ring.members() == 1) {
      return "no other node has the users and functions";
    }
    List<RowRange> lost = SalvageRecovery.rowRanges(damage.lostIn(NodeStore.ROWS));
    return GoodCopies.of(lost, ring.ownership(), ring.keyspaces(), Map.of()).obstacle();
  }

  /** The error of a node that has been salvaged, and then found that it cannot be refilled. */
  static String withoutGoodCopy(LostRows lost, String obstacle) {
    return ("the rows of %s cannot be replaced: %s. The files from before the salvage are kept in"
            + " damaged/. Check the disks. Then run cartwheel salvage with this node's settings to"
            + " go on without those rows, or with --keep-older to recover their older versions, and"
            + " restore the missing keys from a backup with --merge")
        .formatted(String.join(", ", lost.files()), obstacle);
  }
}
