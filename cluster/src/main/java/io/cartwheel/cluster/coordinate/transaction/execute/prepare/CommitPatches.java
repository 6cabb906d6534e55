package io.cartwheel.cluster.coordinate.transaction.execute.prepare;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which edited strings of an attempt enter its commit record as patches, and completes the
 * others. A record with a patch can be finished only while some owner holds the patch's base. So
 * two owners must be known to hold it, and nothing but a later write may take it from them. On the
 * attempt's loop only.
 */
@NullMarked
public final class CommitPatches {
  /** An edit that prolongs a string's life must arrive before the owners drop the expired base. */
  private static final long MIN_BASE_LIFE_MILLIS = 10_000;

  private final RequestShard shard;
  private final Workspace workspace;
  private final Consumer<Runnable> fetch;
  private final Runnable done;

  /**
   * @param fetch gets what the workspace misses, and then runs its task
   * @param done run when the record can be built, or the workspace is aborted
   */
  public CommitPatches(
      RequestShard shard, Workspace workspace, Consumer<Runnable> fetch, Runnable done) {
    this.shard = shard;
    this.workspace = workspace;
    this.fetch = fetch;
    this.done = done;
  }

  public void start(List<WorkspaceKey> edited) {
    boolean isAlone = workspace.changesOneKey();
    List<WorkspaceKey> candidates =
        edited.stream()
            .filter(
                key -> key.replicas().allowsCommitPatches(shard.ring()) && baseLasts(key, isAlone))
            .toList();
    new BaseCheck(shard, held -> encode(edited, held)).start(candidates);
  }

  /**
   * Recovery can be late by any time. If the base has expired by then, an edit that prolongs it is
   * lost, which is all or nothing only if the record has no other key.
   */
  private boolean baseLasts(WorkspaceKey key, boolean isAlone) {
    long baseMillis = lastMillis(key.copy().originalHead());
    return lastMillis(key.copy().head()) <= baseMillis
        || (isAlone && baseMillis - shard.hybrid().expiry().nowMillis() >= MIN_BASE_LIFE_MILLIS);
  }

  private static long lastMillis(Row row) {
    long millis = row.sibling(0).expiryMillis();
    return millis == Sibling.NO_EXPIRY ? Long.MAX_VALUE : millis;
  }

  private void encode(List<WorkspaceKey> edited, Set<WorkspaceKey> patched) {
    List<WorkspaceKey> incomplete =
        workspace.aborted() != null
            ? List.of()
            : edited.stream().filter(key -> !key.tryEncodeEdit(patched.contains(key))).toList();
    if (incomplete.isEmpty()) {
      done.run();
    } else {
      incomplete.forEach(workspace::onMissed);
      fetch.accept(() -> encode(incomplete, patched));
    }
  }
}
