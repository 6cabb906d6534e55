package io.cartwheel.resp.command.transaction;

import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.resp.command.plan.AtomicStep;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The steps of EXEC, one after the other: each sees what those before it have made. It does nothing
 * if a watched key is no longer as it was.
 *
 * @param maxBytes of the values that it writes, and of its results: short commands can make both
 *     long
 */
record TransactionUpdate(List<Watched> watched, List<AtomicStep> steps, long maxBytes)
    implements CommandUpdate {
  static final Opcode OPCODE = new Opcode(50, TransactionUpdate::read);

  /**
   * A key by its index, and what it showed when it began to be watched.
   *
   * @param dots of its live values
   */
  record Watched(int key, VersionVector context, List<Dot> dots) {
    Watched(int key, Reading seen) {
      this(key, seen.context(), dotsOf(seen));
    }

    /**
     * A value that has expired is a change, as in Redis, and so is one that came and went. A
     * context that has shrunk is none: it was truncated, or a tombstone was purged.
     */
    private boolean hasChanged(Reading now) {
      return !dots.equals(dotsOf(now))
          || ((!now.exists() || now.live().get(0).isCollection())
              && !context.covers(now.context()));
    }

    private static List<Dot> dotsOf(Reading reading) {
      return reading.live().stream().map(Sibling::dot).toList();
    }
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    if (watched.stream().anyMatch(one -> one.hasChanged(keys.original(one.key)))) {
      return new UpdateResult.Aborted(Reply.NULL_ARRAY);
    }
    List<UpdateResult> results = new ArrayList<>(steps.size());
    long resultBytes = 0;
    for (AtomicStep step : steps) {
      UpdateResult result = step.execute(keys);
      if (result instanceof UpdateResult.Aborted) {
        return result;
      }
      results.add(result);
      resultBytes += results().sizeOf(result);
      if (Math.max(resultBytes, keys.putBytes()) > maxBytes) {
        throw new StepTooLarge();
      }
    }
    return new UpdateResult.Sequence(results);
  }

  @Override
  public boolean usesElements() {
    return steps.stream()
        .anyMatch(step -> step instanceof AtomicStep.Write write && write.update().usesElements());
  }

  @Override
  public int valueBytes() {
    long bytes = 0;
    for (AtomicStep step : steps) {
      bytes += step instanceof AtomicStep.Write write ? write.update().valueBytes() : 0;
    }
    return (int) Math.min(bytes, Integer.MAX_VALUE);
  }

  @Override
  public byte[] encode() {
    return OPCODE
        .begin(64 + 64 * steps.size())
        .writeList(watched, TransactionUpdate::writeWatched)
        .writeList(steps, TransactionUpdate::writeStep)
        .writeLong(maxBytes)
        .finish();
  }

  private static void writeWatched(ByteWriter out, Watched one) {
    RowCodec.writeVector(out.writeVarint(one.key), one.context);
    out.writeList(one.dots, (to, dot) -> to.writeLong(dot.actor()).writeVarint(dot.counter()));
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

  private static TransactionUpdate read(ByteReader in, Opcode.Decoder updates) {
    return new TransactionUpdate(
        in.readList(TransactionUpdate::readWatched),
        in.readList(step -> readStep(step, updates)),
        in.readLong());
  }

  private static Watched readWatched(ByteReader in) {
    return new Watched(
        in.readVarint(Integer.MAX_VALUE),
        RowCodec.readVector(in),
        in.readList(dot -> new Dot(dot.readLong(), dot.readVarint())));
  }

  private static AtomicStep readStep(ByteReader in, Opcode.Decoder updates) {
    if (!in.readBoolean()) {
      return new AtomicStep.Read(in.readInt());
    }
    int[] indices = in.readList(ByteReader::readInt).stream().mapToInt(Integer::intValue).toArray();
    return new AtomicStep.Write(indices, updates.decode(in.readBytes()));
  }
}
