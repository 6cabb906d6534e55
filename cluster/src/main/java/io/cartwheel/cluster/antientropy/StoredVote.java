package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.shard.Promise;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The details of a vote's {@link Promise}. Version 8 stores none.
 *
 * @param loss the node's last power loss before it got the vote, 0 for none. After a later one, the
 *     vote is stale
 * @param reinstatedBy the peers' power losses because of which it has taken a stale vote back
 */
@NullMarked
record StoredVote(long loss, List<Long> reinstatedBy) {
  static StoredVote of(Promise promise) {
    if (promise.details().length == 0) {
      return new StoredVote(0, List.of());
    }
    ByteReader in = new ByteReader(promise.details());
    return new StoredVote(in.readLong(), in.readList(ByteReader::readLong));
  }

  byte[] encode() {
    return new ByteWriter().writeLong(loss).writeList(reinstatedBy, ByteWriter::writeLong).finish();
  }
}
