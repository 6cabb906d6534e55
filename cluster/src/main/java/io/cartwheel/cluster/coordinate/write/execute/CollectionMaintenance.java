package io.cartwheel.cluster.coordinate.write.execute;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.operation.Requester;
import io.cartwheel.cluster.coordinate.write.execute.MaintenanceUpdate.Scope;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.ForwardMessages.Write;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.Alarms;
import io.cartwheel.cluster.shard.LinkedSites;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.RequestId;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Makes the writes that no client asks for: it {@linkplain Draft#settle settles} collections of
 * which this node is the first owner that can be reached. A key for which there is no room here, or
 * whose write fails, is found again by the pass over all rows. On the shard's loop only.
 */
public final class CollectionMaintenance {
  private static final int MAX_BYTES = 4 << 20;

  /** What a key takes here besides its bytes. */
  private static final int OVERHEAD_BYTES = 160;

  private static final int AT_ONCE = 128;

  /** One that cannot be settled now is looked at again after so long. */
  private static final int AGAIN_MILLIS = 500;

  /** While a linked site lags, the pause grows with the lag, up to this. */
  private static final int MAX_AGAIN_MILLIS = 15_000;

  private final RequestShard shard;
  private final WritePipeline writes;
  private final Supplier<RequestId> requests;
  private final Alarms alarms;
  private final Map<EntryId, Alarms.Alarm> due = new HashMap<>();

  /** Those whose time has come; they have room of their own, which far alarms cannot take. */
  private final Set<EntryId> ready = new LinkedHashSet<>();

  private long readyBytes;
  private long dueBytes;
  private int underWay;
  private boolean isStopped;

  public CollectionMaintenance(
      Shard floor, RequestShard shard, WritePipeline writes, Supplier<RequestId> requests) {
    this.shard = shard;
    this.writes = writes;
    this.requests = requests;
    this.alarms = new Alarms(floor, this::onAlarm);
  }

  /** A key may have to be settled from this time of expiry on; 0 for now. */
  public void settleAt(EntryId key, long millis) {
    if (millis <= shard.hybrid().expiry().knownMillis()) {
      if (readyBytes < MAX_BYTES && isCoordinator(key) && ready.add(key)) {
        readyBytes += sizeOf(key);
        shard.loop().execute(this::settleNext);
      }
      return;
    }
    Alarms.Alarm earlier = due.get(key);
    if (earlier == null
        ? dueBytes > MAX_BYTES || !isCoordinator(key)
        : earlier.atMillis() <= millis) {
      return;
    }
    if (earlier == null) {
      dueBytes += sizeOf(key);
    } else {
      alarms.cancel(earlier);
    }
    due.put(key, alarms.set(millis, key));
  }

  /** Whether so many keys wait that a caller who can hold more back should do so. */
  public boolean isBusy() {
    return readyBytes > MAX_BYTES / 4;
  }

  /** It begins no more writes. */
  public void stop() {
    isStopped = true;
  }

  private void onAlarm(Alarms.Alarm alarm) {
    EntryId key = alarm.entry();
    due.remove(key);
    dueBytes -= sizeOf(key);
    settleAt(key, 0);
  }

  private static long sizeOf(EntryId key) {
    return (long) OVERHEAD_BYTES + key.key().length;
  }

  private void settleNext() {
    while (underWay < AT_ONCE && !ready.isEmpty()) {
      EntryId key = ready.iterator().next();
      ready.remove(key);
      readyBytes -= sizeOf(key);
      settle(key);
    }
  }

  private void settle(EntryId key) {
    if (isStopped || !isCoordinator(key)) {
      return;
    }
    if (!shard.hybrid().expiry().isConfirmed()) {
      settleAt(key, shard.hybrid().expiry().knownMillis() + AGAIN_MILLIS);
      return;
    }
    boolean isCurrent = shard.freshness().isCurrent(shard.ring().ownersOf(key).partition());
    LinkedSites sites = shard.ring().sites();
    Scope scope = !isCurrent ? Scope.ELEMENTS : shard.health().isWhole() ? Scope.ALL : Scope.HEAD;
    MaintenanceUpdate update =
        new MaintenanceUpdate(
            sites.settles(key) ? scope : Scope.FOREIGN_HEAD,
            HybridClock.millisOf(sites.stableTime()));
    underWay++;
    if (shard.ring().keyspaces().of(key).consistency().isTransactional()) {
      settleInTransaction(Key.of(key), update);
    } else {
      settleInPipeline(key, update);
    }
  }

  private void settleInTransaction(Key key, MaintenanceUpdate update) {
    shard
        .transactions()
        .write(
            WriteRequest.readModifyWrite(List.of(key), update, 0),
            result ->
                shard
                    .loop()
                    .execute(() ->
                        onSettled(
                            key, result.failure() == null && update.leftWork(result.value()))));
  }

  private void settleInPipeline(EntryId key, MaintenanceUpdate update) {
    Requester<byte[]> self =
        Requester.local(
            update,
            (how, unsettled) ->
                onSettled(key, how.outcome() == Outcome.LOCKED || update.leftWork(unsettled)));
    writes.submitOwn(List.of(key), Write.Kind.READ_MODIFY_WRITE, requests.get(), self);
  }

  private void onSettled(EntryId key, boolean triesAgain) {
    underWay--;
    shard.loop().execute(this::settleNext);
    if (triesAgain) {
      long nowMillis = shard.hybrid().expiry().nowMillis();
      long lagMillis = nowMillis - HybridClock.millisOf(shard.ring().sites().stableTime());
      settleAt(key, nowMillis + Math.max(AGAIN_MILLIS, Math.min(MAX_AGAIN_MILLIS, lagMillis / 2)));
    }
  }

  private boolean isCoordinator(EntryId key) {
    Ring ring = shard.ring();
    return ring.table() != null && ring.choice().maintainer(ring.ownersOf(key)).equals(ring.self());
  }
}
