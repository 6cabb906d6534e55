package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One run of an {@link Action}. Keys are numbered from 0 as they come among the command's words,
 * the movable ones last; two numbers may mean the same key.
 */
public final class Step {
  /** So many elements a command removes in one step, if it can go on in another. */
  static final int SLICE = 8_192;

  private final Invocation invocation;
  private final WorkingSet workingSet;
  private final List<Draft> keys;
  private final @Nullable List<Update.Event> events;
  private final int firstEvent;
  private final boolean[] existed;

  /** How many replies of its listing are not wanted, if the step is for a page; else -1. */
  private long pageFrom = -1;

  private boolean isForOnePage;

  /** Null unless the step is one of a removal's several transactions. */
  private @Nullable RemovalPart part;

  /** Null unless the step is the try of a waiter. */
  private @Nullable BlockedAttempt turn;

  /** Set if the command is not over after this step; the action's own reply means nothing then. */
  private @Nullable UpdateResult unfinished;

  Step(Invocation invocation, WorkingSet workingSet) {
    this.invocation = invocation;
    this.workingSet = workingSet;
    this.keys = workingSet.drafts();
    this.events = workingSet.events();
    this.firstEvent = events == null ? 0 : events.size();
    this.existed = new boolean[keys.size()];
    for (int k = 0; k < existed.length; k++) {
      existed[k] = keys.get(k).type() != Draft.NONE;
    }
  }

  public int keyCount() {
    return invocation.places().length;
  }

  public Draft key(int number) {
    return keys.get(invocation.places()[number]);
  }

  /**
   * Whether a waiter must treat a key as empty, and not ask for its {@link #key}: the request has
   * come without it, or it is not the client's {@link BlockedAttempt}.
   */
  public boolean isHidden(int key) {
    int place = invocation.places()[key];
    return place < 0 || (turn != null && turn.hides(place));
  }

  /**
   * The elements of a key; none if it does not exist, or {@link #isHidden}.
   *
   * @throws ReplyException if it is of another type
   */
  public Elements elements(int key, ElementKind kind) throws ReplyException {
    if (isHidden(key)) {
      return keys.get(0).noElements(kind);
    }
    byte type = key(key).type();
    if (type != Draft.NONE && type != kind.type()) {
      throw new ReplyException(KeyUpdate.WRONG_TYPE);
    }
    return key(key).elements(kind);
  }

  /** As {@link WorkingSet#readUndeclared}; only for an action that says that it does this. */
  public void readUndeclared(List<Key> others, Consumer<Draft> reader) {
    workingSet.readUndeclared(others, reader);
  }

  /** Tells those who listen; that a key is new or has gone is told without this. */
  public void tell(int key, KeyEvent event) {
    if (events != null) {
      events.add(event.of(invocation.places()[key]));
    }
  }

  public ExecutionContext execution() {
    return keys.get(0).execution();
  }

  /** The time by which expiry is judged. */
  public long nowMillis() {
    return execution().nowMillis();
  }

  /** As they are set at the client's node. */
  public EncodingLimits limits() {
    return invocation.limits();
  }

  public boolean isResp3() {
    return invocation.protocolVersion() == 3;
  }

  /** Gives the same numbers when the action is run again. */
  public SplittableRandom random() {
    return execution().random();
  }

  /**
   * The whole reply of a command that only reads; to be returned as it is. For each page of a long
   * one the action runs again on a snapshot, and must come to the same listing.
   */
  public Reply list(Listing listing) {
    Thresholds<ClusterThreshold> thresholds = execution().coordinator().thresholds();
    if (pageFrom >= 0) {
      return listing.page(pageFrom, thresholds);
    } else if (isForOnePage && !listing.isOnePage(thresholds)) {
      return endWith(new UpdateResult.Unmet());
    }
    return invocation.isInTransaction() || listing.isOnePage(thresholds)
        ? listing.whole()
        : endWith(
            new UpdateResult.Paged(
                listing.shape().of(List.of()),
                (listing.to() - listing.from()) * listing.repliesEach(),
                Snapshot.take(keys).encode()));
  }

  /** Makes it a step that gives up at a listing of several pages. */
  Step forOnePage() {
    isForOnePage = true;
    return this;
  }

  /** Makes it the step that answers the page after so many replies. */
  Step forPage(long repliesBefore) {
    pageFrom = repliesBefore;
    return this;
  }

  /** Makes it one of a removal's several transactions. */
  Step asPart(RemovalPart ofRemoval) {
    part = ofRemoval;
    return this;
  }

  /**
   * Whether it is one of the several transactions of an {@link Action.Removal}. The words that it
   * gives to {@link #goOn} then stay at this node, so they may hold any {@link Bookmark}.
   */
  public boolean isPart() {
    return part != null;
  }

  /** Whether the key has lost its type since an earlier part, which leaves nothing to remove. */
  public boolean hasLostCollection(ElementKind kind) {
    return part != null && !part.isFirst() && key(0).type() != kind.type();
  }

  /** Whether the command has only this step, in a transaction. */
  public boolean isWhole() {
    return invocation.isInTransaction();
  }

  /** How many elements to change before {@link #goOn}; a transaction has only this step. */
  public long slice() {
    if (part != null) {
      return Math.min(SLICE, part.elements(execution()));
    }
    return invocation.isInTransaction() ? Long.MAX_VALUE : SLICE;
  }

  /** About how many bytes the elements of a {@link #slice} may have. */
  public long sliceBytes() {
    if (part != null) {
      return part.bytes(execution());
    }
    return invocation.isInTransaction() ? Long.MAX_VALUE : execution().coordinator().maxBytes() / 4;
  }

  /**
   * The command has done a {@link #slice}, and goes on in another step; to be returned as it is.
   *
   * @param soFar integers are added to the next reply, and items go before its own; else that one
   *     counts
   * @param argv of the same command on the same keys, for the rest
   */
  public Reply goOn(Reply soFar, byte[][] argv) {
    if (invocation.isInTransaction()) {
      throw new StepTooLarge();
    }
    return endWith(new UpdateResult.Partial(soFar, argv));
  }

  /**
   * The command has found nothing, and waits as its {@link Action#demand} says; to be returned as
   * it is. Such a command must neither {@link #list} nor {@link #goOn}.
   *
   * @param inTransaction the reply where it cannot wait; at the timeout it is the null array
   * @param argv of the same command on the same keys, for the next try
   */
  public Reply block(Reply inTransaction, byte[][] argv) {
    if (turn == null) {
      return invocation.isInTransaction() ? inTransaction : Reply.NULL_ARRAY;
    }
    return endWith(new UpdateResult.Blocked(turn.onBlocked(), argv));
  }

  /** A stream has more entries for the group than this command takes, so others are woken. */
  public void onBacklog(int key) {
    if (turn != null) {
      turn.onBacklog(invocation.places()[key]);
    }
  }

  /** Whether the command has blocked, and tries again. */
  public boolean hasWaited() {
    return turn != null && turn.hasWaited();
  }

  /** Makes it the try of a waiter. */
  Step inTurn(BlockedAttempt ofWaiter) {
    turn = ofWaiter;
    return this;
  }

  private Reply endWith(UpdateResult result) {
    unfinished = result;
    return Reply.NULL;
  }

  /** Ends the step, whose action has given this reply. */
  UpdateResult finish(Reply reply) {
    end();
    return unfinished != null ? unfinished : new UpdateResult.Done(reply);
  }

  private void end() {
    for (int k = 0; k < existed.length; k++) {
      keys.get(k).endCommand();
      boolean exists = keys.get(k).type() != Draft.NONE;
      if (events != null && exists != existed[k]) {
        events.add(placeOfEvent(events, k, exists), (exists ? KeyEvent.NEW : KeyEvent.DEL).of(k));
      }
    }
  }

  /** A key is new before all else that the command does to it, and gone right after that. */
  private int placeOfEvent(List<Update.Event> told, int key, boolean isNew) {
    IntStream own = IntStream.range(firstEvent, told.size()).filter(i -> told.get(i).key() == key);
    return (isNew ? own.min() : own.map(i -> i + 1).max()).orElse(told.size());
  }
}
