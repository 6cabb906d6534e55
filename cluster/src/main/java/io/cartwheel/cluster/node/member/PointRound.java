package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.PointMessages;
import io.cartwheel.cluster.message.PointMessages.Answer;
import io.cartwheel.cluster.message.PointMessages.Phase;
import io.cartwheel.cluster.node.admin.RecoveryPoint;
import io.cartwheel.cluster.node.admin.SnapshotAdmin;
import io.cartwheel.cluster.node.admin.SnapshotAdmin.Callback;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.FanOut;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * One attempt at a {@link RecoveryPoint}, at the member that leads it. The steps are those of a
 * backup's snapshot, and the README of {@code server.backup} says why they suffice. Any refusal or
 * delay cancels the attempt. On the first shard's loop.
 */
final class PointRound {
  /** The timeout of the steps during which no write is held. A flush can take seconds. */
  static final int PATIENCE_MILLIS = 20_000;

  private final Shard shard;
  private final SnapshotAdmin snapshots;
  private final int maxPauseMillis;
  private final Callback<Long> done;
  private final long point;
  private final List<NodeName> participants;

  /** The participants whose rows count for the coverage. */
  private final List<NodeName> filled;

  private final List<NodeName> dispensable;
  private Map<NodeName, Answer> settled = Map.of();
  private long heldNanos;
  private long timeMillis;
  private int pauseMillis;

  /**
   * @param done told the point's ID, or why it was skipped
   */
  PointRound(Shard shard, SnapshotAdmin snapshots, int maxPauseMillis, Callback<Long> done) {
    this.shard = shard;
    this.snapshots = snapshots;
    this.maxPauseMillis = maxPauseMillis;
    this.done = done;
    this.point = shard.hybrid().tick();
    this.participants =
        Stream.concat(Stream.of(shard.self()), shard.health().reachable().stream())
            .sorted()
            .toList();
    this.filled = new ArrayList<>(participants);
    this.dispensable = new ArrayList<>(participants);
  }

  void start() {
    run(Phase.RESERVE);
  }

  private void run(Phase phase) {
    int timeoutMillis =
        switch (phase) {
          case RESERVE, FLUSH, RELEASE -> PATIENCE_MILLIS;
          // The pause takes four round trips.
          case PROBE -> Math.max(1, maxPauseMillis / 4);
          case HOLD, SETTLE, PIN, VERIFY -> maxPauseMillis;
        };
    ask(
        id -> new PointMessages.Step(id, point, phase),
        timeoutMillis,
        answers -> onDone(phase, answers));
  }

  private void onDone(Phase phase, Map<NodeName, Answer> answers) {
    filled.removeIf(member -> !Objects.requireNonNull(answers.get(member)).isFilled());
    switch (phase) {
      case RESERVE -> ifCovered(() -> run(Phase.FLUSH));
      case FLUSH -> run(Phase.PROBE);
      case PROBE -> {
        heldNanos = shard.clock().monotonicNanos();
        run(Phase.HOLD);
      }
      case HOLD -> run(Phase.SETTLE);
      case SETTLE -> {
        settled = answers;
        run(Phase.PIN);
      }
      case PIN -> {
        timeMillis = shard.hybrid().expiry().nowMillis();
        run(Phase.VERIFY);
      }
      case VERIFY -> {
        if (recoveredRecords(answers).equals(recoveredRecords(settled))) {
          run(Phase.RELEASE);
        } else {
          cancel("a transaction was recovered during the pause");
        }
      }
      case RELEASE -> {
        pauseMillis =
            (int) TimeUnit.NANOSECONDS.toMillis(shard.clock().monotonicNanos() - heldNanos) + 1;
        // The owners may have changed since the first check.
        ifCovered(this::confirm);
      }
    }
  }

  private static List<Long> recoveredRecords(Map<NodeName, Answer> answers) {
    return answers.values().stream().map(Answer::recoveredRecords).toList();
  }

  private void ifCovered(Runnable next) {
    if (!snapshots.uncovered(filled).isEmpty()) {
      cancel("too many members are down, or are still fetching their data");
      return;
    }
    dispensable.removeIf(lost ->
        !snapshots
            .uncovered(filled.stream().filter(other -> !other.equals(lost)).toList())
            .isEmpty());
    next.run();
  }

  private void confirm() {
    List<NodeName> spare = List.copyOf(dispensable);
    ask(
        id -> new PointMessages.Confirm(id, point, timeMillis, pauseMillis, participants, spare),
        PATIENCE_MILLIS,
        _ -> done.onDone(point));
  }

  private void ask(
      LongFunction<Message> question, int timeoutMillis, Consumer<Map<NodeName, Answer>> then) {
    FanOut.of(
            shard,
            Answer.class,
            result ->
                obstacleIn(result)
                    .ifPresentOrElse(this::cancel, () -> then.accept(result.answers())))
        .until(soFar -> obstacleIn(soFar).isPresent())
        .ask(participants, _ -> question, timeoutMillis);
  }

  private Optional<String> obstacleIn(FanOut.Result<Answer> result) {
    for (Map.Entry<NodeName, Answer> one : result.answers().entrySet()) {
      if (!one.getValue().refusal().isEmpty()) {
        return Optional.of("at " + one.getKey() + ", " + one.getValue().refusal());
      } else if (!participants.containsAll(one.getValue().reachable())) {
        // Its writes are not held, so it could leave half a transaction in the pins.
        return Optional.of(one.getKey() + " reaches a member that takes no part");
      }
    }
    return result.failures().keySet().stream()
        .findFirst()
        .map(member -> member + " did not answer in time");
  }

  /** A member that misses this ends its hold, and drops its pin, by its own timers. */
  private void cancel(String reason) {
    FanOut.of(shard, Answer.class, _ -> {})
        .ask(participants, _ -> id -> new PointMessages.Cancel(id, point, reason), maxPauseMillis);
    done.onFailed(reason);
  }
}
