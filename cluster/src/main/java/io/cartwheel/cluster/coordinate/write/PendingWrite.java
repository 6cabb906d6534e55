package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message.Write;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.RequestEvents;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A write at its coordinator, from its arrival to its answer. */
final class PendingWrite {
  /** How far its coordinator has come with it. */
  enum Stage {
    /** It waits for its turn, or is being stamped. */
    TO_BE_STAMPED,
    /** It is answered when enough owners have stored its rows. */
    STAMPED,
    /** It has changed nothing, and is answered when what it saw is stored here. */
    UNCHANGED,
    /** It only reads, and must hear from more replicas. */
    TO_BE_ASKED
  }

  /** Who has let it in, and is told first when it ends. */
  interface Admission {
    void onEnded(PendingWrite write);
  }

  private static final byte[] NO_REPLY = new byte[0];

  /** What a write takes in memory besides its bytes. */
  private static final long OVERHEAD_BYTES = 256;

  private @Nullable Write write;
  private final List<? extends EntryId> entries;
  private @Nullable Update update;
  private final long refusedAfterNanos;
  private long answeredByNanos;
  private @Nullable Consumer<Ended> answer;

  /** Who else wants to know how it ends. */
  private List<Consumer<Ended>> others = List.of();

  private @Nullable Admission admission;
  private long roomBytes;

  /** When it was admitted, by the machine's clock. */
  long admittedNanos;

  private @Nullable Ended ended;

  Stage stage = Stage.TO_BE_STAMPED;

  /** Whether it is one of the writes that have been let into the queues. */
  boolean isQueued;

  /** Whether it is a query that goes to the first owner unless replicas agree with this one. */
  boolean isOnTrial;

  /** Whether it has come here because no earlier node could be reached, see {@link Handback}. */
  boolean isFirstInReach;

  /** Of the partition's entry when it began to wait for its turn; 0 before. */
  long epoch;

  /** Takes its events; null if nobody wants them. */
  @Nullable RequestEvents events;

  /** What the update replied when it was stamped. */
  private byte[] reply = NO_REPLY;

  /** Where the reply must find room; null if it goes to a client of this node. */
  private Replies.@Nullable Room replyRoom;

  private @Nullable NodeName forwarder;
  private long forwardId;

  /** Whether it turned out to change nothing after too few replicas had been asked. */
  private boolean onlyReads;

  private @Nullable Ended noSpace;

  /** Null unless it may still be {@linkplain #withdraw withdrawn}, for another way. */
  private @Nullable ClientWrite client;

  private @Nullable Owners owners;

  /**
   * @param refusedAfterNanos the write is not stamped after this, by the machine's monotonic clock
   * @param answeredByNanos the write is answered by this {@code RequestTime}, even if too few have
   *     stored it
   */
  PendingWrite(
      Write write,
      List<? extends EntryId> entries,
      @Nullable Update update,
      long refusedAfterNanos,
      long answeredByNanos) {
    this.write = write;
    this.entries = entries;
    this.update = update;
    this.refusedAfterNanos = refusedAfterNanos;
    this.answeredByNanos = answeredByNanos;
  }

  /**
   * A client's plain write, at its first owner: either it is stamped in this turn, or it is {@link
   * #withdraw withdrawn}.
   */
  static PendingWrite of(ClientWrite client, Owners owners, RequestShard shard) {
    WriteRequest request = client.request();
    long patienceNanos =
        shard.settings().requestTimeoutMillis(request.update().valueBytes())
            * CoordinatorSettings.NANOS_PER_MILLI;
    long machineNanos = client.begunMachineNanos();
    PendingWrite pending =
        new PendingWrite(
            new Write(
                request.kind(), request.past(), request.w(), client.id(), 0, Long.MAX_VALUE, false),
            request.entries(),
            request.update(),
            machineNanos + patienceNanos,
            shard.time().nanosAt(machineNanos) + patienceNanos - shard.settings().earlyNanos());
    pending.client = client;
    pending.owners = owners;
    pending.answer = client;
    return pending;
  }

  /** Whose write it is, if it may be {@linkplain #withdraw withdrawn}; else null. */
  @Nullable ClientWrite client() {
    return client;
  }

  /** The owners of what it writes, if they have been looked up in this turn; else null. */
  @Nullable Owners owners() {
    return owners;
  }

  /** It ends here before it has begun, and nobody is told. */
  void withdraw() {
    answer = null;
    end(Ended.refused(Outcome.NOT_SERVING));
  }

  /** The write itself; not to be asked for once it has ended. */
  @SuppressWarnings("NullAway")
  Write write() {
    return write;
  }

  /** What it writes, in the order in which its update decides. */
  List<? extends EntryId> entries() {
    return entries;
  }

  /** About how many bytes it takes until it ends. */
  long sizeBytes() {
    long bytes = OVERHEAD_BYTES + update().valueBytes();
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).key().length + entries.get(i).element().length;
    }
    return bytes;
  }

  /** Whether this node can execute it. */
  boolean isKnown() {
    return update != null;
  }

  /** The update that decides; only if it {@link #isKnown}, and not once it has ended. */
  @SuppressWarnings("NullAway")
  Update update() {
    return update;
  }

  long refusedAfterNanos() {
    return refusedAfterNanos;
  }

  long answeredByNanos() {
    return answeredByNanos;
  }

  /** Moves the time by which it is answered. */
  void answerBy(long nanos) {
    answeredByNanos = nanos;
  }

  byte[] reply() {
    return reply;
  }

  /**
   * A peer has forwarded it.
   *
   * @param id of the peer's message
   * @param room for the reply, which must find some here
   */
  void forwardedBy(NodeName peer, long id, Replies.Room room) {
    forwarder = peer;
    forwardId = id;
    replyRoom = room;
  }

  /** Which peer has forwarded it; null for none. */
  @Nullable NodeName forwarder() {
    return forwarder;
  }

  /** What the {@link #forwarder} is told if all goes well. */
  Message.Forwarded successFor(Ended success, HybridClock own) {
    return success.toMessage(forwardId, own);
  }

  /** It ends well, and the {@link #forwarder} knows. */
  void endKnown(Ended success) {
    answer = null;
    if (replyRoom != null) {
      replyRoom.giveBack();
    }
    end(success);
  }

  /**
   * The update has decided on its reply.
   *
   * @return false if there is no room for the reply; the write must then not be executed
   */
  boolean onDecided(byte[] decidedReply) {
    if (replyRoom != null && !replyRoom.take(decidedReply)) {
      return false;
    }
    reply = decidedReply;
    return true;
  }

  /** What its update has decided from {@code current} is stamped. */
  void onStamped(List<Reading> current, Update.Decision decision, long nowMillis) {
    if (events != null) {
      onStamped(update().events(current, decision, nowMillis));
    }
  }

  /** The same where the events are known. */
  void onStamped(List<Update.Event> happened) {
    if (events != null) {
      Runnable tell = events.onStamped(entries, happened);
      whenEnded(how -> tell.run());
    }
  }

  boolean isEnded() {
    return ended != null;
  }

  /** Whether it is not answered yet because too few owners have stored it. */
  boolean awaitsOwners() {
    return stage == Stage.STAMPED && ended == null;
  }

  /**
   * Whether it must hear from as many replicas as a read does, because its reply tells what is
   * there.
   */
  boolean needsRead() {
    return onlyReads || write().kind() == Write.Kind.READ_MODIFY_WRITE || isQuery();
  }

  boolean isQuery() {
    return write().kind() == Write.Kind.QUERY;
  }

  /** Whether it may begin together with an earlier write of its key. */
  boolean joins(PendingWrite first) {
    if (isOnTrial != first.isOnTrial) {
      return false;
    }
    return first.update().usesElements()
        ? write().kind() == Write.Kind.READ_MODIFY_WRITE || isQuery()
        : !update().usesElements();
  }

  /** Whether its deadline has passed, by either clock. */
  boolean isLate(long nowNanos, HybridClock clock) {
    return nowNanos > refusedAfterNanos || clock.now() > write().deadline();
  }

  void onOnlyReads() {
    onlyReads = true;
  }

  /** Whether disks have no room for a value that it would store. */
  boolean lacksSpace() {
    return noSpace != null;
  }

  /** How it ends if it {@link #lacksSpace}. */
  @SuppressWarnings("NullAway")
  Ended noSpace() {
    return noSpace;
  }

  /**
   * Disks have been checked, before the write is stamped.
   *
   * @param refusal as {@link #noSpace}; null if there is room
   */
  void onDisks(@Nullable Ended refusal) {
    noSpace = refusal;
  }

  /** It has been let in, and takes this much room until it ends. */
  void admittedBy(Admission by, long bytes) {
    admission = by;
    roomBytes = bytes;
  }

  /** The room that it takes until it ends. */
  long roomBytes() {
    return roomBytes;
  }

  /** Sets who passes the answer on; told before all others how the write ended. */
  void answerThrough(Consumer<Ended> listener) {
    answer = listener;
  }

  /** Calls {@code listener} when the write ends, or at once if it has ended. */
  void whenEnded(Consumer<Ended> listener) {
    if (ended != null) {
      listener.accept(ended);
    } else {
      others = others.isEmpty() ? new ArrayList<>(2) : others;
      others.add(listener);
    }
  }

  /** Tells everybody how it ended, and forgets what was to be written; later calls are ignored. */
  void end(Ended how) {
    if (ended == null) {
      ended = how;
      write = null;
      update = null;
      if (admission != null) {
        admission.onEnded(this);
      }
      if (answer != null) {
        answer.accept(how);
        answer = null;
      }
      others.forEach(listener -> listener.accept(how));
      others = List.of();
    }
  }
}
