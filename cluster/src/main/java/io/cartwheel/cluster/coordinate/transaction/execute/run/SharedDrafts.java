package io.cartwheel.cluster.coordinate.transaction.execute.run;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.SharedDraft;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Opens and closes an attempt's {@link SharedDraft}s, and bounds their memory. For one thread at a
 * time.
 */
final class SharedDrafts {
  /**
   * Enough for a full batch of jobs. It also keeps the writes under one dot far below {@link
   * ExecutionContext#MAX_CHANGED}, and closing all drafts within a turn of the loop.
   */
  private static final long MAX_BYTES = 2 << 20;

  /** Open drafts take at most an attempt's memory limit divided by this. */
  private static final int LIMIT_SHARE = 32;

  private final Workspace workspace;
  private final long maxBytes;

  /** The keys that may have an open draft. */
  private final Set<WorkspaceKey> keys = new LinkedHashSet<>();

  private long bytes;

  SharedDrafts(Workspace workspace, long limitBytes) {
    this.workspace = workspace;
    this.maxBytes = Math.min(MAX_BYTES, limitBytes / LIMIT_SHARE);
  }

  /** The key's draft for a command: a shared one if possible. May throw as a new draft does. */
  Draft open(WorkspaceKey key, ExecutionContext command) {
    SharedDraft shared = key.sharedDraft();
    if (shared == null || !shared.isValidAt(command.nowMillis())) {
      Draft fresh = key.newDraft(command);
      // A draft would not see a value that is fetched later.
      if (key.lacksValue() || !SharedDraft.canShare(fresh)) {
        return fresh;
      }
      shared = new SharedDraft(fresh, key.nextExpiryAfter(command.nowMillis()));
      key.share(shared);
      keys.add(key);
    }
    return shared.begin(command);
  }

  /** A command on these keys has thrown: closes their drafts with the earlier commands' changes. */
  void rollBack(List<WorkspaceKey> used) {
    for (WorkspaceKey key : used) {
      SharedDraft shared = key.sharedDraft();
      if (shared != null) {
        shared.rollBack();
        key.closeDraft();
      }
    }
  }

  /** After a command on these keys: closes all drafts if they have grown too large. */
  void limitMemory(List<WorkspaceKey> used) {
    for (int k = 0; k < used.size(); k++) {
      bytes += used.get(k).recountDraft();
    }
    if (bytes > (workspace.hasAmpleMemory() ? maxBytes : 0)) {
      closeAll();
    }
  }

  void closeAll() {
    for (WorkspaceKey key : keys) {
      key.closeDraft();
      bytes += key.recountDraft();
      workspace.recount(key);
    }
    keys.clear();
  }
}
