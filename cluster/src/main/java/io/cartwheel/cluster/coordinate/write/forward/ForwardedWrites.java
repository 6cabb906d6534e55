package io.cartwheel.cluster.coordinate.write.forward;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.PeerRequester;
import io.cartwheel.cluster.coordinate.operation.RecentAttempts;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.write.PendingWrite;
import io.cartwheel.cluster.coordinate.write.execute.WritePipeline;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.ForwardMessages.Forward;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.ForwardMessages.Write;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.version.HybridClock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The writes that peers forward to this shard. Each attempt is executed once, here or at an owner
 * that comes before this node, or it is refused with a reason. It is always answered. On the
 * shard's loop only.
 */
public final class ForwardedWrites {
  private final RequestShard shard;
  private final WritePipeline pipeline;
  private final Update.Decoder decoder;
  private final RecentAttempts shortLived;

  /** Attempts that may be executed for longer: with large values, or after a long wait. */
  private final RecentAttempts longLived;

  private boolean stopped;
  private boolean isCleanupScheduled;

  public ForwardedWrites(RequestShard shard, WritePipeline pipeline, Update.Decoder decoder) {
    this.shard = shard;
    this.pipeline = pipeline;
    this.decoder = decoder;
    CoordinatorSettings settings = shard.settings();
    ByteBudget budget = settings.limits().budgets().answers();
    this.shortLived = new RecentAttempts(settings.requestTimeoutNanos(), budget);
    long longestMillis = settings.longestAttemptMillis();
    this.longLived =
        new RecentAttempts(longestMillis * CoordinatorSettings.NANOS_PER_MILLI, budget);
  }

  /**
   * Refuses all further attempts: a write that is executed here, when no other owner will hear of
   * it in time, would be a sibling of what is written elsewhere.
   */
  public void stop() {
    stopped = true;
  }

  /** A peer forwards a client's write. */
  public void onForward(NodeName from, Forward forward) {
    Write write = forward.write();
    long lifetimeMillis =
        HybridClock.millisOf(write.deadline()) - HybridClock.millisOf(write.firstSent());
    boolean isShort =
        CoordinatorSettings.transferMillis(forward.update().length) == 0
            && lifetimeMillis <= shard.settings().requestTimeoutMillis();
    RecentAttempts recent = isShort ? shortLived : longLived;
    if (recent.find(
        write.request(),
        write.deadline(),
        shard.time().nanos(),
        first -> replyAgain(from, forward, first))) {
      return;
    }
    Message.Reply stale = staleEpoch(forward);
    if (stale != null) {
      shard.replies().send(from, stale);
      return;
    }
    if (recent.isFull()) {
      shard.metrics().busy.inc();
      shard.replies().send(from, Forwarded.refusal(forward.id(), Outcome.BUSY));
      return;
    }
    // Refusals are remembered too: a duplicate must not be executed after the sender has moved on.
    Consumer<Forwarded> onReplied =
        recent.add(write.request(), write.deadline(), shard.time().nanos());
    Outcome refusal = refusal(from, forward);
    Update<?> update = refusal == null ? decodeOrNull(forward) : null;
    if (update == null) {
      Forwarded reply =
          Forwarded.refusal(forward.id(), refusal != null ? refusal : Outcome.NOT_SERVING);
      shard.replies().send(from, reply);
      onReplied.accept(reply);
    } else {
      route(forward, new PeerRequester<>(shard, update, from, forward.id(), onReplied));
    }
  }

  private Message.@Nullable Reply staleEpoch(Forward forward) {
    PartitionTable table = shard.ring().table();
    int partition = forward.partition();
    return !stopped
            && table != null
            && partition < table.partitions()
            && forward.epoch() < table.epochOf(partition)
        ? new Message.StaleEpoch(forward.id(), partition, table.entry(partition))
        : null;
  }

  private @Nullable Outcome refusal(NodeName from, Forward forward) {
    PartitionTable table = shard.ring().table();
    if (stopped || table == null || forward.partition() >= table.partitions()) {
      return Outcome.NOT_SERVING;
    }
    if (forward.epoch() > table.epochOf(forward.partition())) {
      shard.ring().ask(from, forward.partition());
      // In a moment this node knows its role. No other is to execute the write in its place.
      return Outcome.BUSY;
    }
    return KeyReplicas.areValid(shard.ring(), forward.entries(), forward.partition())
        ? null
        : Outcome.NOT_SERVING;
  }

  private @Nullable Update<?> decodeOrNull(Forward forward) {
    try {
      return decoder.decode(forward.update());
    } catch (IllegalArgumentException ofAnotherVersion) {
      return null;
    }
  }

  private void route(Forward forward, PeerRequester<?> from) {
    Owners owners = KeyReplicas.narrowest(shard.ring(), forward.entries()).owners();
    boolean isForFirst = !forward.write().retry();
    NodeName earlier =
        isForFirst && owners.ownPlace() != 0
            ? owners.reachableBefore(shard.choice().coordinators(owners))
            : null;
    PendingWrite write =
        new PendingWrite(
            forward.write(),
            forward.entries(),
            from,
            arrival(forward, isForFirst && earlier == null));
    write.setForwardedDigest(forward.digest());
    if (!owners.prefer(shard.self())) {
      write.end(AttemptResult.NOT_SERVING);
    } else if (earlier == null && shard.leavesWritesToOthers(owners)) {
      // The pipeline would refuse it too, but only after its read-check.
      write.end(AttemptResult.BUSY);
    } else if (earlier == null || forward.relayed()) {
      pipeline.submit(write);
    } else if (shard.replies().size() > 0) {
      // Its reply might find no way back, and nobody could ask for it again.
      write.end(AttemptResult.BUSY);
    } else if (write.admit(shard)) {
      new Relay(shard, pipeline, write, from).start(earlier, owners);
    }
  }

  private PendingWrite.Arrival arrival(Forward forward, boolean isFirstInReach) {
    Write write = forward.write();
    long nowMillis = shard.hybrid().nowMillis();
    long leftMillis = HybridClock.millisOf(write.deadline()) - nowMillis;
    long ageMillis = nowMillis - HybridClock.millisOf(write.firstSent());
    // A sender that was held up still waits for at least as long as the attempt lasts.
    long answerMillis =
        Math.max(
            shard.settings().requestTimeoutMillis(forward.update().length) - Math.max(0, ageMillis),
            leftMillis);
    return new PendingWrite.Arrival(
        forward.epoch(),
        isFirstInReach,
        shard.time().machineNanos() + leftMillis * CoordinatorSettings.NANOS_PER_MILLI,
        shard.time().nanos()
            + answerMillis * CoordinatorSettings.NANOS_PER_MILLI
            - shard.settings().earlyNanos());
  }

  /** Answers a duplicate if there is memory for that. If not, the first reply is on its way. */
  private void replyAgain(NodeName to, Forward duplicate, Forwarded first) {
    if (shard.replies().reserve(first.reply())) {
      shard.replies().send(to, first.to(duplicate.id()));
    }
  }

  /** Forgets attempts that nobody will ask about again. */
  public void forget() {
    shortLived.forget(shard.time().nanos());
    longLived.forget(shard.time().nanos());
    // Nobody else calls this on an idle shard, whose last answers would keep their memory.
    if (!isCleanupScheduled && shortLived.size() + longLived.size() > 0) {
      isCleanupScheduled = true;
      shard
          .loop()
          .schedule(
              shard.settings().requestTimeoutMillis(),
              () -> {
                isCleanupScheduled = false;
                forget();
              });
    }
  }
}
