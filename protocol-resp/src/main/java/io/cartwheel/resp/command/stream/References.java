package io.cartwheel.resp.command.stream;

import io.cartwheel.resp.command.collection.Together;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The references of all consumer groups of a stream to its entries. */
final class References {
  private final List<Group> groups;

  References(StreamKey stream) {
    this.groups = Group.allOf(stream);
  }

  int groupCount() {
    return groups.size();
  }

  /** Every group has been given all entries up to this ID, also those that have arrived late. */
  StreamId deliveredUpTo() {
    return Together.map(groups, group -> group.backlog().completeUpTo()).stream()
        .reduce(StreamId.MAX, StreamId::min);
  }

  /** Those of these IDs that are pending in any group. Reads no rows. */
  Set<StreamId> pending(Interval ids) {
    Set<StreamId> pending = new HashSet<>();
    Together.map(groups, group -> group.pending().ids(group.pending().within(ids)))
        .forEach(pending::addAll);
    return pending;
  }

  /** Removes these IDs from all pending lists. */
  void remove(List<StreamId> ids) {
    Together.map(groups, group -> group.pending().remove(group.pending().among(ids)));
  }
}
