package io.cartwheel.server.doctor;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceCheck;
import io.cartwheel.cluster.ring.Keyspaces;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Finds a cluster that has kept the defaults of an earlier release, and names the cure. */
@NullMarked
final class DefaultsCheck {
  private DefaultsCheck() {}

  /** Nothing until the upgrade is finalized, because the cure needs that. */
  static List<Finding> examine(NodeReport node, Keyspaces keyspaces, boolean isSite) {
    if (!node.info().text("defaults").equals("eventual")
        || node.info().number("upgrade_pending") == 1) {
      return List.of();
    }
    Keyspace present = keyspaces.at(Database.ALL, "");
    List<String> risks = new ArrayList<>();
    String cure = "";
    // A higher level would end the writes at the other sites, and some quorums allow none.
    boolean canRise =
        !isSite && KeyspaceCheck.ofLevel(present.atLevel(Consistency.TRANSACTIONAL)) == null;
    if (!present.consistency().isTransactional() && canRise) {
      risks.add("commands can give wrong results while nodes fail");
      cure += " consistency transactional conflicts tokens";
    } else if (present.consistency() == Consistency.TRANSACTIONAL && !present.hasSloppyTokens()) {
      risks.add("writes with a token are refused");
      cure += " conflicts tokens";
    }
    if (present.fsync() != Keyspace.Fsync.ALWAYS && !present.isCache()) {
      risks.add("a power loss of several machines can lose acknowledged writes");
      cure +=
          " fsync always" + (present.fsync() == Keyspace.Fsync.ONE ? " durable-replicas all" : "");
    }
    return risks.isEmpty()
        ? List.of()
        : List.of(
            Finding.warning(
                "the cluster has kept the settings of an earlier release: "
                    + String.join(", and ", risks),
                "For those of a new cluster, run: cartwheel ring --wait keyspace set default"
                    + cure));
  }
}
