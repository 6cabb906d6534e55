package io.cartwheel.resp.simulate;

import com.sun.management.ThreadMXBean;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.storage.StorageEngine;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;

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
    ALLOCATED
  }

  /** Of every message, so that the time with a message in flight counts the serial rounds. */
  static final long DELAY_NANOS = 1_000_000;

  private static final Set<String> ENGINE_READS = Set.of("get", "getIfWarm", "iterate");
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final double[] totals = new double[Cost.values().length];
  private long lastArrivalNanos;
  private double emptyReads;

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
                return result;
              } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
              } finally {
                leaveOutSince(before);
              }
            });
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

  private void add(Cost cost, double amount) {
    totals[cost.ordinal()] += amount;
  }
}
