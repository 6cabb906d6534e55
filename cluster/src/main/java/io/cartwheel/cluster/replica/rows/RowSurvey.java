package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.UnavailableException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Shows the stored rows of a shard's partitions to those who keep something in memory about them. A
 * snapshot of the partition is taken between two commits and read in the {@link Walker}'s turns;
 * later changes reach them as {@linkplain RowListener usual}. One partition is surveyed at a time,
 * and all who have asked for it by then share the reading. On the shard's loop only.
 */
public final class RowSurvey {
  /** Keeps something in memory about the rows of a shard. */
  public interface Surveyor {
    /**
     * The snapshot of a partition is being taken: what is staged from now on is not in it.
     *
     * @return takes its rows
     */
    Summary begin(int partition);
  }

  /** What somebody makes of the rows in a snapshot. */
  public interface Summary {
    /** The next row; on one I/O thread after the other, never on two at once. */
    void add(EntryId id, Row row);

    /** There are no more rows; still on the I/O thread, and again if the engine was unreachable. */
    default void afterLastRow() {}

    /**
     * On the loop after some rows, also after the last; the survey waits until {@code next} runs.
     */
    default void afterSlice(Runnable next) {
      next.run();
    }

    /** That was the last one; on the loop. */
    void complete();
  }

  // A slice ends after so many rows, bytes, or bytes of keys, which summaries may be collecting.
  private static final int SLICE_ROWS = 4_096;
  private static final int SLICE_BYTES = 8 << 20;
  private static final int SLICE_KEY_BYTES = 1 << 20;

  private static final long AGAIN_MILLIS = 200;

  /** Those who wait for one partition. */
  private record Wanted(Set<Surveyor> surveyors, List<Runnable> then) {}

  private record Read(int rows, long bytes, boolean isLast) {}

  private final Share share;
  private final int partitions;
  private final RowStore rows;
  private final Disk disk;
  private final EventLoop loop;
  private final Walker walker;
  private final Walker.Pass pass;
  private final NavigableMap<Integer, Wanted> wanted = new TreeMap<>();

  /** Partitions are taken in a circle, so that none starves. */
  private int lastPartition = -1;

  private boolean isRunning;

  public RowSurvey(
      Share share, int partitions, RowStore rows, Disk disk, EventLoop loop, Walker walker) {
    this.share = share;
    this.partitions = partitions;
    this.rows = rows;
    this.disk = disk;
    this.loop = loop;
    this.walker = walker;
    this.pass = walker.newPass();
  }

  /** Paces it, and the shard's other passes. */
  public Walker walker() {
    return walker;
  }

  /** Shows all partitions to each of these, in order. They hear of every change already. */
  public void start(List<? extends Surveyor> surveyors) {
    showFrom(0, surveyors);
  }

  private void showFrom(int place, List<? extends Surveyor> surveyors) {
    if (place < share.size(partitions)) {
      show(share.partitionAt(place), surveyors, () -> showFrom(place + 1, surveyors));
    }
  }

  /** Shows one partition, and then runs {@code then}; never if the disk breaks. */
  public void show(int partition, List<? extends Surveyor> surveyors, Runnable then) {
    Wanted waiting =
        wanted.computeIfAbsent(
            partition, any -> new Wanted(new LinkedHashSet<>(), new ArrayList<>()));
    waiting.surveyors.addAll(surveyors);
    waiting.then.add(then);
    if (!isRunning) {
      isRunning = true;
      // Not at once: the caller may be in the midst of staging a row.
      loop.execute(this::surveyNext);
    }
  }

  /** Shows a partition beside the other surveys, slowly, to those who change nothing by it. */
  public void showApart(
      int partition, List<? extends Surveyor> surveyors, Walker.Pass reader, Runnable then) {
    inTurn(
        reader,
        () -> partition,
        snapshot ->
            new Reading(snapshot, begin(partition, surveyors), reader, Walker.Pace.STEADY, then)
                .readSlice());
  }

  /** Takes a snapshot between two commits, in a reader's turn; again if the engine is away. */
  private void inTurn(Walker.Pass reader, IntSupplier partition, Consumer<StorageIterator> then) {
    Runnable take =
        () -> {
          int chosen = partition.getAsInt();
          StorageIterator snapshot;
          try {
            snapshot =
                disk.snapshot(
                    StorageKey.startOf(chosen, partitions), StorageKey.endOf(chosen, partitions));
          } catch (UnavailableException away) {
            reader.onRead(0, 0);
            loop.schedule(AGAIN_MILLIS, () -> inTurn(reader, partition, then));
            return;
          } catch (StorageException failure) {
            disk.fail(failure);
            return;
          }
          then.accept(snapshot);
        };
    reader.awaitTurn(() -> rows.atBoundary(take));
  }

  private static List<Summary> begin(int partition, Collection<? extends Surveyor> surveyors) {
    return surveyors.stream().map(surveyor -> surveyor.begin(partition)).toList();
  }

  private void surveyNext() {
    isRunning = !wanted.isEmpty();
    if (isRunning) {
      inTurn(pass, this::nextPartition, this::beginNext);
    }
  }

  private int nextPartition() {
    Integer later = wanted.higherKey(lastPartition);
    return later != null ? later : wanted.firstKey();
  }

  private void beginNext(StorageIterator snapshot) {
    lastPartition = nextPartition();
    Wanted next = Objects.requireNonNull(wanted.remove(lastPartition));
    Runnable then =
        () -> {
          next.then.forEach(Runnable::run);
          surveyNext();
        };
    new Reading(snapshot, begin(lastPartition, next.surveyors), pass, Walker.Pace.PROMPT, then)
        .readSlice();
  }

  /** One snapshot on its way to its summaries. */
  private final class Reading {
    private final List<Summary> summaries;
    private final StorageIterator snapshot;
    private final Walker.Pass reader;
    private final Walker.Pace pace;
    private final Runnable then;
    private boolean isExhausted;

    Reading(
        StorageIterator snapshot,
        List<Summary> summaries,
        Walker.Pass reader,
        Walker.Pace pace,
        Runnable then) {
      this.snapshot = snapshot;
      this.summaries = summaries;
      this.reader = reader;
      this.pace = pace;
      this.then = then;
    }

    /** In the reader's turn. */
    void readSlice() {
      disk.onIo(this::read, loop, this::onRead);
    }

    /** On an I/O thread. */
    private Read read() {
      int count = 0;
      long keyBytes = 0;
      long bytes = 0;
      while (!isExhausted
          && count < SLICE_ROWS
          && bytes < SLICE_BYTES
          && keyBytes < SLICE_KEY_BYTES) {
        isExhausted = !snapshot.next();
        if (isExhausted) {
          snapshot.close();
          break;
        }
        byte[] key = snapshot.key();
        byte[] value = snapshot.value();
        count++;
        keyBytes += key.length;
        bytes += key.length + value.length;
        EntryId id = RecordDecoder.entryAt(key);
        Row row = RecordDecoder.decode(value).row();
        for (int i = 0; i < summaries.size(); i++) {
          summaries.get(i).add(id, row);
        }
      }
      if (isExhausted) {
        summaries.forEach(Summary::afterLastRow);
      }
      return new Read(count, bytes, isExhausted);
    }

    private void onRead(Read read) {
      reader.onRead(read.rows, read.bytes);
      Runnable next = read.isLast ? this::complete : () -> reader.awaitTurn(this::readSlice);
      afterSlice(0, () -> reader.rest(pace, next));
    }

    private void afterSlice(int index, Runnable next) {
      if (index == summaries.size()) {
        next.run();
      } else {
        summaries.get(index).afterSlice(() -> afterSlice(index + 1, next));
      }
    }

    private void complete() {
      summaries.forEach(Summary::complete);
      then.run();
    }
  }
}
