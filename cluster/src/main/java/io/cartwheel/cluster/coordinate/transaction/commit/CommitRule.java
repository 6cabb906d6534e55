package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.PeerHealth;
import io.cartwheel.cluster.shard.Ring;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** What makes a record a committed one. */
@NullMarked
public enum CommitRule {
  /** One witness has written it to its log. */
  ONE_COPY,
  /** One witness has it on its disk. */
  SYNCED_COPY,
  /**
   * Two witnesses have written it, or else one has synced it. So no single power loss undoes the
   * commit, and a witness that has lost power may deny a record that it lacks.
   */
  TWO_COPIES;

  /** The rule for a record of strict keys that their keyspaces do not sync. */
  public static CommitRule againstPowerLoss(
      Ring ring, List<NodeName> witnesses, Predicate<NodeName> isLate) {
    PeerHealth health = ring.health();
    int prompt = 0;
    for (NodeName witness : witnesses) {
      prompt +=
          health.isReachable(witness)
                  && !health.isLagging(witness)
                  && !health.isImpaired(witness)
                  && !isLate.test(witness)
              ? 1
              : 0;
    }
    return prompt < 2 || failTogether(ring, witnesses.get(0), witnesses.get(1))
        ? SYNCED_COPY
        : TWO_COPIES;
  }

  /** Where all nodes share a machine, its power loss is that of the whole cluster. */
  private static boolean failTogether(Ring ring, NodeName one, NodeName other) {
    return ring.proximity(one, other) > ring.proximity(one, ring.self());
  }
}
