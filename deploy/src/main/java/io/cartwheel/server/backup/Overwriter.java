package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.backup.KeyPart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Writes the keys of {@code restore --overwrite}. The first part of a key deletes the target's
 * value, so nothing of a key is sent until some of it turns out not to have expired.
 */
final class Overwriter {
  private final LoadConnections connections;
  private final Keyspaces keyspaces;
  private final LongSupplier nowMillis;

  /** The siblings of the string at hand, which the last of them can hide. */
  private final List<StoredPart> siblings = new ArrayList<>();

  private boolean hasLiveSibling;

  /**
   * @param keyspaces the target's
   * @param nowMillis the target's time
   */
  Overwriter(LoadConnections connections, Keyspaces keyspaces, LongSupplier nowMillis) {
    this.connections = connections;
    this.keyspaces = keyspaces;
    this.nowMillis = nowMillis;
  }

  /** Whether it holds parts back, so that the restore cannot resume after the latest one. */
  boolean holdsParts() {
    return !siblings.isEmpty();
  }

  /**
   * @param hasBegun whether an earlier part of this key has replaced the target's value
   * @return the same for the next part
   */
  boolean write(StoredPart stored, KeyPart part, boolean hasBegun) throws IOException {
    if (part.isValue()) {
      addSibling(stored, part);
      return false;
    } else if (!hasBegun && !hasLiveElement(part)) {
      if (part.isLast()) {
        connections.countExpired();
      }
      return false;
    }
    connections.send(
        hasBegun || part.isFirst() ? stored : asFirst(stored, part), part.isLast(), "REPLACE");
    return !part.isLast();
  }

  private void addSibling(StoredPart stored, KeyPart part) throws IOException {
    boolean isLive = isLive(part.expiryMillis());
    siblings.add(stored);
    hasLiveSibling |= isLive;
    if (!part.isLast()) {
      return;
    }
    if (isLive || (hasLiveSibling && showsSiblings(stored))) {
      for (int i = 0; i < siblings.size(); i++) {
        connections.send(siblings.get(i), i == siblings.size() - 1, "REPLACE");
      }
    } else {
      connections.countExpired();
    }
    siblings.clear();
    hasLiveSibling = false;
  }

  private boolean showsSiblings(StoredPart stored) {
    return keyspaces.of(new Key(stored.database(), stored.key())).conflicts()
        == Keyspace.Conflicts.SIBLINGS;
  }

  private boolean hasLiveElement(KeyPart part) {
    return isLive(part.expiryMillis())
        && part.elements().stream().anyMatch(element -> isLive(element.expiryMillis()));
  }

  private boolean isLive(long expiryMillis) {
    return expiryMillis == Sibling.NO_EXPIRY || expiryMillis > nowMillis.getAsLong();
  }

  private static StoredPart asFirst(StoredPart stored, KeyPart part) {
    KeyPart first =
        new KeyPart(
            part.type(), true, part.isLast(), part.expiryMillis(), part.value(), part.elements());
    return new StoredPart(stored.database(), stored.key(), first.encode());
  }
}
