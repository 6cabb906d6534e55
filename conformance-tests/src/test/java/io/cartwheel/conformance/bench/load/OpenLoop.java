package io.cartwheel.conformance.bench.load;

import io.cartwheel.conformance.bench.load.OpenConnection.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * Sends commands at a fixed rate, however long their replies take, as many independent users do.
 * The latency of a command counts from the moment at which it was due. So a server that stops for a
 * second is charged with everything that would have come in that second. A closed loop would send
 * nothing meanwhile, and see one slow reply on each connection; that flaw is known as coordinated
 * omission.
 *
 * <p>What a lost connection leaves without a reply is sent once more, to another server, and its
 * latency keeps counting. One thread sends, another receives: some 0.1 ms of every latency are
 * their own.
 */
public final class OpenLoop {
  private static final long DRAIN_SECONDS = 30;
  private static final int POLL_MILLIS = 100;
  private static final int READ_BYTES = 256 * 1024;

  /** Chooses the server of each command. */
  public interface Route {
    /**
     * @param number of the command, from 0
     * @param key the number of its key
     * @return an index into the ports
     */
    int server(long number, int key);
  }

  /**
   * How much is sent.
   *
   * @param perSecond commands of all connections together
   * @param millis for how long
   */
  public record Rate(long perSecond, long millis) {
    long commands() {
      return perSecond * millis / 1_000;
    }

    /** When a command is due, since the start. */
    long dueNanos(long number) {
      return number * TimeUnit.SECONDS.toNanos(1) / perSecond;
    }
  }

  /**
   * What happens to the servers meanwhile, on a thread of its own: commands go on being sent.
   *
   * @param atMillis since the start
   */
  public record Event(long atMillis, Runnable action) {
    public static final Event NONE = new Event(Long.MAX_VALUE, () -> {});
  }

  /**
   * What came of it.
   *
   * @param errors how often each text came
   * @param lateMicros by how much each command was sent after it was due, for which no server can
   *     be blamed
   */
  public record Result(Latencies latencies, Map<String, Long> errors, Histogram lateMicros) {}

  private final Workload workload;
  private final Rate rate;
  private final Latencies latencies = new Latencies();
  private final Map<String, Long> errors = new TreeMap<>();
  private final Histogram lateMicros = new Histogram(3);
  private final AtomicLong unanswered = new AtomicLong();

  /** By server: those that begin there. */
  private final List<List<OpenConnection>> connections = new ArrayList<>();

  private long begunNanos;
  private boolean endsWithEvent;
  private long seed = 1;

  private OpenLoop(Workload workload, Rate rate) {
    this.workload = workload;
    this.rate = rate;
  }

  /** Commands go to this many servers by turns. */
  public static Route toAny(int servers) {
    return (number, key) -> (int) (number % servers);
  }

  /**
   * Reads and writes random keys, about as many of each, and waits for the last replies.
   *
   * @param ports of 127.0.0.1
   * @throws IOException where no server takes connections any more
   */
  public static Result run(
      List<Integer> ports, Workload workload, Rate rate, Route route, Event event)
      throws IOException {
    return new OpenLoop(workload, rate).connectAndRun(ports, route, event);
  }

  /** As {@link #run}, but only until the action has ended; the rate's duration is a limit. */
  public static Result during(List<Integer> ports, Workload workload, Rate rate, Runnable action)
      throws IOException {
    OpenLoop loop = new OpenLoop(workload, rate);
    loop.endsWithEvent = true;
    // Several runs on one cluster must not read the keys that the previous one has cached.
    loop.seed = System.nanoTime();
    return loop.connectAndRun(ports, toAny(ports.size()), new Event(0, action));
  }

  private Result connectAndRun(List<Integer> ports, Route route, Event event) throws IOException {
    try (Selector selector = Selector.open()) {
      connect(ports, selector);
      run(selector, route, event);
    } finally {
      for (List<OpenConnection> ofServer : connections) {
        for (OpenConnection connection : ofServer) {
          connection.close();
        }
      }
    }
    return new Result(latencies, errors, lateMicros);
  }

  private void connect(List<Integer> ports, Selector selector) throws IOException {
    for (int server = 0; server < ports.size(); server++) {
      List<OpenConnection> ofServer = new ArrayList<>();
      connections.add(ofServer);
      for (int i = 0; i < Math.max(1, Capacity.CONNECTIONS / ports.size()); i++) {
        ofServer.add(new OpenConnection(ports, server, selector, workload, this::onReply));
      }
    }
  }

  private void run(Selector selector, Route route, Event event) throws IOException {
    begunNanos = System.nanoTime();
    FutureTask<Void> sending = new FutureTask<>(() -> send(route, event), null);
    Thread sender = new Thread(sending, "open loop");
    sender.setDaemon(true);
    sender.start();
    try {
      receive(selector, sending);
      sending.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      sending.cancel(true);
    }
  }

  private void send(Route route, Event event) {
    SplittableRandom random = new SplittableRandom(seed);
    long eventNanos = TimeUnit.MILLISECONDS.toNanos(event.atMillis);
    CompletableFuture<Void> happened = null;
    for (long number = 0; number < rate.commands() && awaitDue(number); number++) {
      long dueNanos = rate.dueNanos(number);
      lateMicros.recordValue((System.nanoTime() - begunNanos - dueNanos) / 1_000);
      if (happened == null && dueNanos >= eventNanos) {
        happened = CompletableFuture.runAsync(event.action);
      } else if (endsWithEvent && happened != null && happened.isDone()) {
        break;
      }
      int key = random.nextInt(workload.keys());
      List<OpenConnection> ofServer = connections.get(route.server(number, key));
      unanswered.incrementAndGet();
      ofServer
          .get(random.nextInt(ofServer.size()))
          .send(new Operation(dueNanos, key, random.nextBoolean()));
    }
    if (happened != null) {
      happened.join();
    }
  }

  /** Returns false where this thread is to end. */
  private boolean awaitDue(long number) {
    long dueNanos = begunNanos + rate.dueNanos(number);
    boolean goesOn = !Thread.currentThread().isInterrupted();
    while (goesOn && dueNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(dueNanos - System.nanoTime());
      goesOn = !Thread.currentThread().isInterrupted();
    }
    return goesOn;
  }

  private void receive(Selector selector, FutureTask<Void> sending) throws IOException {
    ByteBuffer input = ByteBuffer.allocateDirect(READ_BYTES);
    long lastNanos = System.nanoTime();
    while (!sending.isDone() || unanswered.get() > 0) {
      if (selector.select(POLL_MILLIS) > 0 || !sending.isDone()) {
        lastNanos = System.nanoTime();
      } else if (System.nanoTime() - lastNanos > TimeUnit.SECONDS.toNanos(DRAIN_SECONDS)) {
        errors.merge("no reply within " + DRAIN_SECONDS + " s", unanswered.get(), Long::sum);
        return;
      }
      for (SelectionKey key : selector.selectedKeys()) {
        ((OpenConnection) key.attachment()).receive(input);
      }
      selector.selectedKeys().clear();
    }
  }

  private void onReply(Operation operation, String error) {
    long micros = (System.nanoTime() - begunNanos - operation.dueNanos()) / 1_000;
    latencies.record(
        TimeUnit.NANOSECONDS.toMillis(operation.dueNanos()), operation.isRead(), micros);
    unanswered.decrementAndGet();
    if (error != null) {
      errors.merge(error, 1L, Long::sum);
    }
  }
}
