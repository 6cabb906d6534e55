package io.cartwheel.resp.command.flush;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.inspect.FlushesView;
import io.cartwheel.cluster.inspect.FlushesView.Cutoff;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.resp.command.plan.WriteLedger;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The flushes that run at one node. At a site that may not write some keys, a first pass looks for
 * those, and nothing is deleted if it finds one.
 */
public final class Flushes {
  /** A flush outlives its connection, so {@code maxclients} does not limit their number. */
  static final int MAX_FLUSHES = 1_024;

  private static final Reply TOO_MANY =
      new Reply.Error("BUSY " + MAX_FLUSHES + " flushes are under way at this node");

  /**
   * One command.
   *
   * @param database its number, or {@link io.cartwheel.cluster.ring.Database#ALL}
   * @param ringPartitions how many partitions the ring has
   * @param scope the partitions to flush
   * @param readOnly the keys that this site may not write
   * @param ledger of the client's connection
   */
  public record Request(
      int database,
      int ringPartitions,
      PartitionSet scope,
      ReadOnlyKeys readOnly,
      WriteLedger ledger) {}

  /** A RING FLUSH STOP that waits for the commands up to a number. */
  private record Stop(long lastNumber, Runnable reply) {}

  private final FlushPorts ports;
  private final Consumer<Consumer<Cutoff>> cutoffs;
  private final Map<Pass, FlushGroup> groups = new LinkedHashMap<>();

  /** The databases of the commands under way, by their numbers in order of arrival. */
  private final SortedMap<Long, Integer> running = new TreeMap<>();

  /** By database, when a flush last ended that may have deleted keys. */
  private final SortedMap<Integer, Long> endedMillis = new TreeMap<>();

  private final Queue<Stop> stops = new ArrayDeque<>();
  private long admitted;

  /** RING FLUSH STOP has ended the commands up to this number, also those without a cutoff yet. */
  private long lastStopped;

  /**
   * @param keyspaces tells which keys a flush skips
   * @param cutoffs as {@link FlushesView#takeCutoff}
   */
  public Flushes(
      Coordinator coordinator,
      KeyspaceReader keyspaces,
      Consumer<Consumer<Cutoff>> cutoffs,
      EventLoop loop,
      Clock clock,
      FrontMetrics metrics) {
    this.cutoffs = cutoffs;
    this.ports = new FlushPorts(coordinator, keyspaces, loop, clock, metrics, new PageQueue());
  }

  /**
   * Starts a flush; from any thread.
   *
   * @param done gets OK, or an error that says why keys are left
   */
  public void start(Request request, Consumer<Reply> done) {
    ports.loop().execute(() -> admit(request, done));
  }

  private void admit(Request request, Consumer<Reply> done) {
    if (running.size() >= MAX_FLUSHES) {
      done.accept(TOO_MANY);
      return;
    }
    long number = ++admitted;
    running.put(number, request.database());
    ports.metrics().flushes.inc();
    Consumer<Reply> end =
        reply -> {
          running.remove(number);
          ports.metrics().flushes.dec();
          done.accept(reply);
          answerStops();
        };
    cutoffs.accept(cutoff ->
        ports
            .loop()
            .execute(() -> {
              if (number <= lastStopped) {
                end.accept(Flush.STOPPED);
              } else {
                checkAndDelete(request, cutoff, end);
              }
            }));
  }

  private void checkAndDelete(Request request, Cutoff cutoff, Consumer<Reply> end) {
    if (request.readOnly().refusalWithin(request.database(), new byte[0]) == null) {
      delete(request, cutoff, end);
      return;
    }
    run(
        request,
        cutoff,
        request.readOnly(),
        checked -> {
          if (checked instanceof Reply.Error) {
            end.accept(checked);
          } else {
            delete(request, cutoff, end);
          }
        });
  }

  private void delete(Request request, Cutoff cutoff, Consumer<Reply> done) {
    run(
        request,
        cutoff,
        ReadOnlyKeys.NONE,
        reply -> {
          endedMillis.put(request.database(), ports.coordinator().nowMillis());
          done.accept(reply);
        });
  }

  private void run(Request request, Cutoff cutoff, ReadOnlyKeys sought, Consumer<Reply> done) {
    Pass pass = new Pass(request.database(), request.ringPartitions(), sought);
    groups
        .computeIfAbsent(pass, _ -> new FlushGroup(ports, pass, () -> groups.remove(pass)))
        .add(new Flush(pass, cutoff, request.scope(), request.ledger(), done));
  }

  /** Lets all nodes list and stop these flushes. */
  public void serve(FlushesView cluster) {
    long startedNanos = ports.clock().monotonicNanos();
    cluster.serveFlushes((ends, reply) ->
        ports
            .loop()
            .execute(() -> {
              FlushesView.OfNode state = describe(startedNanos);
              if (ends) {
                stop(() -> reply.accept(state));
              } else {
                reply.accept(state);
              }
            }));
  }

  private FlushesView.OfNode describe(long startedNanos) {
    long uptimeMillis =
        TimeUnit.NANOSECONDS.toMillis(ports.clock().monotonicNanos() - startedNanos);
    SortedSet<Integer> databases = new TreeSet<>(endedMillis.keySet());
    databases.addAll(running.values());
    return new FlushesView.OfNode(
        ports.coordinator().nowMillis() - uptimeMillis,
        databases.stream().map(this::describeDatabase).toList());
  }

  private FlushesView.OfDatabase describeDatabase(int database) {
    return new FlushesView.OfDatabase(
        database,
        Collections.frequency(running.values(), database),
        endedMillis.getOrDefault(database, 0L));
  }

  /** On the loop. The reply comes once the flushes that run now have ended. */
  void stop(Runnable reply) {
    lastStopped = admitted;
    stops.add(new Stop(admitted, reply));
    List.copyOf(groups.values()).forEach(FlushGroup::stop);
    answerStops();
  }

  private void answerStops() {
    while (!stops.isEmpty()
        && (running.isEmpty() || running.firstKey() > stops.element().lastNumber)) {
      stops.remove().reply.run();
    }
  }
}
