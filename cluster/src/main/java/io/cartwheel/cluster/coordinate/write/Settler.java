package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message.Write;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.shard.Alarms;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.VersionVector;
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
public final class Settler {
  private static final int MAX_BYTES = 4 << 20;

  /** What a key takes here besides its bytes. */
  private static final int OVERHEAD_BYTES = 160;

  private static final int AT_ONCE = 128;

  /** One that cannot be settled now is looked at again after so long. */
  private static final int AGAIN_MILLIS = 500;

  private final RequestShard shard;
  private final WriteTurns writes;
  private final Supplier<RequestId> requests;
  private final Alarms alarms;
  private final Map<EntryId, Alarms.Alarm> due = new HashMap<>();

  /** Those whose time has come; they have room of their own, which far alarms cannot take. */
  private final Set<EntryId> ready = new LinkedHashSet<>();

  private long readyBytes;
  private long dueBytes;
  private int underWay;
  private boolean isStopped;

  public Settler(Shard floor, RequestShard shard, WriteTurns writes, Supplier<RequestId> requests) {
    this.shard = shard;
    this.writes = writes;
    this.requests = requests;
    this.alarms = new Alarms(floor, this::onAlarm);
  }

  /** A key may have to be settled from this time of expiry on; 0 for now. */
  public void settleAt(EntryId key, long millis) {
    if (millis <= shard.hybrid().expiry().nowMillis()) {
      if (readyBytes < MAX_BYTES && shard.ring().heads(key) && ready.add(key)) {
        readyBytes += sizeOf(key);
        shard.loop().execute(this::settleNext);
      }
      return;
    }
    Alarms.Alarm earlier = due.get(key);
    if (earlier == null
        ? dueBytes > MAX_BYTES || !shard.ring().heads(key)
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
    if (isStopped || !shard.ring().heads(key)) {
      return;
    }
    boolean isCurrent = shard.freshness().isCurrent(shard.ring().ownersOf(key).partition());
    Settling update =
        !isCurrent ? Settling.ELEMENTS : shard.ring().isWhole() ? Settling.ALL : Settling.HEAD;
    underWay++;
    Write write =
        new Write(
            Write.Kind.READ_MODIFY_WRITE,
            VersionVector.EMPTY,
            0,
            requests.get(),
            0,
            Long.MAX_VALUE,
            false);
    writes.coordinate(
        write,
        List.of(key),
        update,
        shard.time().nanos() + shard.settings().requestTimeoutNanos(),
        false,
        ended -> {
          underWay--;
          shard.loop().execute(this::settleNext);
          if (!isCurrent && ended.reply().length > 0) {
            settleAt(key, shard.hybrid().expiry().nowMillis() + AGAIN_MILLIS);
          }
        });
  }
}
