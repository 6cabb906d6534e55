package io.cartwheel.conformance.consistency;

import io.cartwheel.cluster.kit.LeaseHistory;
import io.cartwheel.cluster.kit.LeaseHistory.Kind;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients at each node that contend for a short lock, and renew and read a long lease. They wait
 * out a pause of their node, because the replies after it are the interesting ones.
 */
final class LeaseClients {
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(80);

  private record Lease(String key, String ttlMillis, LeaseHistory history) {
    Lease(String key, int ttlMillis) {
      this(key, Integer.toString(ttlMillis), new LeaseHistory(ttlMillis, /* skewMillis= */ 0));
    }
  }

  private final Lease lock;
  private final Lease leader;
  private final AtomicLong holders = new AtomicLong();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> clients = new ArrayList<>();

  LeaseClients(String prefix) {
    this.lock = new Lease(prefix + ":lock", 200);
    this.leader = new Lease(prefix + ":leader", 2_000);
  }

  void startAt(TestNode node) {
    clients.add(threads.submit(() -> work(node, lock, List.of(Kind.GRANT))));
    clients.add(
        threads.submit(
            () -> work(node, leader, List.of(Kind.GRANT, Kind.READ, Kind.RENEWAL, Kind.READ))));
  }

  void stop() {
    threads.shutdown();
  }

  /** After {@link #stop}. */
  List<String> violations() throws ExecutionException, InterruptedException {
    for (Future<?> client : clients) {
      client.get();
    }
    List<String> found = new ArrayList<>();
    for (Lease lease : List.of(lock, leader)) {
      System.out.println(lease.key + ": " + lease.history.grants().size() + " grants");
      if (lease.history.grants().isEmpty()) {
        found.add(lease.key + " was never granted");
      }
      lease.history.violations().stream().limit(1).forEach(one -> found.add(lease.key + " " + one));
    }
    return found;
  }

  private void work(TestNode node, Lease lease, List<Kind> kinds) {
    while (!threads.isShutdown()) {
      try (RawClient connection = node.connect(TIMEOUT_MILLIS)) {
        for (int step = 0; !threads.isShutdown(); step++) {
          perform(connection, lease, kinds.get(step % kinds.size()));
          LockSupport.parkNanos(REST_NANOS);
        }
      } catch (IOException nodeIsDown) {
        LockSupport.parkNanos(REST_NANOS);
      }
    }
  }

  private void perform(RawClient connection, Lease lease, Kind kind) throws IOException {
    String name = "holder" + holders.incrementAndGet();
    long beganNanos = System.nanoTime();
    String reply =
        switch (kind) {
          case GRANT -> connection.call("SET", lease.key, name, "NX", "PX", lease.ttlMillis);
          case RENEWAL -> connection.call("GETEX", lease.key, "PX", lease.ttlMillis);
          case READ -> connection.call("GET", lease.key);
        };
    if (reply.startsWith(kind == Kind.GRANT ? "+OK" : "$")) {
      String holder = kind == Kind.GRANT ? name : RawClient.text(reply);
      lease.history.add(new LeaseHistory.Event(kind, holder, beganNanos, System.nanoTime()));
    }
  }
}
