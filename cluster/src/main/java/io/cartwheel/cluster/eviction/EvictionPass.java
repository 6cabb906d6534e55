package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.eviction.Victims.Candidate;
import io.cartwheel.cluster.message.CacheMessage.Victim;
import io.cartwheel.cluster.replica.eviction.SegmentStore;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One pass from the head of a cache's queue, in batches: the second-chance algorithm, also known as
 * CLOCK. It drops obsolete entries, moves keys that were read to the tail, and evicts the others
 * until they cover the excess. Below the limit a pass only drops obsolete entries. On the home
 * shard's loop only.
 *
 * <p>A victim keeps its place at the head, and counts as freed, until a pass finds it gone. So a
 * lost request is repeated, and a replica that has missed evictions does not evict newer keys
 * instead.
 */
final class EvictionPass {
  /** A pass that has found no new victim is followed by a pause of its own length, and this. */
  private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  final Cache cache;
  private final Shard home;
  private final Victims victims;
  private final boolean isEvicting;
  private final long begunNanos;

  /** The entries that return to the head. */
  private final KeyQueue kept;

  /** Of one lap. Beyond it, clients read all keys faster than the pass clears their bits. */
  private long entriesLeft;

  private long coveredBytes;

  /** Of the victims that an earlier pass has chosen too. */
  private long repeatedBytes;

  /** Of those that are obsolete at their coordinators, perhaps only since this pass began. */
  private long obsoleteBytes;

  private boolean hasNewVictims;

  EvictionPass(Cache cache, Shard home, SegmentStore store, Victims victims) {
    this.cache = cache;
    this.home = home;
    this.victims = victims;
    this.kept = new KeyQueue(store);
    this.isEvicting = cache.isOverLimit();
    this.entriesLeft = cache.queue.size();
    this.begunNanos = home.nanos();
  }

  /** By the present size, because other replicas evict the same keys meanwhile. */
  private long uncoveredBytes() {
    return cache.excessBytes() - coveredBytes;
  }

  boolean hasMore() {
    return cache.isReady()
        && cache.queue.size() > 0
        && (isEvicting ? uncoveredBytes() > 0 : entriesLeft > 0 && !cache.isOverLimit());
  }

  void runBatch(Runnable done) {
    // Twice as much, since some keys will be obsolete or spared.
    cache.queue.poll(
        isEvicting ? 2 * uncoveredBytes() : Long.MAX_VALUE,
        entries -> {
          List<Candidate> batch = entries.stream().map(Candidate::new).toList();
          victims.check(batch, isEvicting, () -> evict(batch, done));
        });
  }

  private void evict(List<Candidate> batch, Runnable done) {
    long coveredBefore = coveredBytes;
    List<Victim> chosen = choose(batch);
    long meanBytes = (coveredBytes - coveredBefore) / Math.max(1, chosen.size());
    victims.evict(
        chosen,
        obsolete -> {
          obsoleteBytes += obsolete * meanBytes;
          done.run();
        });
  }

  private List<Victim> choose(List<Candidate> batch) {
    List<Victim> chosen = new ArrayList<>();
    long excessBytes = isEvicting ? cache.excessBytes() : 0;
    long meanElementBytes = cache.size.meanElementBytes();
    for (Candidate candidate : batch) {
      QueuedKey entry = candidate.entry;
      long elementBytes = candidate.elements * meanElementBytes;
      entriesLeft--;
      if (!candidate.isCurrent) {
        if (elementBytes > 0) {
          coveredBytes += elementBytes;
          kept.add(entry);
        }
      } else if (coveredBytes >= excessBytes) {
        kept.add(entry);
      } else if (entriesLeft >= 0 && cache.references.isSet(entry.key().position())) {
        cache.references.clear(entry.key().position());
        cache.queue.add(entry.requested(false));
      } else {
        coveredBytes += entry.bytes() + elementBytes;
        repeatedBytes += entry.isRequested() ? entry.bytes() + elementBytes : 0;
        hasNewVictims |= !entry.isRequested();
        kept.add(entry.requested(true));
        chosen.add(new Victim(entry.key(), entry.version()));
      }
    }
    return chosen;
  }

  void end() {
    cache.queue.prepend(kept);
    cache.staleBytes = Math.min(repeatedBytes, obsoleteBytes);
    if (cache.isRetired()) {
      cache.queue.clear();
    } else if (isEvicting && !hasNewVictims) {
      long tookNanos = home.nanos() - begunNanos;
      cache.restsUntilNanos = home.nanos() + tookNanos + REST_NANOS;
    }
  }
}
