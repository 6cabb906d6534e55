package io.cartwheel.resp.command.flush;

import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.resp.command.plan.AtomicParts;
import io.cartwheel.resp.command.plan.Fanout;
import io.cartwheel.resp.command.plan.KeyDeletion;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Deletes the keys of one page at once. Eventual keys are written one by one, and share messages.
 * Each transactional key would need its own locks and commit record, so those are deleted in
 * groups, as by a DEL of several keys.
 */
@NullMarked
final class PageDeletion {
  /** A group's keys stay locked until all of them are deleted. */
  private static final int MAX_GROUP_KEYS = 128;

  private final Coordinator coordinator;
  private final List<Key> keys;
  private final CommandUpdate deletion;
  private final boolean isSecondWalk;
  private final Result<?>[] results;

  /**
   * @param isSecondWalk whether each key gets a read-modify-write of its own
   */
  PageDeletion(
      Coordinator coordinator, List<Key> keys, CommandUpdate deletion, boolean isSecondWalk) {
    this.deletion = deletion;
    this.coordinator = coordinator;
    this.keys = keys;
    this.isSecondWalk = isSecondWalk;
    this.results = new Result<?>[keys.size()];
  }

  /**
   * @param done gets a result for each key, on any thread
   */
  void start(Consumer<Result<?>[]> done) {
    List<List<Integer>> groups = groups();
    Fanout.run(
        groups.size(),
        PageSize.MAX_KEYS,
        (group, end) -> deleteGroup(groups.get(group), end),
        () -> done.accept(results));
  }

  /** The keys' indexes. A group has one keyspace, so no key needs the quorum of another. */
  private List<List<Integer>> groups() {
    List<List<Integer>> groups = new ArrayList<>();
    Map<Keyspace, List<Integer>> filling = new HashMap<>();
    for (int index = 0; index < keys.size(); index++) {
      Keyspace keyspace = coordinator.keyspaceOf(keys.get(index));
      if (isSecondWalk || !keyspace.consistency().isTransactional()) {
        groups.add(List.of(index));
        continue;
      }
      List<Integer> group = filling.get(keyspace);
      if (group == null || group.size() == MAX_GROUP_KEYS) {
        group = new ArrayList<>();
        filling.put(keyspace, group);
        groups.add(group);
      }
      group.add(index);
    }
    return groups;
  }

  private void deleteGroup(List<Integer> group, Runnable end) {
    if (group.size() == 1) {
      deleteOne(group.get(0), end);
      return;
    }
    AtomicParts all =
        AtomicParts.of(
            group.stream().map(index -> new Plan.Write(keys.get(index), deletion)).toList());
    all.send(coordinator, Caller.NONE, all.keys(), 0, result -> onGroupEnded(group, result, end));
  }

  private void onGroupEnded(List<Integer> group, Result<UpdateResult> result, Runnable end) {
    if (result.failure() == null) {
      List<UpdateResult> each = ((UpdateResult.Sequence) result.value()).results();
      for (int i = 0; i < group.size(); i++) {
        int owners = each.get(i).reply().equals(Reply.ONE) ? result.owners() : Result.NOT_WRITTEN;
        results[group.get(i)] = new Result<>(each.get(i), null, owners);
      }
      end.run();
    } else if (result.failure() instanceof Failure.NoQuorum) {
      group.forEach(index -> results[index] = result);
      end.run();
    } else {
      // Nothing was written. The cause may be one key, or the size of all together.
      Fanout.run(group.size(), group.size(), (i, ended) -> deleteOne(group.get(i), ended), end);
    }
  }

  private void deleteOne(int index, Runnable end) {
    List<Key> key = List.of(keys.get(index));
    coordinator.write(
        isSecondWalk
            ? WriteRequest.readModifyWrite(key, deletion, 0)
            : WriteRequest.plain(key, deletion, 0),
        result -> {
          if (KeyDeletion.isNeeded(coordinator, key.get(0), result)) {
            KeyDeletion.run(coordinator, key.get(0), (last, any) -> onDeleted(index, last, end));
          } else {
            onDeleted(index, result, end);
          }
        });
  }

  private void onDeleted(int index, Result<?> result, Runnable end) {
    results[index] = result;
    end.run();
  }
}
