package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.BackgroundThrottle;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.storage.StorageIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Shows all stored rows of a shard to those who keep something in memory about them: after a start,
 * one partition after the other. A snapshot of the partition is taken between two commits and
 * walked on an I/O thread; later changes reach them as {@linkplain RowStore.Listener usual}. On the
 * shard's loop only.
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

    /**
     * On the loop after some rows, also after the last; the survey waits until {@code next} runs.
     */
    default void afterSlice(Runnable next) {
      next.run();
    }

    /** That was the last one; on the loop. */
    void complete();
  }

  private final Share share;
  private final int partitions;
  private final RowStore rows;
  private final Disk disk;
  private final EventLoop loop;
  private final BackgroundThrottle throttle;

  public RowSurvey(
      Share share,
      int partitions,
      RowStore rows,
      Disk disk,
      EventLoop loop,
      BackgroundThrottle throttle) {
    this.share = share;
    this.partitions = partitions;
    this.rows = rows;
    this.disk = disk;
    this.loop = loop;
    this.throttle = throttle;
  }

  /**
   * Shows all partitions to each of these, with pauses while the loop is busy. They hear of every
   * change already.
   */
  public void start(List<? extends Surveyor> surveyors) {
    next(0, surveyors);
  }

  private void next(int place, List<? extends Surveyor> surveyors) {
    if (place < share.size(partitions)) {
      show(
          share.partitionAt(place),
          surveyors,
          new Pace()::afterPause,
          () -> next(place + 1, surveyors));
    }
  }

  /**
   * Shows one partition, and then runs {@code then}; never if the disk breaks. It does not pause,
   * because eviction waits for it.
   */
  public void show(int partition, List<? extends Surveyor> surveyors, Runnable then) {
    show(partition, surveyors, Runnable::run, then);
  }

  private void show(
      int partition,
      List<? extends Surveyor> surveyors,
      Consumer<Runnable> afterPause,
      Runnable then) {
    rows.atBoundary(
        () -> {
          List<Summary> summaries = new ArrayList<>(surveyors.size());
          surveyors.forEach(surveyor -> summaries.add(surveyor.begin(partition)));
          StorageIterator snapshot =
              disk.snapshot(
                  StorageKey.startOf(partition, partitions),
                  StorageKey.endOf(partition, partitions));
          disk.walkAll(
              snapshot,
              (id, row) -> summaries.forEach(summary -> summary.add(id, row)),
              loop,
              next -> afterSlice(summaries, () -> afterPause.accept(next)),
              () -> {
                summaries.forEach(Summary::complete);
                then.run();
              });
        });
  }

  /** The pauses between the slices of one walk. */
  private final class Pace {
    private long sliceBegunNanos = disk.nanos();

    void afterPause(Runnable next) {
      long millis = throttle.pauseMillisAfter(disk.nanos() - sliceBegunNanos);
      if (millis == 0) {
        resume(next);
      } else {
        loop.schedule(millis, () -> resume(next));
      }
    }

    private void resume(Runnable next) {
      sliceBegunNanos = disk.nanos();
      next.run();
    }
  }

  private static void afterSlice(List<Summary> summaries, Runnable next) {
    if (summaries.isEmpty()) {
      next.run();
    } else {
      summaries.get(0).afterSlice(() -> afterSlice(summaries.subList(1, summaries.size()), next));
    }
  }
}
