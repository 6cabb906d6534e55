package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.ExpiryClock;
import io.cartwheel.cluster.version.TimeSource;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Moments at which values expire, with one timer for all. On the shard's loop only. */
public final class Alarms {
  /**
   * The time of expiry is no timer's, and may jump: it is looked at this often while an alarm is
   * set.
   */
  private static final int TICK_MILLIS = 20;

  /** So many ring in a row; then the loop's other work has its turn. */
  private static final int IN_A_ROW = 512;

  public record Alarm(long atMillis, EntryId entry) {}

  private final Shard shard;
  private final Consumer<Alarm> ring;
  private final TreeSet<Alarm> alarms =
      new TreeSet<>(Comparator.comparingLong(Alarm::atMillis).thenComparing(Alarm::entry));
  private boolean ticks;

  public Alarms(Shard shard, Consumer<Alarm> ring) {
    this.shard = shard;
    this.ring = ring;
  }

  public Alarm set(long atMillis, EntryId entry) {
    Alarm alarm = new Alarm(atMillis, entry);
    alarms.add(alarm);
    tickIn(TICK_MILLIS);
    return alarm;
  }

  /** Returns false if it has rung already. */
  public boolean cancel(Alarm alarm) {
    return alarms.remove(alarm);
  }

  private void tickIn(int millis) {
    if (!ticks && !alarms.isEmpty()) {
      ticks = true;
      shard.loop().schedule(millis, this::onTick);
    }
  }

  private void onTick() {
    ExpiryClock clock = shard.hybrid().expiry();
    long nowMillis = clock.source() == TimeSource.NONE ? 0 : clock.nowMillis();
    int rung = 0;
    for (; rung < IN_A_ROW && !alarms.isEmpty() && alarms.first().atMillis <= nowMillis; rung++) {
      ring.accept(alarms.pollFirst());
    }
    ticks = false;
    tickIn(rung == IN_A_ROW ? 1 : TICK_MILLIS);
  }
}
