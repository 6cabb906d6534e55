package io.cartwheel.cluster.coordinate.transaction.execute.workspace;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.WakeUp;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks the owners that keep the lines of some keys when their blocked clients have taken what an
 * attempt has written. An owner that fails is not waited for. On the shard's loop, except for
 * {@link #await}.
 */
@NullMarked
final class ServedQuery implements WakeUp, Calls.Answer {
  private final RequestShard shard;
  private final RequestId attemptId;
  private final Map<Key, NodeName> lines;
  private final long untilMicros;
  private final Set<Long> calls = new LinkedHashSet<>();

  /** Several connections can share one write. */
  private final List<Runnable> tasks = new ArrayList<>(1);

  private EventLoop.@Nullable Timer timer;
  private boolean isEnded;

  ServedQuery(RequestShard shard, RequestId attemptId, Map<Key, NodeName> lines, long untilMicros) {
    this.untilMicros = untilMicros;
    this.shard = shard;
    this.attemptId = attemptId;
    this.lines = lines;
  }

  @Override
  public void await(Runnable served) {
    shard
        .loop()
        .execute(() -> {
          tasks.add(served);
          if (timer == null) {
            timer = shard.loop().schedule(MAX_WAIT_MILLIS, this::end);
            lines.forEach(this::ask);
          }
          if (isEnded || calls.isEmpty()) {
            end();
          }
        });
  }

  private void ask(Key key, NodeName owner) {
    Owners owners = shard.ring().ownersOf(key);
    long call =
        shard
            .calls()
            .ask(
                owner,
                id ->
                    new EventMessages.AwaitServed(
                        id, owners.partition(), owners.epoch(), key, attemptId, untilMicros),
                this);
    if (call != 0) {
      calls.add(call);
    }
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    onClosed(reply.id());
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    shard.calls().close(id);
    onClosed(id);
  }

  private void onClosed(long call) {
    if (calls.remove(call) && calls.isEmpty()) {
      end();
    }
  }

  private void end() {
    isEnded = true;
    Objects.requireNonNull(timer).cancel();
    calls.forEach(shard.calls()::close);
    calls.clear();
    tasks.forEach(Runnable::run);
    tasks.clear();
  }
}
