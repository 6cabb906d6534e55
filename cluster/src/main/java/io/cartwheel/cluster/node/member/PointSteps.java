package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.PointMessages;
import io.cartwheel.cluster.message.PointMessages.Answer;
import io.cartwheel.cluster.message.PointMessages.Phase;
import io.cartwheel.cluster.node.admin.RecoveryPoint;
import io.cartwheel.cluster.node.admin.SnapshotAdmin.Callback;
import io.cartwheel.cluster.node.admin.SnapshotAdmin.Status;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Handlers;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.storage.Pin;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A member's part in the {@link PointRound}s of any member. It takes each step once and in order,
 * so a repeated or late message cannot renew a hold that has ended. On the first shard's loop.
 */
final class PointSteps implements Handlers.Service {
  /** After so long without a step, the leading member counts as dead. */
  static final long ABANDONED_MILLIS = 2L * PointRound.PATIENCE_MILLIS;

  private static final String TOO_LONG = "the pause has reached recovery-points.max-pause";

  /** The member around the steps. */
  interface Host {
    /** Why this member should take no part now. */
    Optional<String> obstacle();

    int maxPauseMillis();

    void onReserved();

    void onTaken(RecoveryPoint point, Pin pin);

    void onSkipped(String reason);
  }

  private static final class Attempt {
    private final NodeName leader;
    private final long point;

    /** The steps that have yet to begin. */
    private final Queue<Phase> left = new ArrayDeque<>(List.of(Phase.values()));

    private EventLoop.@Nullable Timer expiry;
    private @Nullable Pin pin;

    Attempt(NodeName leader, long point) {
      this.leader = leader;
      this.point = point;
    }

    /** Its name at {@link NodeSnapshots}. */
    String session() {
      return "point " + point;
    }
  }

  private final Shard shard;
  private final StorageEngine engine;
  private final Executor io;
  private final NodeSnapshots snapshots;
  private final Host host;
  private @Nullable Attempt current;

  PointSteps(Shard shard, StorageEngine engine, Executor io, NodeSnapshots snapshots, Host host) {
    this.shard = shard;
    this.engine = engine;
    this.io = io;
    this.snapshots = snapshots;
    this.host = host;
  }

  @Override
  public void register(Handlers handlers) {
    handlers.on(PointMessages.Question.class, this::onQuestion);
  }

  private void onQuestion(NodeName from, PointMessages.Question asked) {
    Callback<Status> done =
        Callback.of(
            status ->
                shard.send(
                    from,
                    new Answer(
                        asked.id(),
                        "",
                        status.isFilled(),
                        status.reachable(),
                        status.recoveredRecords())),
            refusal -> shard.send(from, new Answer(asked.id(), refusal, false, List.of(), 0)));
    if (current == null
        && asked instanceof PointMessages.Step step
        && step.phase() == Phase.RESERVE) {
      current = new Attempt(from, asked.point());
    }
    Attempt attempt = current;
    if (attempt == null || attempt.point != asked.point() || !attempt.leader.equals(from)) {
      done.onFailed(attempt == null ? "the point was given up" : "another point is being taken");
      return;
    }
    switch (asked) {
      case PointMessages.Step step -> {
        if (attempt.left.peek() == step.phase()) {
          begin(attempt.left.remove(), attempt, done);
        }
      }
      case PointMessages.Confirm confirm -> onConfirmed(attempt, confirm, done);
      case PointMessages.Cancel cancel -> {
        abandon();
        host.onSkipped(cancel.reason());
        done.onDone(snapshots.status());
      }
    }
  }

  private void begin(Phase phase, Attempt attempt, Callback<Status> done) {
    if (attempt.expiry != null) {
      attempt.expiry.cancel();
    }
    attempt.expiry = shard.loop().schedule(ABANDONED_MILLIS, this::abandon);
    String session = attempt.session();
    Callback<Status> whileHeld =
        Callback.of(
            done::onDone,
            reason -> done.onFailed(NodeSnapshots.meansEndOfHold(reason) ? TOO_LONG : reason));
    switch (phase) {
      case RESERVE -> {
        host.onReserved();
        unlessObstructed(done, () -> done.onDone(snapshots.status()));
      }
      case FLUSH -> io.execute(() -> flush(done));
      case PROBE -> unlessObstructed(done, () -> done.onDone(snapshots.status()));
      case HOLD ->
          unlessObstructed(done, () -> snapshots.hold(session, host.maxPauseMillis(), whileHeld));
      case SETTLE, VERIFY -> snapshots.settle(session, whileHeld);
      case PIN -> snapshots.pin(session, () -> pin(attempt), whileHeld);
      // The hold has lasted until the last pin, so it may have ended by itself since.
      case RELEASE ->
          snapshots.close(session, Callback.of(done::onDone, _ -> done.onDone(snapshots.status())));
    }
  }

  private void unlessObstructed(Callback<Status> done, Runnable step) {
    host.obstacle().or(snapshots::obstacle).ifPresentOrElse(done::onFailed, step);
  }

  /** A failure that has broken the engine is found by the next commit. */
  private void flush(Callback<Status> done) {
    try {
      engine.flush();
      shard.loop().execute(() -> done.onDone(snapshots.status()));
    } catch (StorageException e) {
      shard.loop().execute(() -> done.onFailed("the flush has failed: " + e.getMessage()));
    }
  }

  private void pin(Attempt attempt) {
    if (attempt == current) {
      attempt.pin = engine.pin();
    }
  }

  private void onConfirmed(Attempt attempt, PointMessages.Confirm confirm, Callback<Status> done) {
    Pin pin = attempt.pin;
    attempt.pin = null;
    abandon();
    if (pin == null) {
      done.onFailed("the rows were not pinned");
      return;
    }
    host.onTaken(
        new RecoveryPoint(
            confirm.point(),
            confirm.timeMillis(),
            confirm.pauseMillis(),
            confirm.participants(),
            confirm.dispensable(),
            shard.ring().keyspaces().declared()),
        pin);
    done.onDone(snapshots.status());
  }

  /** Ends the attempt under way, if any, with its hold and its pin. */
  void abandon() {
    Attempt attempt = current;
    current = null;
    if (attempt == null) {
      return;
    }
    if (attempt.expiry != null) {
      attempt.expiry.cancel();
    }
    if (attempt.pin != null) {
      attempt.pin.close();
    }
    snapshots.close(attempt.session(), Callback.of(_ -> {}, _ -> {}));
  }
}
