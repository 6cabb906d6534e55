package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.replica.conflicts.ConflictIndex;
import io.cartwheel.cluster.replica.conflicts.ConflictIndex.Query;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.ConflictPage;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * One page of the cluster's conflicts. One owner is asked for each partition; if it does not
 * answer, the next one is. On the shard's loop only.
 */
final class ConflictListing {
  private final Shard shard;
  private final Query query;
  private final long timeoutMillis;
  private final Consumer<Result<ConflictPage>> done;
  private final long begunNanos;
  private final Set<NodeName> failed = new TreeSet<>();
  private final List<ConflictPage> pages = new ArrayList<>();

  ConflictListing(
      Shard shard, Query query, long timeoutMillis, Consumer<Result<ConflictPage>> done) {
    this.shard = shard;
    this.query = query;
    this.timeoutMillis = timeoutMillis;
    this.done = done;
    this.begunNanos = shard.nanos();
  }

  void start() {
    askFor(query.partitions());
  }

  private void askFor(BitSet partitions) {
    SortedMap<NodeName, BitSet> plan = new TreeMap<>();
    for (int partition : partitions.stream().toArray()) {
      NodeName owner = shard.ring().choice().conflictLister(shard.ring().owners(partition), failed);
      if (owner == null) {
        long waitedMillis = (shard.nanos() - begunNanos) / 1_000_000;
        done.accept(new Result<>(null, new Failure.NoQuorum(0, 1, waitedMillis, false)));
        return;
      }
      plan.computeIfAbsent(owner, node -> new BitSet()).set(partition);
    }
    Topic.fanOut(shard, ConflictListing::readPage, answers -> onAnswers(plan, answers))
        .ask(
            plan.keySet(), node -> question(Objects.requireNonNull(plan.get(node))), timeoutMillis);
  }

  private void onAnswers(
      SortedMap<NodeName, BitSet> plan, SortedMap<NodeName, ConflictPage> answers) {
    pages.addAll(answers.values());
    plan.keySet().removeAll(answers.keySet());
    if (plan.isEmpty()) {
      done.accept(new Result<>(ConflictPage.merge(pages, query.limit()), null));
      return;
    }
    failed.addAll(plan.keySet());
    BitSet left = new BitSet();
    plan.values().forEach(left::or);
    askFor(left);
  }

  private LongFunction<Message> question(BitSet partitions) {
    return Topic.CONFLICTS.question(out ->
        out.writeBytes(partitions.toByteArray())
            .writeInt(query.database())
            .writeVarint(query.cursor())
            .writeVarint(query.limit()));
  }

  /** Answers a peer from the indexes of all shards; on the loop of {@code home}. */
  static void answer(
      Shard home, List<ConflictIndex> indexes, ByteReader in, Consumer<byte[]> reply) {
    Query query =
        new Query(
            BitSet.valueOf(in.readBytes()),
            in.readInt(),
            in.readVarint(),
            in.readVarint(ConflictsView.MAX_LIMIT));
    if (query.cursor() >= ConflictPage.END || query.limit() == 0) {
      throw new MalformedException("a page of " + query.limit() + " from " + query.cursor());
    }
    List<ConflictPage> pages = new ArrayList<>();
    for (ConflictIndex index : indexes) {
      index.list(
          query,
          home.loop(),
          page -> {
            pages.add(page);
            if (pages.size() == indexes.size()) {
              reply.accept(encode(ConflictPage.merge(pages, query.limit())));
            }
          });
    }
  }

  private static byte[] encode(ConflictPage page) {
    return new ByteWriter()
        .writeList(
            page.keys(), (out, key) -> out.writeVarint(key.database()).writeBytes(key.bytes()))
        .writeVarint(page.next())
        .finish();
  }

  private static ConflictPage readPage(ByteReader in) {
    return new ConflictPage(
        in.readList(key -> new Key(key.readVarint(Database.SYSTEM), key.readBytes())),
        in.readVarint());
  }
}
