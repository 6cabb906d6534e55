package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.ResultSizes;
import io.cartwheel.resp.command.update.SliceQuery;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One read or update inside a transaction or a script, on keys given by their indices. */
public sealed interface AtomicStep {
  /** Executes it on a working set that has all keys of the transaction. */
  UpdateResult execute(WorkingSet keys);

  int[] indices();

  /** The step as an update of only its own keys. */
  CommandUpdate update();

  /** Its own keys, among all those of the transaction. */
  default List<Key> keysAmong(List<Key> all) {
    return Arrays.stream(indices()).mapToObj(all::get).toList();
  }

  /**
   * Yields what a key holds.
   *
   * @param ranges as {@link Plan.View#ranges}
   * @param view if set, {@link #update} yields the command's reply in place of a long value, which
   *     the transaction would otherwise keep until its end
   * @param query that of a {@link Plan.RemoteView}
   */
  record Read(
      int key,
      @Nullable List<ByteRange> ranges,
      @Nullable Function<Reading, Reply> view,
      @Nullable CommandUpdate query)
      implements AtomicStep {
    public Read(int key) {
      this(key, null, null, null);
    }

    /** Yields the key's versions, types and times. */
    static Read ofMetadata(int key) {
      return new Read(key, List.of(), null, null);
    }

    @Override
    public UpdateResult execute(WorkingSet keys) {
      Reading reading = keys.reading(key);
      // A partial value can fetch its blocks only while the step runs.
      return new UpdateResult.Read(
          ranges != null && reading.live().stream().anyMatch(Sibling::isPartial)
              ? reading.sliced(ranges)
              : reading);
    }

    /** The same step for a coordinator that can leave out what is not wanted of a value. */
    public AtomicStep sliced() {
      if (query != null) {
        return new Write(indices(), query);
      }
      return ranges == null ? this : new Write(indices(), new SliceQuery(ranges));
    }

    @Override
    public int[] indices() {
      return new int[] {key};
    }

    @Override
    public CommandUpdate update() {
      boolean withValues = ranges == null || !ranges.isEmpty();
      return new CommandUpdate() {
        @Override
        public UpdateResult execute(WorkingSet keys) {
          Reading reading = keys.reading(0);
          if (!withValues) {
            List<Sibling> versions = reading.live().stream().map(Sibling::versionOnly).toList();
            return new UpdateResult.Read(new Reading(reading.context(), versions));
          }
          if (view != null && reading.live().stream().anyMatch(ResultSizes::isLong)) {
            return new UpdateResult.Done(view.apply(reading));
          }
          return new UpdateResult.Read(ranges == null ? reading : reading.sliced(ranges));
        }

        @Override
        public Traits traits() {
          return Traits.QUERY
              .with(Trait.IGNORES_VALUES, !withValues)
              .with(Trait.READS_PARTS, withValues && ranges != null);
        }

        @Override
        public byte[] encode() {
          throw new IllegalStateException("a read travels as the index of its key");
        }
      };
    }
  }

  /** Executes a command's update. */
  record Write(int[] indices, CommandUpdate update) implements AtomicStep {
    @Override
    public UpdateResult execute(WorkingSet keys) {
      return keys.execute(update, indices);
    }
  }
}
