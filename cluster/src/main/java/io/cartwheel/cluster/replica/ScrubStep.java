package io.cartwheel.cluster.replica;

import com.codahale.metrics.Counter;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.replica.rows.Summarizer;
import io.cartwheel.cluster.replica.rows.Walker;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One step of the {@link Scrub}: a partition, or the tables that are not divided into partitions.
 * It has the engine verify its files, reads all entries, and compares a partition's summaries with
 * its rows. Damage that the engine finds breaks the {@link Disk}, as in any read. On the loop of
 * one shard.
 */
final class ScrubStep {
  private static final int SLICE_ENTRIES = 4_096;
  private static final int SLICE_BYTES = 8 << 20;

  private static final Logger log = LoggerFactory.getLogger(ScrubStep.class);

  /** Null bounds are open. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Range(Table table, byte @Nullable [] from, byte @Nullable [] to) {}

  private record Read(int entries, long bytes, @Nullable Range rest) {}

  private final ShardSummaries shard;
  private final StorageEngine engine;
  private final Disk disk;
  private final Walker.Pass pass;

  /** What is left to do before the rows are compared, each a slice on an I/O thread. */
  private final Queue<Disk.DiskWork<Read>> slices = new ArrayDeque<>();

  ScrubStep(ShardSummaries shard, StorageEngine engine, Disk disk, Counter rowsRead) {
    this.shard = shard;
    this.engine = engine;
    this.disk = disk;
    this.pass = shard.survey.walker().newPass(rowsRead);
  }

  /**
   * @param done told how many summaries were wrong; they have been rebuilt by then
   */
  void readPartition(int partition, int partitions, IntConsumer done) {
    byte[] from = StorageKey.startOf(partition, partitions).bytes();
    byte[] to = StorageKey.endOf(partition, partitions).bytes();
    Range pages = new Range(NodeStore.PAGES, from, to);
    slices.add(() -> read(pages));
    verify(List.of(new Range(NodeStore.ROWS, from, to), pages), () -> compare(partition, done));
  }

  void readOtherTables(Runnable done) {
    List<Range> ranges = new ArrayList<>();
    for (Table table : NodeStore.TABLES) {
      boolean isDivided = table.equals(NodeStore.ROWS) || table.equals(NodeStore.PAGES);
      Range range = new Range(table, isDivided ? StorageKey.END.bytes() : null, null);
      ranges.add(range);
      slices.add(() -> read(range));
    }
    verify(ranges, done);
  }

  private void verify(List<Range> ranges, Runnable then) {
    disk.onIo(
        () ->
            ranges.stream()
                .flatMap(range -> engine.fileChecks(range.table, range.from, range.to).stream())
                .toList(),
        shard.loop(),
        checks -> {
          checks.forEach(check -> slices.add(() -> run(check)));
          next(then);
        });
  }

  private static Read run(Runnable fileCheck) {
    fileCheck.run();
    return new Read(0, 0, null);
  }

  private void next(Runnable then) {
    Disk.DiskWork<Read> slice = slices.poll();
    if (slice == null) {
      then.run();
    } else {
      pass.awaitTurn(() -> disk.onIo(slice, shard.loop(), read -> onRead(read, then)));
    }
  }

  private void onRead(Read read, Runnable then) {
    pass.onRead(read.entries, read.bytes);
    Range rest = read.rest;
    if (rest != null) {
      slices.add(() -> read(rest));
    }
    pass.rest(Walker.Pace.STEADY, () -> next(then));
  }

  private Read read(Range range) {
    int entries = 0;
    long bytes = 0;
    try (StorageIterator stored = engine.scan(range.table, range.from, range.to)) {
      while (stored.next()) {
        if (entries == SLICE_ENTRIES || bytes >= SLICE_BYTES) {
          return new Read(entries, bytes, new Range(range.table, stored.key(), range.to));
        }
        entries++;
        bytes += stored.value().length;
      }
    }
    return new Read(entries, bytes, null);
  }

  private void compare(int partition, IntConsumer done) {
    List<Summarizer> wrong = new ArrayList<>();
    List<RowSurvey.Surveyor> comparers =
        shard.summarizers.stream()
            .<RowSurvey.Surveyor>map(one -> any -> comparison(one, partition, wrong))
            .toList();
    shard.survey.showApart(partition, comparers, pass, () -> rebuild(partition, wrong, done));
  }

  private static RowSurvey.Summary comparison(
      Summarizer summarizer, int partition, List<Summarizer> wrong) {
    Summarizer.Check check = summarizer.knows(partition) ? summarizer.check(partition) : null;
    return new RowSurvey.Summary() {
      @Override
      public void add(EntryId id, Row row) {
        if (check != null) {
          check.add(id, row);
        }
      }

      @Override
      public void complete() {
        if (check != null && !check.agrees()) {
          wrong.add(summarizer);
        }
      }
    };
  }

  private void rebuild(int partition, List<Summarizer> wrong, IntConsumer done) {
    if (wrong.isEmpty()) {
      done.accept(0);
      return;
    }
    log.error(
        "the scrub finds that the rows of partition {} do not match their summaries ({}), and"
            + " rebuilds these; check this machine's disk and memory",
        partition,
        String.join(", ", wrong.stream().map(Summarizer::name).toList()));
    shard.survey.show(partition, wrong, () -> done.accept(wrong.size()));
  }
}
