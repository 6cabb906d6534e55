package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;

/** The chunks of one commit record that a witness has, in order. For one thread. */
public final class StoredRecord {
  private final List<StoredChunk> chunks = new ArrayList<>(1);

  StoredRecord(StoredChunk first) {
    chunks.add(first);
  }

  /**
   * The records that a previous process has left, in the order in which they were sent.
   *
   * @param values all stored chunks, in order of their names
   */
  public static List<StoredRecord> load(List<byte[]> values) {
    Map<RequestId, StoredRecord> records = new LinkedHashMap<>();
    for (byte[] value : values) {
      StoredChunk chunk = StoredChunk.decode(value);
      StoredRecord record = records.putIfAbsent(chunk.attempt().id(), new StoredRecord(chunk));
      if (record != null) {
        record.chunks.add(chunk);
      }
    }
    return records.values().stream()
        .sorted(Comparator.comparingLong(record -> record.chunks.get(0).sentTime()))
        .toList();
  }

  public Attempt attempt() {
    return chunks.get(0).attempt();
  }

  List<StoredChunk> chunks() {
    return chunks;
  }

  /** Whether its attempt has committed. */
  public boolean isComplete() {
    return chunks.size() == chunks.get(0).count();
  }

  CommitRecord decode() {
    return CommitRecord.decode(chunks.stream().map(StoredChunk::bytes).toList());
  }

  /** Passes each key that a complete record changes, with the copies of its share. */
  public void forEachKey(ObjIntConsumer<Key> action) {
    for (CommitRecord.Share share : decode().shares()) {
      share.slices().stream()
          .flatMap(TransactionMessages.Slice::entries)
          .filter(Key.class::isInstance)
          .forEach(key -> action.accept((Key) key, share.copies()));
    }
  }
}
