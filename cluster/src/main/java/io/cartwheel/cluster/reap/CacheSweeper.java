package io.cartwheel.cluster.reap;

import io.cartwheel.cluster.replica.rows.RowWalk;
import io.cartwheel.cluster.replica.rows.Saved;
import io.cartwheel.cluster.replica.rows.Walker;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes the tombstones of caches to the {@link Reaper} where the {@link Sweeper} would come too
 * late: among many durable rows. A key's first owner notes its position, and looks there when the
 * tombstone is due, and again until it is gone. So the work follows the number of evictions, not
 * the size of the store. What is not noted is left to the sweeper. On the shard's loop only.
 */
final class CacheSweeper implements Saved {
  /** For about two million positions, as many rows as the reaper keeps. */
  private static final int MAX_BYTES = 16 << 20;

  /** Positions are collected for one floor, and their tombstones wait for another. */
  private static final int FLOORS_UNTIL_DUE = 2;

  private static final int LOOKS_PER_FLOOR = 8;
  private static final long BUSY_MILLIS = 5;

  /** Positions in one partition, which are read and confirmed together. */
  private static final class Batch {
    static final int MAX_POSITIONS = 1_024;
    static final int OVERHEAD_BYTES = 128;

    final int partition;
    final long begunNanos;
    long[] positions = new long[8];
    int count;

    Batch(int partition, long begunNanos) {
      this.partition = partition;
      this.begunNanos = begunNanos;
    }

    void add(long position) {
      if (count == positions.length) {
        positions = Arrays.copyOf(positions, 2 * count);
      }
      positions[count++] = position;
    }

    long sizeBytes() {
      return count == 0 ? 0 : OVERHEAD_BYTES + (long) Long.BYTES * positions.length;
    }
  }

  private final Shard shard;
  private final DeadRows rules;
  private final RowWalk walk;
  private final Walker.Pass pass;
  private final Reaper reaper;
  private final Sweeper sweeper;
  private final long floorNanos;

  /** The oldest first. */
  private final Queue<Batch> batches = new ArrayDeque<>();

  /** The latest of them for each partition. Never iterated over. */
  private final Map<Integer, Batch> latest = new LinkedHashMap<>();

  /** The last one that was taken, until it has been read. */
  private @Nullable Batch visited;

  private long bytes;
  private boolean isRunning;

  CacheSweeper(DeadRows deadRows, ReapPorts ports, Reaper reaper, Sweeper sweeper) {
    this.shard = ports.shard();
    this.rules = deadRows.inCache();
    this.walk = ports.walk();
    this.pass = ports.walker().newPass();
    this.reaper = reaper;
    this.sweeper = sweeper;
    this.floorNanos = TimeUnit.MILLISECONDS.toNanos(deadRows.floorMillis());
  }

  void onDead(Key key) {
    if (shard.ring().table() != null) {
      Owners owners = shard.ring().ownersOf(key);
      if (owners.ownPlace() == 0) {
        note(owners.partition(), key.position(), shard.nanos());
        wake();
      }
    }
  }

  private void note(int partition, long position, long nowNanos) {
    if (bytes >= MAX_BYTES) {
      return;
    }
    Batch batch = latest.get(partition);
    if (batch == null
        || batch.count == Batch.MAX_POSITIONS
        || nowNanos - batch.begunNanos >= floorNanos) {
      batch = new Batch(partition, nowNanos);
      latest.put(partition, batch);
      batches.add(batch);
    }
    bytes -= batch.sizeBytes();
    batch.add(position);
    bytes += batch.sizeBytes();
  }

  @Override
  public void onStart() {
    wake();
  }

  private void wake() {
    if (!isRunning && !batches.isEmpty()) {
      isRunning = true;
      stepLater();
    }
  }

  private void stepLater() {
    shard.loop().schedule(Math.max(1, rules.floorMillis() / LOOKS_PER_FLOOR), this::step);
  }

  private void step() {
    visited = null;
    Batch batch = batches.peek();
    if (batch == null) {
      isRunning = false;
    } else if (shard.nanos() - batch.begunNanos < FLOORS_UNTIL_DUE * floorNanos
        || !shard.health().isWhole()) {
      stepLater();
    } else if (reaper.isBusy()) {
      shard.loop().schedule(BUSY_MILLIS, this::step);
    } else {
      batches.remove();
      latest.remove(batch.partition, batch);
      bytes -= batch.sizeBytes();
      visited = batch;
      visit(batch);
    }
  }

  private void visit(Batch batch) {
    // An earlier pass would have skipped the partition, since nothing was due yet.
    if (sweeper.hasWalkedAllSince(shard.nanos() - floorNanos)) {
      // Its passes are that short, and a walk costs less for each row than a seek.
      shard.loop().execute(this::step);
    } else {
      readFrom(
          batch.partition,
          Arrays.stream(batch.positions, 0, batch.count).sorted().distinct().toArray());
    }
  }

  private void readFrom(int partition, long[] positions) {
    pass.<RowWalk.Sought>read(
        done -> walk.seek(positions, stored -> ReapableRows.isBare(stored.row()), done),
        sought -> positions.length - sought.rest().length,
        sought -> {
          reap(partition, sought.found());
          long[] rest = sought.rest();
          pass.rest(
              Walker.Pace.HURRIED, rest.length > 0 ? () -> readFrom(partition, rest) : this::step);
        });
  }

  private void reap(int partition, List<RowWalk.Found> dead) {
    long nowMillis = shard.hybrid().expiry().nowMillis();
    Map<Integer, ReapableRows> byCopies = new TreeMap<>();
    for (RowWalk.Found found : dead) {
      Owners owners = shard.ring().ownersOf(found.id());
      if (owners.ownPlace() >= 0 && shard.ring().isCached(found.id())) {
        // A reaping can be given up at any step.
        note(partition, found.id().position(), shard.nanos());
        Row row = found.row().row();
        if (rules.of(row, nowMillis) == DeadRows.Fate.REAP) {
          byCopies
              .computeIfAbsent(owners.copies(), copies -> new ReapableRows())
              .put(found.id(), row);
        }
      }
    }
    byCopies.forEach((copies, rows) -> reaper.reap(partition, copies, rows, true));
  }

  @Override
  public String name() {
    return "cache-tombstones";
  }

  @Override
  public boolean save(int piece, ByteWriter out) {
    for (Batch batch : Stream.concat(Stream.ofNullable(visited), batches.stream()).toList()) {
      out.writeVarint(batch.partition).writeVarint(batch.count);
      Arrays.stream(batch.positions, 0, batch.count).forEach(out::writeLong);
    }
    return true;
  }

  @Override
  public void restore(int piece, ByteReader in) {
    while (in.remaining() > 0) {
      int partition = in.readVarint(Integer.MAX_VALUE);
      for (int left = in.readCount(Long.BYTES); left > 0; left--) {
        note(partition, in.readLong(), shard.clock().monotonicNanos());
      }
    }
  }
}
