package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.push.Waiter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Takes, renews and releases the places of a {@link BlockedCommand}. Across slots, <em>scouts</em>
 * take and renew them, a {@link RequestWindow} at a time, while the client stays free to answer
 * calls. A scout takes no element: if it finds any, or fails, its key counts as called. On the
 * connection's loop.
 */
@NullMarked
final class Places {
  private final Call call;
  private final AttemptUpdates updates;
  private final Waiter member;
  private final Runnable onShortOfRoom;
  private final RequestWindow scouts = new RequestWindow(this::sendNextScout);

  /** The keys that may need a scout. They take turns, so a key that is due again starves none. */
  private final BitSet due = new BitSet(0);

  private int nextKey;
  private boolean isFirstPassOver;

  /**
   * @param onShortOfRoom run when a scout has found a coordinator's room for places nearly full
   */
  Places(Call call, AttemptUpdates updates, Waiter member, Runnable onShortOfRoom) {
    this.onShortOfRoom = onShortOfRoom;
    this.call = call;
    this.updates = updates;
    this.member = member;
  }

  /**
   * Takes the places at the keys that the first pass has only read; once.
   *
   * @param then run after the first window of scouts; not if this returns false, having sent none
   */
  boolean tryTake(Runnable then) {
    if (isFirstPassOver || !updates.canScout) {
      return false;
    }
    isFirstPassOver = true;
    due.or(member.endFirstPass());
    scouts.fill();
    return scouts.afterOneWindow(then);
  }

  /** Takes a place that the node's other clients are likely to need. */
  void takeForOthers(int key) {
    Waiter scout = member.scoutForOthers(key);
    if (scout != null) {
      send(scout, key, () -> {});
    }
  }

  /** Renews the places that have not been confirmed lately. */
  void renew() {
    if (updates.canScout) {
      due.set(0, updates.keys.size());
      scouts.fill();
    } else {
      member.renew();
    }
  }

  /** Asks for all keys again, as if they had changed. */
  void poll() {
    if (updates.canScout) {
      member.distrustPlaces();
      renew();
    } else {
      member.retry();
    }
  }

  /**
   * The client has parked. A failure or a move of partitions calls thousands of keys in vain, which
   * its own attempts would answer one by one.
   */
  void answerWaitingCalls() {
    if (answersCalls()) {
      due.or(member.keysThatMayBeCalled());
      scouts.fill();
    }
  }

  private boolean answersCalls() {
    return updates.canScout && updates.keys.size() > RequestWindow.SIZE;
  }

  private boolean sendNextScout(Runnable onEnded) {
    while (!due.isEmpty()) {
      int key = due.nextSetBit(nextKey < due.length() ? nextKey : 0);
      due.clear(key);
      nextKey = key + 1;
      Waiter scout = member.scout(key, answersCalls());
      if (scout != null) {
        send(scout, key, onEnded);
        return true;
      }
    }
    return false;
  }

  private void send(Waiter scout, int key, Runnable then) {
    AttemptUpdates.Request probe = updates.scouting(key, scout.claim());
    probe
        .update()
        .send(
            call.services().coordinator(),
            call.client().caller(),
            probe.keys(),
            0,
            result ->
                call.client().run(() -> onScouted(scout, key, Failures.orFailed(result), then)));
  }

  private void onScouted(Waiter scout, int key, UpdateResult result, Runnable then) {
    if (result instanceof UpdateResult.WithKeys open
        && open.result() instanceof UpdateResult.Blocked) {
      scout.onAnswered(true, open.flags());
      if (BlockedAttempt.isShortOfRoom(open.flags(), 1)) {
        call.client().blocking().execute(onShortOfRoom);
      }
    }
    scout.leave().values().forEach(place -> release(Map.of(key, place)));
    then.run();
  }

  /** The command ends. */
  void leave() {
    due.clear();
    release(member.leave());
  }

  /** One request for each slot. If it gets lost, a place goes when it is called in vain. */
  private void release(Map<Integer, BlockingQueues.Place> places) {
    if (places.isEmpty()) {
      return;
    }
    Map<Integer, List<Integer>> bySlot = new LinkedHashMap<>();
    for (int key : places.keySet()) {
      bySlot.computeIfAbsent(updates.keys.get(key).slot(), slot -> new ArrayList<>()).add(key);
    }
    Iterator<List<Integer>> slots = bySlot.values().iterator();
    new RequestWindow(onEnded -> slots.hasNext() && sendLeave(slots.next(), places, onEnded))
        .fill();
  }

  private boolean sendLeave(
      List<Integer> ofSlot, Map<Integer, BlockingQueues.Place> places, Runnable onEnded) {
    List<Key> at = List.of(updates.keys.get(ofSlot.get(0)));
    new LeaveUpdate(ofSlot.stream().map(places::get).toList())
        .send(
            call.services().coordinator(), Caller.NONE, at, 0, left -> call.client().run(onEnded));
    return true;
  }
}
