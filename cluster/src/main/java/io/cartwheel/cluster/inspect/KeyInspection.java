package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.replica.hints.HintTable;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.FanOut;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Asks every member what it holds of one key: any of them may have stood in for an owner. */
final class KeyInspection {
  private KeyInspection() {}

  /** On the loop of {@code home}; needs a table. */
  static void ask(
      Shard home, Key key, long timeoutMillis, Consumer<SortedMap<NodeName, KeyCopy>> done) {
    LongFunction<Message> question =
        Topic.KEY.question(out -> out.writeVarint(key.database()).writeBytes(key.bytes()));
    Topic.fanOut(home, KeyCopy::read, copies -> addDigests(home, key, copies, timeoutMillis, done))
        .ask(home.ring().ownersOf(key).preferenceList(), node -> question, timeoutMillis);
  }

  private static void addDigests(
      Shard home,
      Key key,
      SortedMap<NodeName, KeyCopy> copies,
      long timeoutMillis,
      Consumer<SortedMap<NodeName, KeyCopy>> done) {
    Owners owners = home.ring().ownersOf(key);
    boolean isCollection = copies.values().stream().anyMatch(KeyCopy::isCollection);
    new FanOut<Long>(
            home,
            reply ->
                reply instanceof ReadMessages.ElementsChecked told ? told.state().digest() : null,
            digests -> {
              digests
                  .answers()
                  .forEach((node, digest) ->
                      copies.computeIfPresent(node, (same, copy) -> copy.withDigest(digest)));
              done.accept(copies);
            })
        .ask(
            isCollection ? owners.committed() : List.of(),
            node ->
                id -> new ReadMessages.CheckElements(id, owners.partition(), owners.epoch(), key),
            timeoutMillis);
  }

  static Key readQuestion(ByteReader in) {
    return new Key(in.readVarint(Database.SYSTEM), in.readBytes());
  }

  /** On the loop of the key's shard. A node that is overloaded gives no answer. */
  static void answer(ReplicaService replica, int shard, Key key, Consumer<byte[]> reply) {
    RowStore rows = replica.rows(shard);
    HintTable hints = replica.hints(shard).table();
    boolean _ =
        rows.tryRead(
            key,
            stored -> {
              List<NodeName> hintsFor =
                  hints.targets().stream().filter(node -> isKeptFor(hints, node, key)).toList();
              byte[] answer = KeyCopy.of(stored.row(), hintsFor).encode();
              rows.whenCommitted(key, () -> reply.accept(answer));
            });
  }

  /** The entries of a key's elements follow its own. */
  private static boolean isKeptFor(HintTable hints, NodeName node, Key key) {
    EntryId next = hints.next(node, key);
    return hints.contains(node, key) || (next != null && Key.of(next).equals(key));
  }
}
