package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.protocol.Reply;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A flush's DEL, which leaves a key whole if a client has written it between two hybrid times.
 *
 * @param cutoffTime when the flush began
 * @param futureTime the earliest time that only a wrong clock can have given to an older write
 */
@NullMarked
public record FlushUpdate(long cutoffTime, long futureTime) implements CommandUpdate {
  public static final UpdateCode OPCODE =
      new UpdateCode(154, in -> new FlushUpdate(in.readLong(), in.readLong()));

  /** When a client last wrote one of the values; 0 if there is none. */
  public static long writeTimeOf(Reading key) {
    long time = 0;
    for (Sibling value : key.hidden().isEmpty() ? key.live() : key.liveAndHidden()) {
      time = Math.max(time, value.clientTime());
    }
    return time;
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    long time = writeTimeOf(keys.original(0));
    return cutoffTime < time && time < futureTime
        ? new UpdateResult.Done(Reply.ZERO)
        : DeleteUpdate.ALL.execute(keys);
  }

  @Override
  public Traits traits() {
    return DeleteUpdate.ALL.traits();
  }

  @Override
  public @Nullable UpdateResult earlierResult(UpdateResult again) {
    return DeleteUpdate.ALL.earlierResult(again);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(2 * Long.BYTES).writeLong(cutoffTime).writeLong(futureTime).finish();
  }
}
