package io.cartwheel.cluster.membership.stored;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Ownership;
import org.jspecify.annotations.Nullable;

/** The ring as a stopped node has last written it down. */
public record StoredRing(Ownership ownership, Keyspaces keyspaces, int members) {
  /**
   * Null if the node has never been in a ring.
   *
   * @param file the keyspaces of its configuration file
   */
  public static @Nullable StoredRing read(Memory memory, FileKeyspaces file) {
    DirectoryOwner owner = DirectoryOwner.stored(memory);
    PersistedRingState ring = RingNotes.read(memory);
    if (owner == null || ring == null) {
      return null;
    }
    return new StoredRing(
        new Ownership(owner.name(), ring.table(), ring.members()),
        ring.keyspaces() == null
            ? file.withEventualDefaults()
            : ring.keyspaces().inEffect(file.under(ring.keyspaces().defaults())),
        ring.members().size());
  }
}
