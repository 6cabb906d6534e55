package io.cartwheel.cluster.coordinate.transaction.lock;

import static io.cartwheel.cluster.coordinate.operation.CoordinatorSettings.NANOS_PER_MILLI;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages.ReadRow;
import io.cartwheel.cluster.message.ReadMessages.RowRead;
import io.cartwheel.cluster.message.TransactionMessages.Apply;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StringPatch;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Gets a string from its owners when a committed patch finds no base here. A shard pulls one string
 * at a time, in the order in which the patches came. So the patches that follow a missed one wait
 * for its transfer, and cause none of their own. On the shard's loop only.
 */
@NullMarked
final class BasePulls {
  /** The bytes of slices that may wait behind a pull. The sender of a further one retries. */
  private static final long MAX_WAITING_BYTES = 1 << 20;

  private record Waiting(
      Apply asked, KeyedRow patched, long deadlineNanos, Consumer<@Nullable Row> done) {}

  private final RequestShard shard;
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private boolean isPulling;

  BasePulls(RequestShard shard) {
    this.shard = shard;
  }

  /**
   * Returns false if too many are waiting already.
   *
   * @param done gets a whole row that includes the patched one; an empty row if no owner can
   *     rebuild that; or null if some owner has not answered
   */
  boolean tryAdd(Apply asked, KeyedRow patched, Consumer<@Nullable Row> done) {
    if (waitingBytes > MAX_WAITING_BYTES) {
      return false;
    }
    long timeoutMillis = shard.settings().requestTimeoutMillis(patched.mergedBytes());
    long deadlineNanos = shard.time().nanos() + timeoutMillis * NANOS_PER_MILLI;
    waiting.add(new Waiting(asked, patched, deadlineNanos, done));
    waitingBytes += asked.batchedBytes();
    pullNext();
    return true;
  }

  private void pullNext() {
    if (!isPulling && !waiting.isEmpty()) {
      isPulling = true;
      Waiting next = waiting.remove();
      waitingBytes -= next.asked.batchedBytes();
      new Pull(next).start();
    }
  }

  /** Asks for versions first, so that only one owner sends the string, and only a useful one. */
  private final class Pull extends Operation {
    private final Waiting request;
    private final StringPatch patch;
    private final Owners owners;

    /** The nodes whose versions can serve, and whose values have not been asked for. */
    private final ArrayDeque<NodeName> sources = new ArrayDeque<>();

    private int openCalls;
    private boolean isReading;
    private boolean hasAskedPeers;
    private boolean hasRereadOwnRow;
    private boolean isAnyUnheard;

    Pull(Waiting request) {
      super(BasePulls.this.shard);
      this.request = request;
      this.patch = Objects.requireNonNull(request.patched.patch());
      this.owners = shard.ring().owners(request.asked.partition(), request.asked.slice().copies());
    }

    /** This node comes first, because an earlier pull has often brought the base. */
    void start() {
      setTimer(request.deadlineNanos - shard.time().nanos());
      ask(shard.self(), true);
    }

    private void ask(NodeName node, boolean versionsOnly) {
      long id =
          call(
              node,
              (from, reply) -> onReply(from, reply, versionsOnly),
              call ->
                  new ReadRow(
                      call,
                      owners.partition(),
                      owners.epoch(),
                      request.patched.entry(),
                      versionsOnly,
                      true));
      isAnyUnheard |= id == 0;
      openCalls += id == 0 ? 0 : 1;
      isReading |= id != 0 && !versionsOnly;
    }

    private void onReply(NodeName from, Message.Reply reply, boolean versionsOnly) {
      closeCall(reply.id());
      openCalls--;
      isReading &= versionsOnly;
      if (!(reply instanceof RowRead read)) {
        isAnyUnheard = true;
      } else if (!versionsOnly) {
        Row whole = rebuiltFrom(read.row());
        if (whole != null) {
          finish(whole);
          return;
        }
      } else if (includesPatched(read.row()) || patch.baseIn(read.row()) != null) {
        addSource(from);
      }
      advance();
    }

    /** A patch that has only been overtaken has arrived here by the time that a peer answers. */
    private void addSource(NodeName node) {
      if (hasAskedPeers && !hasRereadOwnRow) {
        hasRereadOwnRow = true;
        sources.add(shard.self());
      }
      sources.add(node);
    }

    private void advance() {
      while (!isReading && !sources.isEmpty()) {
        ask(sources.remove(), false);
      }
      if (openCalls == 0 && !hasAskedPeers) {
        hasAskedPeers = true;
        owners.committed().stream()
            .filter(owner -> !owner.equals(shard.self()))
            .forEach(owner -> ask(owner, true));
      }
      if (openCalls == 0) {
        finish(isAnyUnheard ? null : Row.EMPTY);
      }
    }

    private boolean includesPatched(Row row) {
      return row.context().covers(request.patched.row().sibling(0));
    }

    private @Nullable Row rebuiltFrom(Row row) {
      if (includesPatched(row)) {
        return row;
      }
      Sibling base = patch.baseIn(row);
      return base == null ? null : patch.apply(request.patched.row(), base);
    }

    @Override
    protected void onTimer() {
      finish(null);
    }

    private void finish(@Nullable Row whole) {
      end();
      request.done.accept(whole);
      isPulling = false;
      pullNext();
    }
  }
}
