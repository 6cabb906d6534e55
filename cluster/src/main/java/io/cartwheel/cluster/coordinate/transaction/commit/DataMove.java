package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * The owners of the keys between which a transaction may have moved old data, as {@code LMOVE}
 * does. A power loss must not keep the removal and lose the addition.
 *
 * @param sources of the keys that lose data
 * @param destinations of the keys that get some
 */
@NullMarked
public record DataMove(List<Owners> sources, List<Owners> destinations) {
  /** The nodes whose logs get a removal, and so need the commit record first. */
  Set<NodeName> sourceOwners() {
    Set<NodeName> nodes = new TreeSet<>();
    sources.forEach(owners -> nodes.addAll(owners.committed()));
    return nodes;
  }

  /** The destinations whose rows some owner of a source has only in the commit record. */
  List<Owners> remoteDestinations() {
    Set<NodeName> nodes = sourceOwners();
    return destinations.stream().filter(owners -> !owners.committed().containsAll(nodes)).toList();
  }
}
