package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.ConflictPage;
import java.util.function.Consumer;

/** The keys of the cluster that have siblings. Safe for use by all threads. */
public interface ConflictsView {
  /** A greater limit is lowered to this. */
  int MAX_LIMIT = 1_000;

  /**
   * Lists one page, as the first reachable owner of each partition knows it. The page may be empty
   * although more follow.
   *
   * @param database or {@link io.cartwheel.cluster.ring.Database#ALL}
   * @param cursor 0, or the {@link ConflictPage#next} of any node's page
   * @param done called on a loop of the node
   */
  void list(int database, long cursor, int limit, Consumer<Result<ConflictPage>> done);
}
