package io.cartwheel.cluster.coordinate.transaction.execute.prepare;

import io.cartwheel.cluster.collection.DiskNeeds;
import io.cartwheel.cluster.collection.DiskNeeds.Content;
import io.cartwheel.cluster.collection.RemoteKey;
import io.cartwheel.cluster.coordinate.transaction.commit.CommitRecord;
import io.cartwheel.cluster.coordinate.transaction.commit.DataMove;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.DiskReserve;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Ring;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides whether a commit record is synced, and whether it may use the reserve of low disks. */
@NullMarked
public final class RecordStorage {
  private RecordStorage() {}

  /**
   * Whether a power loss could keep the deletion of old data, and lose the rows that store it
   * again. The record is then synced before any owner merges it, and kept until the owners have
   * synced.
   *
   * <p>A rewrite needs that even as one slice, because repair can pass its floor on first. Any
   * command that replaces a large collection may have made the new elements from the old.
   */
  public static boolean endangersOldData(List<WorkspaceKey> keys, CommitRecord.Builder rows) {
    boolean isCleared = false;
    boolean isMoved = false;
    for (WorkspaceKey key : keys) {
      RemoteKey changed = key.changedCopy();
      if (changed != null) {
        DiskNeeds needs = changed.needs();
        if (needs.isRewritten()) {
          return true;
        }
        isCleared |= needs.isCleared();
        isMoved |= needs.isMovedHere();
      }
    }
    return (isMoved && rows.slicesWithRows() > 1)
        || (isCleared && rows.hasSlicedShare() && hasContent(keys, Content.NEW_VALUES));
  }

  /**
   * Null unless one key loses data, another one gets some, and the two are stored in separate
   * steps. What a script has done with the data is not known, so that counts as a move.
   */
  public static @Nullable DataMove findMove(List<WorkspaceKey> keys, CommitRecord.Builder rows) {
    if (rows.slicesWithRows() < 2 || keys.stream().noneMatch(RecordStorage::losesData)) {
      return null;
    }
    List<Owners> sources = new ArrayList<>();
    List<Owners> destinations = new ArrayList<>();
    int involved = 0;
    for (WorkspaceKey key : keys) {
      boolean loses = losesData(key);
      boolean gains = key.content() == Content.NEW_VALUES;
      if (loses) {
        sources.add(key.replicas().owners());
      }
      if (gains) {
        destinations.add(key.replicas().owners());
      }
      involved += loses || gains ? 1 : 0;
    }
    return destinations.isEmpty() || involved < 2 ? null : new DataMove(sources, destinations);
  }

  private static boolean losesData(WorkspaceKey key) {
    RemoteKey changed = key.changedCopy();
    return changed != null && changed.losesData();
  }

  /**
   * Whether one machine's power loss could take the record of a strict key, and leave its rows
   * elsewhere.
   */
  public static boolean changesReplicatedStrictKey(List<WorkspaceKey> keys) {
    for (WorkspaceKey key : keys) {
      if (key.isChanged()
          && key.replicas().keyspace().isStrict()
          && key.replicas().owners().copies() > 1) {
        return true;
      }
    }
    return false;
  }

  /** Whether the changes only remove, but store values that low disks are to take. */
  public static boolean isRemoval(Ring ring, List<WorkspaceKey> keys) {
    if (hasContent(keys, Content.NEW_VALUES) || !hasContent(keys, Content.REMAINDER)) {
      return false;
    }
    long extraBytes = 0;
    for (WorkspaceKey key : keys) {
      RemoteKey changed = key.changedCopy();
      extraBytes += changed == null ? 0 : changed.extraBytes();
    }
    return extraBytes <= DiskReserve.bytes(ring);
  }

  private static boolean hasContent(List<WorkspaceKey> keys, Content content) {
    for (WorkspaceKey key : keys) {
      if (key.content() == content) {
        return true;
      }
    }
    return false;
  }
}
