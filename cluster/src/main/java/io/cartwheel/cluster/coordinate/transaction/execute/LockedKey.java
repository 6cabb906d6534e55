package io.cartwheel.cluster.coordinate.transaction.execute;

import io.cartwheel.cluster.collection.RemoteKey;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.message.TransactionMessages.Granted;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Row;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A key that an attempt has locked. A working copy is dozens of objects, so an unchanged key
 * without elements, such as an absent one, keeps only its grant between commands. For one thread at
 * a time.
 */
final class LockedKey {
  /** About what a key takes without a working copy, besides its name and head. */
  private static final int GRANT_ONLY_BYTES = 480;

  private final KeyReplicas replicas;
  private final NodeName coordinator;

  // At least one of these two is set.
  private @Nullable Granted grant;
  private @Nullable RemoteKey copy;

  private long countedBytes;

  LockedKey(KeyReplicas replicas, NodeName coordinator, Granted grant) {
    this.replicas = replicas;
    this.coordinator = coordinator;
    this.grant = grant;
    this.copy = copyOf(grant);
  }

  Key key() {
    return Key.of(replicas.entry());
  }

  /** As they were when the lock was granted. */
  KeyReplicas replicas() {
    return replicas;
  }

  NodeName coordinator() {
    return coordinator;
  }

  /** The working copy, until the next {@link #recount}. */
  RemoteKey copy() {
    if (copy == null) {
      copy = copyOf(Objects.requireNonNull(grant));
    }
    return copy;
  }

  private RemoteKey copyOf(Granted granted) {
    RemoteKey made =
        new RemoteKey(key(), granted.head(), granted.dot(), granted.spent(), granted.index());
    made.add(granted.excerpt());
    return made;
  }

  /**
   * Keeps either the grant or the copy; returns by how many bytes it has grown since the last call.
   */
  long recount() {
    long beforeBytes = countedBytes;
    if (grant != null && (copy == null || copy.isUnchangedHead())) {
      copy = null;
      countedBytes = GRANT_ONLY_BYTES + key().bytes().length + grant.head().sizeBytes();
    } else {
      countedBytes = copy().sizeBytes();
      grant = null;
    }
    return countedBytes - beforeBytes;
  }

  /** As {@link RemoteKey#hasNewValue}. */
  boolean hasNewValue() {
    return copy != null && copy.hasNewValue();
  }

  /** As {@link RemoteKey#forEachChange}. */
  void forEachChange(BiConsumer<EntryId, Row> action) {
    if (copy != null) {
      copy.forEachChange(action);
    }
  }
}
