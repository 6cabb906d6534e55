package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * The parts of a command on several keys, such as MGET or DEL, as one transaction. It yields the
 * {@link UpdateResult.Sequence} of their results.
 */
public record AtomicParts(List<Key> keys, List<AtomicStep> steps) implements CommandUpdate {
  public static AtomicParts of(List<? extends Plan.Single> parts) {
    Map<Key, Integer> indices = new LinkedHashMap<>();
    ToIntFunction<Key> indexOf = key -> indices.computeIfAbsent(key, any -> indices.size());
    List<AtomicStep> steps = new ArrayList<>(parts.size());
    for (Plan.Single part : parts) {
      steps.add(
          part instanceof Plan.Write write
              ? new AtomicStep.Write(
                  write.keys().stream().mapToInt(indexOf).toArray(), write.update())
              : new AtomicStep.Read(
                  indexOf.applyAsInt(part.keys().get(0)),
                  ((Plan.Read) part).view().ranges(),
                  null,
                  null));
    }
    return new AtomicParts(List.copyOf(indices.keySet()), steps);
  }

  @Override
  public UpdateResult execute(WorkingSet all) {
    return new UpdateResult.Sequence(steps.stream().map(step -> step.execute(all)).toList());
  }

  @Override
  public void onNamed(RequestId request) {
    steps.get(0).update().onNamed(request);
  }

  /** Always a transaction: even within one slot, the result might not fit into a message. */
  @Override
  public Traits traits() {
    boolean onlyReads = steps.stream().allMatch(AtomicStep.Read.class::isInstance);
    return Traits.ofSteps(steps, step -> step.update().traits())
        .with(onlyReads ? Access.QUERY : Access.READ_MODIFY_WRITE)
        .with(Trait.USES_UNDECLARED_KEYS);
  }

  @Override
  public byte[] encode() {
    throw new IllegalStateException("a transaction runs at its client's node");
  }
}
