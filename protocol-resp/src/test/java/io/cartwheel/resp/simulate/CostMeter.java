package io.cartwheel.resp.simulate;

import com.sun.management.ThreadMXBean;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Counts the work of all nodes of a simulation together. Heartbeats and gossip are left out. */
@SuppressWarnings("EnumOrdinal") // A map of boxed totals would count its own allocations.
final class CostMeter {
  /** The columns of the table of budgets. */
  enum Cost {
    MESSAGES,
    BATCHES,
    BYTES,
    ROUNDS,
    READS,
    /** Counted by the row stores, and added by {@link CostBudgetTest}. */
    STAGED,
    ALLOCATED
  }

  /** The entries that the engines have returned and been given, and their bytes. */
  record DiskWork(long rowsRead, long bytesRead, long rowsStored, long bytesStored) {
    static final DiskWork NONE = new DiskWork(0, 0, 0, 0);
  }

  /** Of every message, so that the time with a message in flight counts the serial rounds. */
  static final long DELAY_NANOS = 1_000_000;

  private static final Set<String> ENGINE_READS = Set.of("get", "getIfWarm", "iterate");
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final double[] totals = new double[Cost.values().length];
  private long lastArrivalNanos;
  private double emptyReads;
  private DiskWork diskWork = DiskWork.NONE;

  void onSent(Message message, int bytes, long nowNanos) {
    if (message instanceof Control) {
      return;
    }
    add(Cost.MESSAGES, message instanceof Message.Batch batch ? batch.messages().size() : 1);
    add(Cost.BATCHES, 1);
    add(Cost.BYTES, bytes);
    long arrivalNanos = nowNanos + DELAY_NANOS;
    add(Cost.ROUNDS, (arrivalNanos - Math.max(nowNanos, lastArrivalNanos)) / (2.0 * DELAY_NANOS));
    lastArrivalNanos = arrivalNanos;
  }

  /** Counts an engine's reads. What it allocates is left out, because engines differ in that. */
  StorageEngine metered(StorageEngine engine) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              boolean isRead = ENGINE_READS.contains(method.getName());
              add(Cost.READS, isRead ? 1 : 0);
              long before = allocated();
              try {
                Object result = method.invoke(engine, arguments);
                emptyReads += isRead && result == null ? 1 : 0;
                return countEntries(arguments, result);
              } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
              } finally {
                leaveOutSince(before);
              }
            });
  }

  /** Adds a call of an engine to the {@link #diskWork}, and returns its result. */
  private @Nullable Object countEntries(Object @Nullable [] arguments, @Nullable Object result) {
    if (result instanceof StorageIterator entries) {
      return new MeteredIterator(entries);
    } else if (result instanceof byte[] value) {
      add(new DiskWork(1, value.length, 0, 0));
    } else if (arguments != null && arguments[0] instanceof WriteBatch batch) {
      add(new DiskWork(0, 0, batch.size(), batch.end()));
    }
    return result;
  }

  private final class MeteredIterator implements StorageIterator {
    private final StorageIterator entries;

    MeteredIterator(StorageIterator entries) {
      this.entries = entries;
    }

    @Override
    public boolean next() {
      boolean isFound = entries.next();
      long before = allocated();
      if (isFound) {
        add(new DiskWork(1, entries.value().length, 0, 0));
      }
      leaveOutSince(before);
      return isFound;
    }

    @Override
    public boolean trySeek(byte[] target) {
      return entries.trySeek(target);
    }

    @Override
    public byte[] key() {
      return entries.key();
    }

    @Override
    public byte[] value() {
      return entries.value();
    }

    @Override
    public void close() {
      entries.close();
    }
  }

  /** The bytes that the calling thread has allocated so far. */
  static long allocated() {
    return THREADS.getCurrentThreadAllocatedBytes();
  }

  /** What this thread has allocated since that reading was the test's own work. */
  void leaveOutSince(long allocated) {
    add(Cost.ALLOCATED, (double) (allocated - allocated()));
  }

  /** Runs the nodes' work, on the simulation's thread or on that of a script. */
  void count(Runnable work) {
    long before = allocated();
    try {
      work.run();
    } finally {
      add(Cost.ALLOCATED, (double) (allocated() - before));
    }
  }

  /** What it costs the nodes to serve a load. */
  Map<Cost, Double> measure(Runnable load) {
    Arrays.fill(totals, 0);
    emptyReads = 0;
    diskWork = DiskWork.NONE;
    count(load);
    Map<Cost, Double> costs = new EnumMap<>(Cost.class);
    for (Cost cost : Cost.values()) {
      costs.put(cost, totals[cost.ordinal()]);
    }
    return costs;
  }

  /** How many reads of the last measurement found no row. */
  double emptyReads() {
    return emptyReads;
  }

  /** Since the start of the last measurement. */
  DiskWork diskWork() {
    return diskWork;
  }

  private void add(DiskWork more) {
    diskWork =
        new DiskWork(
            diskWork.rowsRead + more.rowsRead,
            diskWork.bytesRead + more.bytesRead,
            diskWork.rowsStored + more.rowsStored,
            diskWork.bytesStored + more.bytesStored);
  }

  private void add(Cost cost, double amount) {
    totals[cost.ordinal()] += amount;
  }
}
