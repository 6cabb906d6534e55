package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.StaleEpoch;
import io.cartwheel.cluster.replica.RowRanges;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.CallGroup;
import io.cartwheel.cluster.shard.Question;
import io.cartwheel.cluster.stream.Cursor;
import io.cartwheel.cluster.stream.PageStream;
import io.cartwheel.cluster.stream.StreamSource;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What all parts of an exchange with one peer share: its open questions, the rows taken and given,
 * and whether it is still running. On the shard's loop only.
 */
final class Conversation {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** A slice of background work, as {@code Admission} means it. */
  static final int ROWS_PER_PAUSE = 48;

  /** A walk at the peer can wait behind a full queue, and behind the peer's own walks. */
  private static final int WALKS_AHEAD = 2 * Comparer.MAX_WALKS;

  private final RepairPorts ports;
  private final RepairSettings settings;
  private final RepairMetrics metrics;
  private final NodeName peer;
  private final CallGroup calls;
  private Runnable onFailed = () -> {};
  private long progressNanos;
  private long patienceMillis;
  private final BitSet filling = new BitSet();

  /**
   * The streams and the walks of our own rows that are under way; neither is the peer's silence.
   */
  private int ownSteps;

  /** How many questions wait for a walk at the peer. */
  private int peerWalks;

  private long walkPatienceMillis;
  private long taken;
  private long given;

  Conversation(RepairPorts ports, RepairSettings settings, RepairMetrics metrics, NodeName peer) {
    this.ports = ports;
    this.settings = settings;
    this.metrics = metrics;
    this.peer = peer;
    this.calls = new CallGroup(ports.shard());
  }

  RepairPorts ports() {
    return ports;
  }

  NodeName peer() {
    return peer;
  }

  /** Sets what runs when the exchange fails. */
  void whenFailed(Runnable listener) {
    onFailed = listener;
  }

  boolean isEnded() {
    return calls.isClosed();
  }

  /** Ends the exchange early, unless it has ended already. */
  void fail() {
    if (!isEnded()) {
      end();
      onFailed.run();
    }
  }

  /** Ends the exchange; answers still to come are ignored. */
  void end() {
    calls.close();
  }

  /**
   * Whether there has been no progress for too long, allowing extra time for large rows under way.
   */
  boolean isSilent(long nowNanos) {
    long allowedMillis =
        settings.silenceMillis() + patienceMillis + (awaitsPeerWalk() ? walkPatienceMillis : 0);
    return ownSteps == 0 && nowNanos - progressNanos > allowedMillis * NANOS_PER_MILLI;
  }

  boolean awaitsPeerWalk() {
    return peerWalks > 0;
  }

  /**
   * Allows at least so much more silence while the peer walks its rows, up to a limit that lets a
   * lost answer be noticed.
   */
  void raiseWalkPatience(long millis) {
    long limitMillis = (long) WALKS_AHEAD * settings.silenceMillis();
    walkPatienceMillis = Math.max(walkPatienceMillis, Math.min(millis, limitMillis));
  }

  /**
   * Reads a page of our own versions, however long the walk has to wait for its turn. The peer
   * walks the same range next, so the time taken is the estimate for each walk in its queue.
   */
  void readVersions(StorageKey from, StorageKey to, int copies, Consumer<RowRanges.Page> then) {
    long begunNanos = ports.clock().monotonicNanos();
    ownSteps++;
    ports
        .replica()
        .ranges(ports.index())
        .versions(
            from,
            to,
            ports.keptIn(copies),
            page -> {
              ownSteps--;
              onProgress();
              long tookNanos = ports.clock().monotonicNanos() - begunNanos;
              raiseWalkPatience(WALKS_AHEAD * tookNanos / NANOS_PER_MILLI);
              then.accept(page);
            });
  }

  /** As {@link #ask}, for a question that the peer answers by a walk. */
  void askForWalk(LongFunction<Message> question, Consumer<Message.Reply> answer) {
    peerWalks++;
    ask(
        question,
        reply -> {
          peerWalks--;
          answer.accept(reply);
        });
  }

  /** Allows more time for a large row under way; negative once it has arrived or been given up. */
  void addPatience(long millis) {
    patienceMillis += millis;
  }

  void onProgress() {
    progressNanos = ports.clock().monotonicNanos();
  }

  /** Asks the peer; a question that cannot be sent ends the exchange. */
  void ask(LongFunction<Message> question, Consumer<Message.Reply> answer) {
    onProgress();
    if (!tryAsk(question, answer)) {
      fail();
    }
  }

  /**
   * Asks the peer.
   *
   * @return false if the question was certainly not sent, so that no answer will come
   */
  boolean tryAsk(LongFunction<Message> question, Consumer<Message.Reply> answer) {
    return calls.ask(
        new Question<>(peer, Message.Reply.class, question),
        CallGroup.NO_TIMEOUT,
        reply -> onReply(reply, answer),
        failure -> {
          if (failure != CallGroup.Failure.NOT_SENT) {
            fail();
          }
        });
  }

  private void onReply(Message.Reply reply, Consumer<Message.Reply> answer) {
    onProgress();
    if (reply instanceof StaleEpoch) {
      fail();
    } else {
      answer.accept(reply);
    }
  }

  /**
   * Runs {@code next} when background work may go on, unless the exchange has ended by then.
   *
   * @param rows how many have been compared or sent since the last pause: it grows with them
   */
  void afterPause(int rows, Runnable next) {
    Runnable unlessEnded =
        () -> {
          if (!isEnded()) {
            next.run();
          }
        };
    ports.shard().admission().onWork();
    // Well below the silence after which an exchange is given up.
    long pauseMillis =
        Math.min(
            settings.silenceMillis() / 4,
            (long) ports.shard().admission().pauseMillis() * rows / ROWS_PER_PAUSE);
    if (pauseMillis == 0) {
      ports.loop().execute(unlessEnded);
    } else {
      ports.loop().schedule(pauseMillis, unlessEnded);
    }
  }

  /** Whether a row that a peer read at this hybrid time, in milliseconds, may still be stored. */
  boolean isRecent(long readMillis) {
    return ports.hybrid().nowMillis() - readMillis <= settings.maxRowAgeMillis();
  }

  /** Merges rows of the peer into ours, in one commit. */
  void store(List<EntryId> entries, List<Row> rows, Runnable stored) {
    store(entries, rows, stored, null);
  }

  /**
   * @param tooLarge run first if {@link RowStore#refusesMerge} leaves a row out; null to store all
   */
  void store(List<EntryId> entries, List<Row> rows, Runnable stored, @Nullable Runnable tooLarge) {
    Durability durability = Durability.BUFFERED;
    for (EntryId entry : entries) {
      if (ports.ring().keyspaces().of(entry).fsync() == Keyspace.Fsync.ALWAYS) {
        durability = Durability.SYNCED;
      }
    }
    ports
        .replica()
        .rows(ports.index())
        .update(entries, own -> merged(entries, own, rows, tooLarge), durability, stored);
  }

  // A merge that changes nothing returns the very same row.
  @SuppressWarnings("ReferenceEquality")
  private List<StoredRow> merged(
      List<EntryId> entries, List<StoredRow> own, List<Row> rows, @Nullable Runnable tooLarge) {
    List<StoredRow> merged = new ArrayList<>(own.size());
    for (int i = 0; i < own.size(); i++) {
      StoredRow row = own.get(i).merge(rows.get(i));
      if (tooLarge != null
          && ports.replica().rows(ports.index()).refusesMerge(own.get(i).row(), row.row())) {
        tooLarge.run();
        row = own.get(i);
      }
      merged.add(row);
      if (row != own.get(i)) {
        taken++;
        count(entries.get(i), rows.get(i));
      }
    }
    return merged;
  }

  private void count(EntryId entry, Row row) {
    metrics.rows.inc();
    metrics.bytes.inc(KeyedRow.sizeOf(entry, row));
  }

  /**
   * Fetches all the peer's rows of a partition; the stream notices by itself if it falls silent.
   */
  void stream(SharedRows rows, Cursor cursor, Consumer<PageStream.End> onEnded) {
    ownSteps++;
    ports
        .streams()
        .add(
            new StreamSource(peer, rows.partition(), rows.epoch(), false),
            cursor,
            new PageStream.Caller() {
              @Override
              public boolean isWaiting() {
                return !isEnded();
              }

              @Override
              public void onStored(int count, long bytes) {
                taken += count;
                metrics.rows.inc(count);
                metrics.bytes.inc(bytes);
              }

              @Override
              public void onEnded(PageStream.End end) {
                ownSteps--;
                onProgress();
                if (!isEnded()) {
                  onEnded.accept(end);
                }
              }
            });
  }

  /** The peer fetches these partitions by itself, and wants no comparison of them meanwhile. */
  void onFilling(List<Integer> partitions) {
    partitions.forEach(filling::set);
  }

  boolean isFilling(int partition) {
    return filling.get(partition);
  }

  /** The peer has stored a row of ours. */
  void onGiven(EntryId entry, Row row) {
    given++;
    count(entry, row);
  }

  /** How many of the peer's rows have brought something new here. */
  long taken() {
    return taken;
  }

  /** How many of our rows the peer has stored. */
  long given() {
    return given;
  }
}
