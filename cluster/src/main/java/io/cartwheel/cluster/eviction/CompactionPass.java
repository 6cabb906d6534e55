package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.replica.eviction.SegmentStore;
import java.util.List;

/**
 * Drops the obsolete entries of a queue, and keeps the order of the others. It gives way once the
 * cache is over its limit, since eviction drops obsolete entries too.
 */
final class CompactionPass implements Pass {
  private final Cache cache;
  private final KeyQueue queue;
  private final Victims victims;
  private final KeyQueue kept;
  private long entriesLeft;

  CompactionPass(Cache cache, KeyQueue queue, SegmentStore store, Victims victims) {
    this.cache = cache;
    this.queue = queue;
    this.victims = victims;
    this.kept = new KeyQueue(store);
    this.entriesLeft = queue.size();
  }

  @Override
  public void runBatch(Runnable done) {
    queue.poll(
        entriesLeft,
        entries -> {
          entriesLeft -= entries.size();
          List<Candidate> batch = entries.stream().map(Candidate::new).toList();
          victims.check(
              cache,
              batch,
              0,
              () -> {
                batch.stream().filter(Candidate::isCurrent).forEach(one -> kept.add(one.entry));
                done.run();
              });
        });
  }

  @Override
  public boolean hasMore() {
    return cache.isReady() && entriesLeft > 0 && !cache.isOverLimit();
  }

  @Override
  public void end() {
    queue.prepend(kept);
  }
}
