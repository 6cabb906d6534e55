package io.cartwheel.resp.command.transaction;

import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.plan.AtomicStep;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.MessageStep;
import io.cartwheel.resp.command.update.SliceQuery;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The steps of a transaction within one slot, for its coordinator: each sees what those before it
 * have made. They end early at a condition that is not met.
 *
 * @param maxBytes of the values that it writes, and of its results: short commands can make both
 *     long
 */
public record TransactionUpdate(List<AtomicStep> steps, long maxBytes) implements CommandUpdate {
  static final UpdateCode OPCODE = new UpdateCode(50, TransactionUpdate::read);

  @Override
  public UpdateResult execute(WorkingSet keys) {
    List<UpdateResult> results = new ArrayList<>(steps.size());
    long resultBytes = 0;
    for (AtomicStep step : steps) {
      UpdateResult result = step.execute(keys);
      if (result instanceof UpdateResult.Aborted
          || result instanceof UpdateResult.NeedsSource
          || result.needsTransaction()) {
        return result;
      }
      results.add(result);
      resultBytes += results().sizeOf(result);
      if (step instanceof AtomicStep.Write write && write.update() instanceof SliceQuery query) {
        // A count or a search has a short result, however long it holds up the loop.
        resultBytes += query.scannedBytes(result);
      }
      if (Math.max(resultBytes, keys.putBytes()) > maxBytes) {
        throw new StepTooLarge();
      }
      if (result instanceof UpdateResult.Unmet) {
        break;
      }
    }
    return new UpdateResult.Sequence(results);
  }

  @Override
  public List<Command> stepsOn(List<Key> keys) {
    return steps.stream().map(step -> new Command(step.keysAmong(keys), step.update())).toList();
  }

  @Override
  public int place() {
    boolean mayLeaveCoordinator =
        queriesOneKey() && steps.stream().anyMatch(step -> runsAtAnyOwner(step.update()));
    return mayLeaveCoordinator ? QueryRequest.ANY_OWNER : QueryRequest.COORDINATOR;
  }

  @Override
  public Traits traits() {
    return Traits.ofSteps(steps, step -> step.update().traits())
        .with(queriesOneKey() ? Access.QUERY : Access.READ_MODIFY_WRITE)
        .with(Trait.MAY_ONLY_READ)
        .with(Trait.LIKELY_READ_ONLY, isLikelyReadOnly());
  }

  /** A message needs its place among the writes of the keys, and so their locks. */
  private boolean isLikelyReadOnly() {
    for (int i = 0; i < steps.size(); i++) {
      CommandUpdate step = steps.get(i).update();
      if (step instanceof MessageStep || !step.traits().isLikelyReadOnly()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Such steps are atomic as one query. Above {@code eventual}, a write would instead lock a large
   * key, and bring its value or its index to the client's node.
   */
  private boolean queriesOneKey() {
    for (AtomicStep step : steps) {
      if (!(step instanceof AtomicStep.Write write
          && write.indices().length == 1
          && write.indices()[0] == 0
          && (write.update() instanceof SliceQuery
              || write.update() instanceof InstantQuery
              || runsAtAnyOwner(write.update())))) {
        return false;
      }
    }
    return !steps.isEmpty() && !(steps.get(0).update() instanceof InstantQuery);
  }

  private static boolean runsAtAnyOwner(CommandUpdate step) {
    return step.isQuery()
        && step.traits().has(Trait.USES_ELEMENTS)
        && step.place() == QueryRequest.ANY_OWNER;
  }

  @Override
  public int valueBytes() {
    long bytes = 0;
    for (AtomicStep step : steps) {
      bytes += step.update().valueBytes();
    }
    return (int) Math.min(bytes, Integer.MAX_VALUE);
  }

  @Override
  public byte[] encode() {
    return OPCODE
        .begin(64 + 64 * steps.size())
        .writeList(steps, TransactionUpdate::writeStep)
        .writeLong(maxBytes)
        .finish();
  }

  private static void writeStep(ByteWriter out, AtomicStep step) {
    if (step instanceof AtomicStep.Write write) {
      out.writeBoolean(true)
          .writeList(Arrays.stream(write.indices()).boxed().toList(), ByteWriter::writeInt);
      out.writeBytes(write.update().encode());
    } else {
      out.writeBoolean(false).writeInt(((AtomicStep.Read) step).key());
    }
  }

  private static TransactionUpdate read(ByteReader in, UpdateCode.Decoder updates) {
    return new TransactionUpdate(in.readList(step -> readStep(step, updates)), in.readLong());
  }

  private static AtomicStep readStep(ByteReader in, UpdateCode.Decoder updates) {
    if (!in.readBoolean()) {
      return new AtomicStep.Read(in.readInt());
    }
    int[] indices = in.readList(ByteReader::readInt).stream().mapToInt(Integer::intValue).toArray();
    return new AtomicStep.Write(indices, updates.decode(in.readBytes()));
  }
}
