package io.cartwheel.cluster.message;

import io.cartwheel.cluster.ring.Key;
import java.util.List;

/** What nodes tell each other about cache keyspaces. Their first shards send and receive it. */
public sealed interface CacheMessage extends Message {
  /**
   * A key that is to be evicted unless it has been written since.
   *
   * @param version the latest hybrid time in the key's row
   */
  record Victim(Key key, long version) {
    /** How an attempt to evict it ends. */
    public enum Fate {
      /** A write quorum has stored its deletion. */
      EVICTED,
      /** The same, but the key had expired. */
      EXPIRED,
      /** The key has another version, or belongs to no cache. */
      OBSOLETE,
      /** It cannot be evicted here and now. */
      FAILED
    }
  }

  /** Asks the coordinator of these keys to evict them; {@link CacheMessage.EvictEnded} follows. */
  record Evict(long id, List<Victim> victims) implements CacheMessage {}

  /** Clients have read the keys at these positions. There is no reply. */
  record KeysRead(List<Long> positions) implements CacheMessage {}

  /**
   * Eviction is behind at the sender, so writers should wait for a moment. There is no reply.
   *
   * @param keyspace the cache's path in the settings
   */
  record Overfull(String keyspace) implements CacheMessage {}

  /**
   * The evictions have ended. The requester learns from its own rows which have succeeded.
   *
   * @param obsolete how many victims have another version at the coordinator
   */
  record EvictEnded(long id, int obsolete) implements Reply {}
}
