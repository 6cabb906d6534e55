package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.environment.Countdown;
import io.cartwheel.cluster.message.CacheMessage.Victim;
import io.cartwheel.cluster.replica.eviction.CollectionSizes.Sample;
import io.cartwheel.cluster.replica.rows.VersionReader;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.Row;
import java.util.List;

/** An entry of a queue, and what the key's shard has found out about it. */
final class Candidate {
  /** What has become of the write that the entry stands for. */
  enum State {
    /** The key holds this write. */
    LIVE,
    /** The key holds this write, and is a collection that has expired. */
    EXPIRED,
    /** The key has been deleted, and its elements still count. */
    UNSWEPT,
    /** The key has another version, or counts nothing any more. */
    OBSOLETE
  }

  QueuedKey entry;
  State state = State.OBSOLETE;

  /** The version that the key's coordinator compares. It leaves out most writes to elements. */
  private long headVersion;

  Candidate(QueuedKey entry) {
    this.entry = entry;
  }

  /** Whether the key holds this write. */
  boolean isCurrent() {
    return state == State.LIVE || state == State.EXPIRED;
  }

  Victim asVictim() {
    return new Victim(entry.key(), headVersion);
  }

  /** Compares candidates with the rows of their shard. On that shard's loop, like the others. */
  static void check(
      EvictionPorts shard, DeletedCollections deleted, List<Candidate> all, Runnable done) {
    long nowMillis = shard.shard().hybrid().expiry().knownMillis();
    List<VersionReader.Read> reads =
        all.stream()
            .map(one ->
                new VersionReader.Read(
                    one.entry.key(),
                    stored -> {
                      one.state = one.stateIn(stored.row(), deleted, nowMillis);
                      one.headVersion = stored.row().latestTime();
                    }))
            .toList();
    // The elements of a deleted pack leave the cache's size with the commit.
    shard.reader().readAll(reads, () -> shard.rows().atBoundary(done));
  }

  private State stateIn(Row row, DeletedCollections deleted, long nowMillis) {
    if (QueuedKey.bytesOf(entry.key(), row) == 0) {
      return deleted.contains(entry.key()) ? State.UNSWEPT : State.OBSOLETE;
    }
    if (QueuedKey.versionOf(row) != entry.version()) {
      return State.OBSOLETE;
    }
    return QueuedKey.hasElements(row) && Lifetimes.lastMillis(row) <= nowMillis
        ? State.EXPIRED
        : ExpiringBytes.bucketOf(row) <= nowMillis && !QueuedKey.hasElements(row)
            ? State.OBSOLETE
            : State.LIVE;
  }

  /** Adds their elements to the sizes of the first collections, until that is enough bytes. */
  static void measure(EvictionPorts shard, List<Candidate> all, long enoughBytes, Runnable done) {
    List<Candidate> unmeasured =
        all.stream().filter(one -> one.isCurrent() && !one.entry.isMeasured()).toList();
    if (unmeasured.isEmpty()) {
      done.run();
      return;
    }
    shard
        .sizes()
        .measure(
            unmeasured.stream().map(one -> one.entry.key()).toList(),
            enoughBytes,
            QueuedKey::bytesOf,
            samples -> {
              Countdown parts = new Countdown();
              for (int i = 0; i < samples.size(); i++) {
                unmeasured.get(i).onMeasured(shard, samples.get(i), parts.add());
              }
              parts.whenEnded(done);
            });
  }

  private void onMeasured(EvictionPorts shard, Sample sample, Runnable done) {
    if (sample.isWhole()) {
      entry = entry.withElements(sample.bytes());
      done.run();
      return;
    }
    shard
        .elements()
        .countLive(
            entry.key(),
            live -> {
              long unread = Math.max(0, live - sample.elements());
              entry =
                  entry.withElements(
                      sample.bytes() + unread * (sample.bytes() / sample.elements()));
              done.run();
            });
  }
}
