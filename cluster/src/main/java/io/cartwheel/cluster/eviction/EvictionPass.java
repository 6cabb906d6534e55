package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.eviction.Candidate.State;
import io.cartwheel.cluster.replica.eviction.SegmentStore;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Chooses victims for a cache that is over its limit, and has them evicted.
 *
 * <p>The policy is S3-FIFO (Yang et al., "FIFO queues are all you need for cache eviction", 2023).
 * A written key waits in the probation queue. If it has not been used when it reaches the head, it
 * is evicted, so a scan passes through without touching other keys. Otherwise it moves to the main
 * queue, where each lap halves its {@link UseCounts}. The main queue gives up keys only while it
 * exceeds its share of the limit, which {@link Ghosts} adapts to the workload.
 *
 * <p>Expired collections go before all others. A victim stays in the queue of requests, and counts
 * as freed, until a pass finds it gone. So a lost request is repeated, and a replica that has
 * missed evictions does not evict newer keys instead.
 */
final class EvictionPass implements Pass {
  /** A pass that has found no new victim is followed by a pause of its own length, and this. */
  private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** While writers are delayed, one use less protects a key after so many have been spared. */
  private static final int MAX_SPARED_WHILE_OVERFULL = 16_384;

  private final Cache cache;
  private final Shard home;
  private final SegmentStore store;
  private final Victims victims;
  private final long begunNanos;

  /** Enough laps to use up all counts. Beyond them, clients read faster than the pass goes. */
  private final long maxSpared;

  /** The most that new victims may have together, unless there is only one. */
  private final long quotaBytes;

  /** The victims that it has asked for, also those of earlier passes. */
  private final KeyQueue requested;

  private long spared;
  private boolean hasEnough;

  /** Of all victims that still count toward the cache's size. */
  private long coveredBytes;

  /** Of the victims that no earlier pass has chosen. */
  private long newBytes;

  /** Of the other victims. */
  private long repeatedBytes;

  /** Of those that are obsolete at their coordinators, perhaps only since this pass began. */
  private long obsoleteBytes;

  EvictionPass(Cache cache, Shard home, SegmentStore store, Victims victims) {
    this.cache = cache;
    this.home = home;
    this.store = store;
    this.victims = victims;
    this.requested = new KeyQueue(store);
    this.begunNanos = home.nanos();
    this.maxSpared = (UseCounts.MAX_USES + 1) * Math.max(1, cache.size.keys());
    this.quotaBytes = cache.quotaBytes(home.health().reachable().size() + 1);
  }

  /** By the present size, because other replicas evict meanwhile. */
  private long uncoveredBytes() {
    return cache.size.bytes() - cache.limitBytes() - coveredBytes;
  }

  /** Once it has a victim, a pass goes on to a little below the limit. */
  private long wantedBytes() {
    long uncoveredBytes = uncoveredBytes();
    return newBytes == 0 && uncoveredBytes <= 0
        ? 0
        : Math.min(quotaBytes - newBytes, uncoveredBytes + cache.headroomBytes());
  }

  @Override
  public boolean hasMore() {
    return cache.isReady() && !hasEnough && wantedBytes() > 0 && nextQueue().size() > 0;
  }

  private KeyQueue nextQueue() {
    if (cache.requested.size() > 0) {
      return cache.requested;
    }
    if (cache.expired.size() > 0) {
      return cache.expired;
    }
    return cache.probation.size() == 0 || cache.isMainOverItsShare() ? cache.main : cache.probation;
  }

  @Override
  public void runBatch(Runnable done) {
    KeyQueue queue = nextQueue();
    // Twice as much, since some keys will be obsolete or spared; and more, the more have been.
    long keys = 2 * Math.max(0, wantedBytes()) / cache.size.meanKeyBytes() + spared / 8;
    long enoughBytes = Math.max(1, 2 * wantedBytes() + spared / 8 * cache.size.meanKeyBytes());
    queue.poll(
        queue == cache.requested ? queue.size() : keys,
        entries -> {
          List<Candidate> batch = entries.stream().map(Candidate::new).toList();
          victims.check(cache, batch, enoughBytes, () -> evict(queue, batch, done));
        });
  }

  private void evict(KeyQueue queue, List<Candidate> batch, Runnable done) {
    List<Candidate> candidates = choose(queue, batch);
    List<QueuedKey> chosen = candidates.stream().map(one -> one.entry).toList();
    long meanBytes = chosen.stream().mapToLong(QueuedKey::bytes).sum() / Math.max(1, chosen.size());
    chosen.forEach(requested::add);
    victims.evict(
        candidates.stream().map(Candidate::asVictim).toList(),
        obsolete -> {
          obsoleteBytes += obsolete * meanBytes;
          done.run();
        });
  }

  private List<Candidate> choose(KeyQueue queue, List<Candidate> batch) {
    List<Candidate> chosen = new ArrayList<>();
    KeyQueue unused = new KeyQueue(store);
    for (Candidate candidate : batch) {
      QueuedKey entry = candidate.entry;
      if (!candidate.isCurrent()) {
        coveredBytes += candidate.state == State.UNSWEPT ? entry.bytes() : 0;
      } else if (unused.size() > 0 || !entry.isMeasured() || wantedBytes() <= 0) {
        unused.add(entry);
      } else if (candidate.state == State.LIVE && isSpared(entry, queue)) {
        spare(entry, queue);
      } else if (queue == cache.requested) {
        coveredBytes += entry.bytes();
        repeatedBytes += entry.bytes();
        chosen.add(candidate);
      } else if (newBytes > 0 && newBytes + entry.bytes() > quotaBytes) {
        hasEnough = true;
        unused.add(entry);
      } else {
        coveredBytes += entry.bytes();
        newBytes += entry.bytes();
        chosen.add(candidate);
      }
    }
    queue.prepend(unused);
    return chosen;
  }

  /** The longer it has looked for victims, the more uses a key needs. So every pass ends. */
  private boolean isSpared(QueuedKey entry, KeyQueue queue) {
    long position = entry.key().position();
    long patience = cache.isOverfull ? Math.min(maxSpared, MAX_SPARED_WHILE_OVERFULL) : maxSpared;
    return cache.counts.uses(position) > spared / patience
        || (queue == cache.probation && cache.counts.isProtected(position));
  }

  /** Promotion is free, so that new keys are no weaker than those that have gone out of use. */
  private void spare(QueuedKey entry, KeyQueue queue) {
    if (queue == cache.probation) {
      cache.counts.protect(entry.key().position());
    } else {
      cache.counts.halve(entry.key().position());
    }
    cache.main.add(entry);
    spared++;
  }

  @Override
  public void end() {
    cache.requested.prepend(requested);
    cache.staleBytes = Math.min(repeatedBytes, obsoleteBytes);
    if (newBytes == 0 && cache.isOverLimit()) {
      long tookNanos = home.nanos() - begunNanos;
      cache.restsUntilNanos = home.nanos() + tookNanos + REST_NANOS;
    }
  }
}
