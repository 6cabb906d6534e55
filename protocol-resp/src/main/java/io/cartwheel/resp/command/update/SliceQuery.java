package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.cluster.version.Reading;
import java.util.List;

/** The step of a transaction that yields a key's versions, and only these ranges of its value. */
public record SliceQuery(List<ByteRange> ranges) implements CommandUpdate {
  public static final UpdateCode OPCODE =
      new UpdateCode(152, in -> new SliceQuery(in.readList(ByteRange::read)));

  @Override
  public UpdateResult execute(WorkingSet keys) {
    return new UpdateResult.Read(keys.reading(0).sliced(ranges));
  }

  /** How many bytes were searched or counted for a result. */
  public long scannedBytes(UpdateResult result) {
    Reading reading = result instanceof UpdateResult.Read read ? read.reading() : Reading.NOTHING;
    long bytes = 0;
    for (int i = 0; reading.live().size() == 1 && i < ranges.size(); i++) {
      int length = reading.live().get(0).storedBytes();
      bytes += ranges.get(i).scannedBytes(length, reading.slicesOf(ranges).get(i));
    }
    return bytes;
  }

  @Override
  public Traits traits() {
    return Traits.QUERY.with(ranges.isEmpty() ? Trait.IGNORES_VALUES : Trait.READS_PARTS);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(1 + 17 * ranges.size()).writeList(ranges, ByteRange::write).finish();
  }
}
