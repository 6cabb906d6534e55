package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.PendingRequest;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.operation.Requester;
import io.cartwheel.cluster.message.ForwardMessages.Forward;
import io.cartwheel.cluster.message.ForwardMessages.Write;
import io.cartwheel.cluster.request.Publication;
import io.cartwheel.cluster.request.RequestEvents;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** One attempt of a write at its coordinator, from its admission to its answer. */
public final class PendingWrite extends PendingRequest {
  private final Write write;
  private final long epoch;
  private final long refusedAfterNanos;
  private final boolean isFirstInReach;

  /** Whether it turned out to change nothing after too few replicas had been asked. */
  private boolean onlyReads;

  private long forwardedDigest = Forward.NO_DIGEST;
  private boolean removesElements;
  private boolean isOnPack;
  private long paddedBytes;
  private boolean isExecuted;
  private boolean hasRows;
  private Publication.@Nullable Messages messages;
  private Publication publication = Publication.NONE;

  /**
   * How a write has come to this node.
   *
   * @param epoch of the partition's entry by which it was routed
   * @param isFirstInReach whether it came because no earlier node could be reached
   * @param refusedAfterNanos it is not executed after this, by the machine's monotonic clock
   * @param deadlineNanos it is answered by this {@code RequestTime}, even if too few have stored it
   */
  public record Arrival(
      long epoch, boolean isFirstInReach, long refusedAfterNanos, long deadlineNanos) {
    /** Of a write from this node, whose requester gives up at {@code giveUpNanos}. */
    public static Arrival local(
        RequestShard shard, long epoch, boolean isFirstInReach, long giveUpNanos) {
      long machineNanos = shard.time().machineNanos();
      return new Arrival(
          epoch,
          isFirstInReach,
          machineNanos + giveUpNanos - shard.time().nanosAt(machineNanos),
          giveUpNanos - shard.settings().earlyNanos());
    }
  }

  public PendingWrite(
      Write write, List<? extends EntryId> entries, Requester<?> requester, Arrival arrival) {
    super(entries, requester, arrival.deadlineNanos);
    this.write = write;
    this.epoch = arrival.epoch;
    this.refusedAfterNanos = arrival.refusedAfterNanos;
    this.isFirstInReach = arrival.isFirstInReach;
  }

  /** Whether it brings rows of another site. */
  public boolean isRemote() {
    return !isEnded() && requester().update() instanceof RemoteRows;
  }

  public Write write() {
    return write;
  }

  public long epoch() {
    return epoch;
  }

  public boolean isFirstInReach() {
    return isFirstInReach;
  }

  /** See {@link ForwardedDigest}. */
  long forwardedDigest() {
    return forwardedDigest;
  }

  public void setForwardedDigest(long digest) {
    forwardedDigest = digest;
  }

  public boolean usesElements() {
    return removesElements || isOnPack || requester().update().traits().has(Trait.USES_ELEMENTS);
  }

  /** Its key is packed. It runs on drafts, so that replicas swap the record without reading it. */
  public void onPack() {
    isOnPack = true;
  }

  /** It overwrites a collection that may have arrived in part, and must start again on drafts. */
  public void onRemovesElements() {
    removesElements = true;
  }

  /** The length of the strings that it would pad, while it waits for room for them; else 0. */
  public long paddedBytes() {
    return paddedBytes;
  }

  public void setPaddedBytes(long bytes) {
    paddedBytes = bytes;
  }

  /** Whether its result tells what is stored, so that it must hear from a read quorum. */
  public boolean needsRead() {
    return onlyReads || removesElements || write.kind().reads();
  }

  /** It has nothing to overwrite, and must start again to confirm that with a read quorum. */
  public void onOnlyReads() {
    onlyReads = true;
  }

  /** Whether it can be executed together with writes of elements. */
  public boolean mayRunOnDrafts() {
    return write.kind().reads() && !isRemote();
  }

  /** Whether it may begin together with an earlier write of its key. */
  public boolean joins(PendingWrite first) {
    if (isRemote() || first.isRemote()) {
      return false;
    }
    return first.usesElements() ? write.kind().reads() : !usesElements();
  }

  /** Whether its deadline has passed, by the machine's monotonic clock or by the hybrid one. */
  public boolean isLate(long machineNanos, long hybridTime) {
    return machineNanos > refusedAfterNanos || hybridTime > write.deadline();
  }

  /**
   * It has been executed.
   *
   * @param withRows false if it has changed nothing: it is answered once what it saw is stored here
   */
  public void onExecuted(boolean withRows) {
    isExecuted = true;
    hasRows = withRows;
  }

  public boolean isExecuted() {
    return isExecuted;
  }

  public boolean hasRows() {
    return hasRows;
  }

  /**
   * Whether this node lacks the memory for the messages of the write's result. The write is then
   * refused as too large, so that its client's node runs it as a transaction and keeps the
   * messages. A retry is never refused, because an earlier attempt may have taken effect.
   */
  public boolean exceedsBacklog(RequestEvents listeners) {
    return !write.retry() && listeners.isBacklogFull() && requester().hasMessages();
  }

  /** As {@link Requester#reserveReply}, with a receipt for the messages of its result. */
  public boolean reserveReply(RequestEvents listeners) {
    messages = requester().takeMessages(listeners);
    return requester().reserveReply();
  }

  /** Whether it has messages, or any of these keyspace events. */
  public boolean publishes(@Nullable List<Update.Event> events) {
    return messages != null || (events != null && !events.isEmpty());
  }

  /**
   * Its messages and keyspace events are published when it ends, and not before.
   *
   * @param isChanged takes the index of a key
   */
  public void publishAtEnd(
      RequestEvents listeners, @Nullable List<Update.Event> events, IntPredicate isChanged) {
    List<EntryId> changed = new ArrayList<>(entries().size());
    for (int k = 0; k < entries().size(); k++) {
      if (isChanged.test(k)) {
        changed.add(entries().get(k));
      }
    }
    Publication.Content content =
        new Publication.Content(
            entries(),
            events == null ? List.of() : events,
            messages == null ? List.of() : List.of(messages));
    publication = listeners.onStamped(content, changed);
  }

  @Override
  public void end(AttemptResult how) {
    Publication ending = publication;
    publication = Publication.NONE;
    messages = null;
    super.end(how);
    ending.end(how.isDone() ? Publication.Outcome.STORED : Publication.Outcome.UNCONFIRMED);
  }
}
