package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Run;
import io.cartwheel.conformance.bench.load.EtcdClient;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Clients that each send etcd one put at a time, on random keys. */
@NullMarked
record EtcdPuts(Servers etcd, Workload workload, int clients) implements Turns.Load {
  @Override
  public Run run(long millis) throws IOException {
    List<EtcdClient> connections = new ArrayList<>();
    try {
      while (connections.size() < clients) {
        connections.add(new EtcdClient(etcd.ports().getFirst()));
      }
      return put(connections, millis);
    } finally {
      for (EtcdClient connection : connections) {
        connection.close();
      }
    }
  }

  private Run put(List<EtcdClient> connections, long millis) throws IOException {
    CpuMeter cpu = new CpuMeter(etcd);
    long begunNanos = System.nanoTime();
    List<Callable<Long>> loops = new ArrayList<>();
    for (EtcdClient connection : connections) {
      loops.add(() -> {
        long puts = 0;
        do {
          connection.put(
              Workload.key(ThreadLocalRandom.current().nextInt(workload.keys())),
              workload.nextValue());
          puts++;
        } while (System.nanoTime() - begunNanos < TimeUnit.MILLISECONDS.toNanos(millis));
        return puts;
      });
    }
    long puts = Parallel.run(loops).stream().mapToLong(Long::longValue).sum();
    return new Run(
        puts * 1e9 / (System.nanoTime() - begunNanos), (double) cpu.totalMicros() / puts, puts);
  }
}
