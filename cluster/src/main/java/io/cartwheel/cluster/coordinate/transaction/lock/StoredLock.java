package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.TransactionFormats;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.shard.Promise;
import io.cartwheel.cluster.shard.Promises;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;

/**
 * The lock of a strict key, as its owner stores it.
 *
 * @param copies the key's n at the executor
 */
public record StoredLock(Key key, Attempt attempt, int copies) {
  public static StoredLock of(Promise promise) {
    ByteReader subject = new ByteReader(promise.subject());
    ByteReader details = new ByteReader(promise.details());
    return new StoredLock(
        new Key(subject.readVarint(Database.SYSTEM), subject.readBytes()),
        TransactionFormats.readAttempt(details),
        details.readVarint(Keyspace.MAX_N));
  }

  void putInto(Promises promises) {
    promises.put(
        Promise.Kind.LOCK,
        subjectOf(key),
        TransactionFormats.writeAttempt(new ByteWriter(), attempt).writeVarint(copies).finish());
  }

  static void remove(Promises promises, Key key) {
    promises.remove(Promise.Kind.LOCK, subjectOf(key));
  }

  private static byte[] subjectOf(Key key) {
    return new ByteWriter(Long.BYTES + key.bytes().length)
        .writeVarint(key.database())
        .writeBytes(key.bytes())
        .finish();
  }
}
