package io.cartwheel.cluster.coordinate.read.bulk;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.bulk.Outcome.Missed;
import io.cartwheel.cluster.message.BulkMessages;
import io.cartwheel.cluster.message.BulkReadMessages;
import io.cartwheel.cluster.message.BulkReadMessages.Answer;
import io.cartwheel.cluster.message.BulkReadMessages.Answers;
import io.cartwheel.cluster.message.BulkReadMessages.ReadAll;
import io.cartwheel.cluster.message.BulkReadMessages.Status;
import io.cartwheel.cluster.message.BulkReadMessages.Wanted;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.ErasedValues;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The reads that leave together. Each ends by itself, as soon as its own owners have answered.
 * After the usual answer time the remaining ones ask their other owners too.
 */
final class Round extends Operation {
  /**
   * An owner's report of an unchanged key covers a round that is shorter; the rest is for drift.
   */
  private static final long MAX_UNCHANGED_NANOS =
      TimeUnit.MILLISECONDS.toNanos(BulkReadMessages.UNCHANGED_MILLIS * 3 / 4);

  private final PromptOwners prompt;
  private final List<Read> reads = new ArrayList<>();

  /** Lets the readers of a hot key share one read. Never iterated over. */
  private final Map<Key, Read> byKey = new HashMap<>();

  private final List<Request> unsent = new ArrayList<>(4);
  private int readers;
  private long keyBytes;
  private int unfinished;
  private long begunNanos;
  private long askedMillis;

  /** When the first reader arrived, by a clock that also runs while this node stands still. */
  private final long askedNanos;

  private boolean isHedged;

  Round(RequestShard shard, PromptOwners prompt) {
    super(shard);
    this.prompt = prompt;
    askedNanos = shard.time().exactMachineNanos();
  }

  boolean isFull() {
    return readers == BulkReadMessages.MAX_KEYS || keyBytes >= BulkMessages.FULL_BYTES;
  }

  /** Only before the start: a reader must not get what was read before it arrived. */
  void add(KeyReplicas replicas, Quorum quorum, Need need, Asking asking, Consumer<Outcome> done) {
    readers++;
    Key key = Key.of(replicas.entry());
    Read read = byKey.get(key);
    if (read == null
        || read.need != need
        || read.asking != asking
        || !read.quorum.equals(quorum)
        || read.owners.epoch() != replicas.owners().epoch()) {
      read = new Read(key, replicas.owners(), quorum, need, asking);
      byKey.put(key, read);
      reads.add(read);
      keyBytes += key.bytes().length;
    }
    read.readers.add(done);
  }

  void start() {
    begunNanos = shard.time().nanos();
    askedMillis = shard.hybrid().expiry().nowMillis();
    unfinished = reads.size();
    long hedgeNanos =
        Math.min(shard.hedgeDelay().nanos(), shard.settings().replicaTimeoutNanos() / 2);
    // On a steady network most answers take exactly the percentile, and those are not late.
    setTimer(begunNanos, hedgeNanos + 1);
    reads.forEach(Read::start);
    send();
  }

  private void send() {
    while (!unsent.isEmpty() && !isEnded()) {
      Request request = unsent.remove(0);
      if (call(request.to, request, id -> new ReadAll(id, request.keys)) == 0) {
        request.onFailed();
      }
    }
  }

  @Override
  protected void onTimer() {
    if (isHedged) {
      reads.forEach(read -> read.finish(Missed.UNCONFIRMED));
      return;
    }
    isHedged = true;
    if (shard.hedgeDelay().nanos() < Long.MAX_VALUE) {
      shard.hedgeDelay().onHedged();
    }
    setTimer(shard.settings().replicaTimeoutNanos());
    for (Read read : reads) {
      if (!read.isFinished) {
        shard.metrics().hedgedReads.inc();
        read.tally.hedge(read);
      }
    }
    send();
  }

  private final class Read implements KeyTally.Asker {
    final Key key;
    final Owners owners;
    final Quorum quorum;
    final Need need;
    final Asking asking;
    final KeyTally tally;
    final List<Consumer<Outcome>> readers = new ArrayList<>(1);
    boolean isFinished;

    Read(Key key, Owners owners, Quorum quorum, Need need, Asking asking) {
      this.key = key;
      this.owners = owners;
      this.quorum = quorum;
      this.need = need;
      this.asking = asking;
      this.tally = new KeyTally(owners, quorum, need != Need.VERSION);
    }

    void start() {
      long inSync = 0;
      long preferred = 0;
      for (int place = 0; place < owners.copies(); place++) {
        NodeName owner = owners.committed().get(place);
        inSync |= shard.reports().isCurrent(owners.partition(), owner) ? 1L << place : 0;
        preferred |= asking == Asking.FEWEST_NODES && unsentTo(owner) != null ? 1L << place : 0;
      }
      tally.start(prompt.placesAmong(owners), inSync, preferred, this);
      finishIfDecided();
    }

    @Override
    public void ask(int place, boolean wantsContent) {
      Request request = requestTo(owners.committed().get(place));
      request.about.add(this);
      request.keys.add(
          new Wanted(owners.partition(), owners.epoch(), key, need != Need.HEAD, wantsContent));
    }

    void onAnswer(NodeName from, Answer answer, boolean hasContent) {
      if (answer.status() != Status.REFUSED) {
        shard.reports().onTold(owners.partition(), from, answer.status() != Status.OUT_OF_SYNC);
      }
      tally.onAnswer(owners.committed().indexOf(from), answer, hasContent);
      finishIfDecided();
      if (!isFinished && answer.status() == Status.OUT_OF_SYNC) {
        tally.hedge(this);
      }
    }

    void onFailed(NodeName owner) {
      tally.onFailed(owners.committed().indexOf(owner));
      finishIfDecided();
      if (!isFinished) {
        tally.hedge(this);
      }
    }

    private void finishIfDecided() {
      Missed miss = tally.miss();
      if (miss != null) {
        finish(miss);
      } else if (!isFinished && tally.isConfirmed()) {
        Pack rows = rowsIn(tally.content());
        // Equal digests do not show that a replica with a wrong clock has stripped a value.
        boolean isIntact = !ErasedValues.areIn(rows.head().row(), shard.hybrid().expiry());
        boolean isOld =
            tally.isUnchanged()
                && shard.time().exactMachineNanos() - askedNanos < MAX_UNCHANGED_NANOS;
        finish(
            isIntact
                ? new Outcome.Found(rows, tally.version(), askedMillis, isOld)
                : Missed.DIFFERENT);
      }
    }

    void finish(Outcome outcome) {
      if (!isFinished) {
        isFinished = true;
        if (--unfinished == 0) {
          end();
        }
        for (int i = 0; i < readers.size(); i++) {
          readers.get(i).accept(outcome);
        }
      }
    }
  }

  private static Pack rowsIn(@Nullable Answer content) {
    if (content != null && content.pack().length > 0) {
      return PackCodec.decode(content.pack(), 0, content.pack().length);
    }
    return content == null || content.row().isEmpty()
        ? Pack.EMPTY
        : new Pack(new StoredRow(content.row(), null), List.of());
  }

  private @Nullable Request unsentTo(NodeName owner) {
    for (int i = 0; i < unsent.size(); i++) {
      if (unsent.get(i).to.equals(owner)) {
        return unsent.get(i);
      }
    }
    return null;
  }

  private Request requestTo(NodeName owner) {
    Request request = unsentTo(owner);
    if (request == null) {
      request = new Request(owner);
      unsent.add(request);
    }
    return request;
  }

  /** One message to one owner. It stays open until the round ends. */
  private final class Request implements Calls.TimedAnswer {
    final NodeName to;
    final List<Read> about = new ArrayList<>();
    final List<Wanted> keys = new ArrayList<>();

    Request(NodeName to) {
      this.to = to;
    }

    @Override
    public boolean awaitsMoreThan(Message.Reply reply) {
      return true;
    }

    @Override
    public void onReply(NodeName from, Message.Reply reply) {
      if (reply instanceof Answers some) {
        if (!isHedged) {
          shard.hedgeDelay().onAnswered(shard.time().nanos() - begunNanos);
        }
        for (Answer answer : some.answers()) {
          if (answer.index() < about.size()) {
            about.get(answer.index()).onAnswer(to, answer, keys.get(answer.index()).wantsContent());
          }
        }
      } else {
        onFailed();
      }
      send();
    }

    @Override
    public void onDisconnected(long id, NodeName peer) {
      onFailed();
      send();
    }

    void onFailed() {
      about.forEach(read -> read.onFailed(to));
    }
  }
}
