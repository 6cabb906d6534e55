package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keys as they were at one moment, which their coordinator keeps for a command of several steps.
 *
 * @param place of that node in the preference list
 * @param names one for each key
 */
public record Snapshot(int place, long takenMillis, List<Long> names) {
  /** The last thing that a step does: it must not be broken off after this. */
  public static Snapshot take(List<Draft> keys) {
    ExecutionContext execution = keys.get(0).execution();
    return new Snapshot(
        execution.coordinator().place(),
        execution.nowMillis(),
        keys.stream().map(Draft::snapshot).toList());
  }

  /** The same keys as they were; null if that is no longer known. */
  public @Nullable List<Draft> open(List<Draft> keys) {
    List<Draft> kept = new ArrayList<>();
    for (int k = 0; k < names.size(); k++) {
      Draft key = keys.get(k).ofSnapshot(names.get(k), takenMillis);
      if (key == null) {
        return null;
      }
      kept.add(key);
    }
    return kept;
  }

  public void drop(List<Draft> keys) {
    for (int k = 0; k < names.size(); k++) {
      keys.get(k).dropSnapshot(names.get(k));
    }
  }

  public byte[] encode() {
    ByteBuffer out =
        ByteBuffer.allocate(Integer.BYTES + Long.BYTES * (1 + names.size()))
            .putInt(place)
            .putLong(takenMillis);
    names.forEach(out::putLong);
    return out.array();
  }

  public static Snapshot decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new Snapshot(
        in.getInt(),
        in.getLong(),
        Stream.generate(in::getLong).limit(in.remaining() / Long.BYTES).toList());
  }
}
