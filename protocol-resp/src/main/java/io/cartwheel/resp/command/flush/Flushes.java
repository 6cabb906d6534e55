package io.cartwheel.resp.command.flush;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.resp.command.plan.WriteLedger;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.protocol.Reply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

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

  private final FlushPorts ports;
  private final Map<Pass, FlushGroup> groups = new LinkedHashMap<>();
  private int count;

  /**
   * @param keyspaces those in effect, which say what keys a flush skips
   */
  public Flushes(
      Coordinator coordinator,
      Supplier<Keyspaces> keyspaces,
      EventLoop loop,
      Clock clock,
      FrontMetrics metrics) {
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
    if (count >= MAX_FLUSHES) {
      done.accept(TOO_MANY);
      return;
    }
    count++;
    ports.metrics().flushes.inc();
    Consumer<Reply> end =
        reply -> {
          count--;
          ports.metrics().flushes.dec();
          done.accept(reply);
        };
    if (request.readOnly().refusalWithin(request.database(), new byte[0]) == null) {
      run(request, ReadOnlyKeys.NONE, end);
      return;
    }
    run(
        request,
        request.readOnly(),
        checked -> {
          if (checked instanceof Reply.Error) {
            end.accept(checked);
          } else {
            run(request, ReadOnlyKeys.NONE, end);
          }
        });
  }

  private void run(Request request, ReadOnlyKeys sought, Consumer<Reply> done) {
    Pass pass = new Pass(request.database(), request.ringPartitions(), sought);
    groups
        .computeIfAbsent(pass, unused -> new FlushGroup(ports, pass, () -> groups.remove(pass)))
        .add(new Flush(pass, request.scope(), request.ledger(), done));
  }
}
