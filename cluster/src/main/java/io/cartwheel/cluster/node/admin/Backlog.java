package io.cartwheel.cluster.node.admin;

import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * On whom the unfinished work of one kind depends at one moment. Both maps lead from the name of a
 * node or site to the reason that a warning gives for it.
 *
 * @param blockers have a known fault, and the work cannot finish while it lasts
 * @param partners take part in the work, and are suspected only if it makes no progress
 * @param progress any number that changes when the work advances
 */
@NullMarked
public record Backlog(
    SortedMap<String, String> blockers, SortedMap<String, String> partners, long progress) {
  /** One that depends on nobody yet. */
  public Backlog(long progress) {
    this(new TreeMap<>(), new TreeMap<>(), progress);
  }
}
