package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Fanout;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.transaction.BatchBuilder;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.flow.SessionScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The oldest commands of a connection, run as one atomic step or transaction because they would
 * otherwise wait for each other. Redis too may run consecutive commands of a connection without a
 * gap, so no client can tell the difference.
 *
 * <p>A batch is only an attempt. It may commit just its first commands, or none, and gives the
 * others back to the {@link CommandOrder}. On the connection's loop.
 */
final class ConnectionBatch {
  private final RunningCalls running;
  private final Runnable onEnded;
  private final SessionScheduler scheduler;
  private final List<BatchMember> members;

  /** One for each member, once the batch has been sent. */
  private final List<BatchBuilder.Part> parts = new ArrayList<>();

  private final BatchBuilder builder;
  private long bytes;
  private long begunNanos;

  /** How many commands it counts as for the concurrency limit; 0 once it no longer does. */
  private int weight;

  private ConnectionBatch(
      RunningCalls running,
      SessionScheduler scheduler,
      List<BatchMember> members,
      Runnable onEnded) {
    this.running = running;
    this.onEnded = onEnded;
    this.scheduler = scheduler;
    this.members = members;
    members.forEach(member -> bytes += member.call().bytes);
    this.builder = new BatchBuilder(members.get(0).call(), bytes, this::leaveWindow);
  }

  /**
   * The batch that the oldest command leads; null if that is to run alone. A long script gets a
   * batch even without company, because later scripts can join it.
   */
  static @Nullable ConnectionBatch of(
      RunningCalls running,
      SessionScheduler scheduler,
      List<PendingCall> candidates,
      Runnable onEnded) {
    List<PendingCall> calls = candidates.subList(0, BatchRules.bestSize(candidates));
    if (calls.size() == 1
        ? calls.get(0).spec().order() != Order.SCRIPT
        : BatchRules.lacksQuorum(calls)) {
      return null;
    }
    List<BatchMember> members = plan(calls);
    if (members.size() < calls.size() && members.size() > 1) {
      List<BatchMember> left =
          members.subList(BatchRules.bestSize(calls.subList(0, members.size())), members.size());
      left.forEach(member -> member.call().forgetPlan());
      left.clear();
    }
    Plan.Script lone = members.size() == 1 ? members.get(0).longScript() : null;
    return members.size() > 1 || (lone != null && !lone.isShortAlone())
        ? new ConnectionBatch(running, scheduler, members, onEnded)
        : null;
  }

  /** Up to the first command whose plan rules a batch out. */
  private static List<BatchMember> plan(List<PendingCall> calls) {
    List<BatchMember> members = new ArrayList<>(calls.size());
    for (PendingCall call : calls) {
      BatchMember member = BatchMember.of(call);
      if (member == null) {
        call.solo = SoloRun.USUAL;
        call.forgetPlan();
        break;
      }
      members.add(member);
    }
    return members;
  }

  void start() {
    begunNanos = scheduler.time.nanos();
    for (BatchMember member : members) {
      weight += member.call().order() == Order.SCRIPT ? 0 : member.call().weight();
      running.enterBatch(member.call());
    }
    weight = Math.max(1, Math.min(weight, Plan.Each.AT_ONCE));
    scheduler.begin(weight, 0, begunNanos);
    running.observer.showToMonitors(members.get(0).call());
    Plan.Write supply = members.get(0).supply();
    if (supply == null) {
      running.observer.trackBatch(calls(), this::send);
    } else {
      running.executor.send(
          supply,
          result -> running.client.run(() -> onSupply(supply, Failures.orFailed(result).reply())));
    }
  }

  private List<PendingCall> calls() {
    List<PendingCall> calls = new ArrayList<>(members.size());
    members.forEach(member -> calls.add(member.call()));
    return calls;
  }

  /** Blocking commands take only what no client that is already blocked has a claim to. */
  private void onSupply(Plan.Write asked, Reply answer) {
    long spare = answer instanceof Reply.Int count ? count.value() : 0;
    int size = 0;
    for (; size < members.size(); size++) {
      Plan.Write supply = members.get(size).supply();
      if (supply != null && (!supply.equals(asked) || spare-- == 0)) {
        break;
      }
    }
    if (size < 2 || running.isDropped()) {
      members.get(0).call().solo = SoloRun.USUAL;
      end(0);
    } else {
      giveBack(size);
      send();
    }
  }

  private void send() {
    if (!hasMemberOf(Order.SCRIPT)) {
      // A plain PUBLISH needs a step only to keep its place among the messages of scripts and
      // EXECs.
      builder.deferMessages();
    }
    long nowMicros = running.client.services().clock().wallMicros();
    long nowNanos = scheduler.time.nanos();
    for (BatchMember member : members) {
      builder.beginCommand(
          nowMicros - TimeUnit.NANOSECONDS.toMicros(nowNanos - member.call().arrivedNanos));
      parts.add(member.addTo(builder));
    }
    builder.execute(this::onCommitted, this::onFailed);
    admitScripts();
  }

  private boolean hasMemberOf(Order order) {
    for (BatchMember member : members) {
      if (member.call().order() == order) {
        return true;
      }
    }
    return false;
  }

  /**
   * Lets long scripts on the same keys join while the batch waits for its turn on them. Otherwise
   * the batches of a busy job queue would stay small.
   */
  void admitScripts() {
    while (builder.mayGrow()
        && members.get(members.size() - 1).call().next instanceof PendingCall next
        && next.spec().order() == Order.SCRIPT
        && !BatchRules.isTooLarge(members.size() + 1, bytes + next.bytes, scheduler.thresholds)
        && BatchRules.fits(next)
        && builder.usesAnyOf(next.keys())) {
      BatchMember member = BatchMember.of(next);
      Plan.Script script = member == null ? null : member.longScript();
      BatchBuilder.Part part = script == null ? null : builder.tryAppend(script);
      if (member == null || part == null) {
        next.forgetPlan();
        builder.stopGrowing();
        return;
      }
      bytes += next.bytes;
      members.add(member);
      parts.add(part);
      running.enterBatch(next);
    }
  }

  private void onCommitted() {
    if (weight > 0 && !hasMemberOf(Order.SCRIPT)) {
      scheduler.onTook(weight, 1, begunNanos, scheduler.time.nanos());
    }
    leaveWindow();
    int done = 0;
    while (done < parts.size() && parts.get(done).isDone()) {
      done++;
    }
    if (done < parts.size() && builder.wasInterrupted()) {
      members.get(done).call().solo = SoloRun.USUAL;
    }
    chargeTime(done);
    makeReplies(new Reply[done], 0);
  }

  private void chargeTime(int done) {
    for (int i = 0; i < done; i++) {
      PendingCall call = members.get(i).call();
      call.charge(parts.get(i).ownMicros());
      for (int k = 0; k < call.queued().size(); k++) {
        call.queued().get(k).charge(parts.get(i).queuedMicros(k));
      }
    }
    if (done > 0) {
      CallStatistics.chargeSharedTime(calls().subList(0, done), elapsedMicros());
    }
  }

  private long elapsedMicros() {
    return TimeUnit.NANOSECONDS.toMicros(scheduler.time.nanos() - begunNanos);
  }

  /**
   * Publishes for the commands, all at once because that keeps the order of their messages. Only a
   * script with too many messages for that holds up the commands after it.
   */
  private void makeReplies(Reply[] replies, int from) {
    if (from == replies.length) {
      for (int i = 0; i < replies.length; i++) {
        members.get(i).call().accept(replies[i]);
      }
      end(replies.length);
      return;
    }
    int last = from;
    while (last < replies.length - 1 && !parts.get(last).publishesInStages()) {
      last++;
    }
    int count = last - from + 1;
    Fanout.run(
        count,
        count,
        (i, end) -> makeReply(from + i, replies, end),
        () -> running.client.run(() -> makeReplies(replies, from + count)));
  }

  private void makeReply(int index, Reply[] replies, Runnable done) {
    PendingCall call = members.get(index).call();
    running.observer.showToMonitors(call);
    parts
        .get(index)
        .end(
            running.executor,
            reply -> {
              replies[index] = reply;
              done.run();
            });
  }

  /** No command suffers for another one: unless it may have taken effect, each runs alone. */
  private void onFailed(UpdateResult outcome) {
    Failure failure = outcome instanceof UpdateResult.Failed failed ? failed.failure() : null;
    members.forEach(member -> member.call().solo = SoloRun.USUAL);
    if (failure instanceof Failure.NoQuorum none && none.mayTakeEffect()) {
      BatchInDoubt.resolve(none, members, parts, builder.hasUsedUndeclaredKeys());
    } else if (concernsAll(failure)) {
      members.forEach(member -> member.call().solo = SoloRun.refusal(outcome.reply()));
    }
    PendingCall charged = members.get(0).call();
    for (int i = 0; i < members.size(); i++) {
      if (parts.get(i).wasStopped() && outcome instanceof UpdateResult.Aborted) {
        charged = members.get(i).call();
        charged.solo = SoloRun.refusal(outcome.reply());
      }
    }
    charged.charge(elapsedMicros());
    end(0);
  }

  /** Scripts on the same slots would each wait for the same missing nodes in turn. */
  private boolean concernsAll(@Nullable Failure failure) {
    if (members.size() == 1 || failure instanceof Failure.Abandoned) {
      return !TransactionRequest.BLOCKED.equals(failure);
    }
    Set<Integer> slots = slotsOf(members.get(0));
    return failure instanceof Failure.NoQuorum
        && parts.stream().allMatch(BatchBuilder.Part::mayWrite)
        && members.stream()
            .allMatch(
                one -> one.call().spec().order() == Order.SCRIPT && slotsOf(one).equals(slots));
  }

  private static Set<Integer> slotsOf(BatchMember member) {
    return member.call().keys().stream().map(Key::slot).collect(Collectors.toSet());
  }

  private void leaveWindow() {
    if (weight > 0) {
      scheduler.end(weight, 0, begunNanos, scheduler.time.nanos());
      weight = 0;
    }
  }

  private void end(int answered) {
    leaveWindow();
    giveBack(answered);
    onEnded.run();
  }

  private void giveBack(int from) {
    List<BatchMember> rest = members.subList(from, members.size());
    for (BatchMember member : rest) {
      member.call().forgetPlan();
      running.leaveBatch(member.call());
    }
    rest.clear();
  }
}
