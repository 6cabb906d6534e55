package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.collection.KeyPipelines;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.Recipient;
import io.cartwheel.resp.command.session.Transaction;
import io.cartwheel.resp.command.session.WatchedKeys;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.dispatch.Authorization.Stage;
import io.cartwheel.resp.server.flow.ClientBudget;
import io.cartwheel.resp.server.io.ReplyItems;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one command, from its arrival to its reply. It extends the command rather than
 * holding it, so that a call is a single allocation. On the session's loop.
 */
public final class PendingCall extends ParsedCommand implements Recipient, ClientBudget.Taker {
  private static final int LONG_BYTES = 64 * 1024;
  private static final byte[][] NO_WORDS = {};

  enum State {
    /** The call waits for its turn. */
    WAITING,
    /**
     * The call waits for its turn, and must then have its keys tracked, by itself or by its batch.
     */
    UNTRACKED,
    /** The call has had its turn, and begins once the owners track its keys. */
    TRACKING,
    /** The call runs, alone or in a batch. */
    RUNNING,
    /**
     * The call runs, and no longer counts against the concurrency limit: see {@link Call#detach}.
     */
    DETACHED,
    /** The reply did not fit the memory budget. The call runs again when it is the oldest. */
    POSTPONED,
    /** The call is postponed and the oldest, and has asked to be told when memory is free. */
    AWAITING_MEMORY,
    /** The reply is made item by item, once the call is the oldest. */
    BY_ITEMS,
    /**
     * The reply is known, but is held for a {@link ReadOrder} or for the clients that it has woken.
     */
    HELD,

    /** The reply is known, and waits for the earlier replies. */
    ANSWERED,
    /** The call has thrown, and is answered with an error. A late reply is dropped. */
    FAILED;

    boolean isRunning() {
      return this == RUNNING || this == DETACHED;
    }

    /** Whether the call waits for nothing but the cluster. */
    boolean isUnderWay() {
      return isRunning() || this == HELD;
    }

    private boolean mayFollow(State before) {
      return switch (this) {
        case UNTRACKED -> before == WAITING;
        case TRACKING -> before == UNTRACKED;
        case RUNNING ->
            before == WAITING || before == UNTRACKED || before == TRACKING || before == POSTPONED;
        case WAITING, DETACHED -> before == RUNNING;
        case POSTPONED -> before.isUnderWay() || before == AWAITING_MEMORY;
        case HELD -> before.isRunning();
        case AWAITING_MEMORY -> before == POSTPONED;
        case BY_ITEMS, FAILED -> before.isRunning();
        case ANSWERED -> before.isUnderWay() || before == WAITING || before == BY_ITEMS;
      };
    }
  }

  /** Takes the events of a running call. Replies and memory may arrive on any thread. */
  interface Host {
    void accept(PendingCall call, Reply reply);

    void acceptItems(PendingCall call, ReplyItems items);

    void onCapacity(PendingCall call, long bytes);

    void onDetached(PendingCall call);

    void onCollected(PendingCall call, long bytes, Runnable proceed, Consumer<Reply> refuse);

    @Nullable ScriptListener newScriptListener();
  }

  /** One item or page of another call's reply. */
  record Item(ReplyItems whole, Plan plan) {}

  private final Host host;

  /** Null for a command of the client. */
  final @Nullable Item item;

  private State state = State.WAITING;
  long arrivedNanos;

  long begunNanos;

  /** About how many bytes the call moves through the cluster: its words, or the values it reads. */
  long movedBytes;

  /** The connection's watched keys if the call reads one of them; else null. */
  @Nullable WatchedKeys watched;

  /** Null unless the call is an ordered read. */
  @Nullable OrderedRead read;

  /** Null while the call may join a batch. */
  @Nullable SoloRun solo;

  boolean isShownToMonitors;

  /** Equal for commands that have arrived together. */
  long burst;

  /** The reply's version of RESP. A later HELLO changes the client's as soon as it is read. */
  int protocolVersion;

  /** Whether CLIENT REPLY suppresses the reply. */
  public boolean silent;

  @Nullable Reply reply;
  long replyBytes;

  /** The memory that is reserved for the reply. */
  long budgetBytes;

  /** Null unless the reply is made by items. */
  private @Nullable ReplyItems items;

  PendingCall(Host host, ClientState client, @Nullable CommandSpec spec, byte[][] argv) {
    super(client, spec, argv, databaseOf(client, spec, argv));
    this.host = host;
    this.item = null;
    Handler handler = spec == null || !spec.fits(argv.length) ? null : spec.handler();
    this.movedBytes = handler == null ? bytes : bytes * handler.amplification(argv);
  }

  /** EXEC or WATCH, with the commands or keys that it takes along. */
  PendingCall(PendingCall bare, List<Key> keys, Transaction.Block block) {
    super(bare, keys, block);
    this.host = bare.host;
    this.item = null;
    this.movedBytes = bytes;
  }

  private PendingCall(PendingCall owner, Item item) {
    super(owner.client(), owner.spec(), NO_WORDS, owner.database());
    this.host = owner.host;
    this.item = item;
    this.movedBytes = bytes;
    this.watched = owner.watched;
    this.silent = owner.silent;
    this.protocolVersion = owner.protocolVersion;
  }

  State state() {
    return state;
  }

  void moveTo(State next) {
    if (!next.mayFollow(state)) {
      throw new IllegalStateException(
          "command " + name() + " is " + state + ", and cannot become " + next);
    }
    state = next;
  }

  /** Whether the call has yet to begin, to begin again, or to begin further items. */
  boolean isToBegin() {
    return !state.isUnderWay() && state != State.ANSWERED && state != State.FAILED;
  }

  /** Whether the call has had no effect, also in a batch that has failed, and has no reply yet. */
  boolean isUntouched() {
    return (state == State.WAITING || state == State.UNTRACKED || state == State.TRACKING)
        && !isItem()
        && (solo == null || solo == SoloRun.USUAL);
  }

  void answerBy(ReplyItems all) {
    moveTo(State.BY_ITEMS);
    items = all;
  }

  /** Only in the state {@link State#BY_ITEMS}. */
  ReplyItems items() {
    return Objects.requireNonNull(items);
  }

  /** The next item of the reply, as a call of its own. */
  PendingCall nextItem() {
    return new PendingCall(this, new Item(items(), items().next()));
  }

  boolean isItem() {
    return item != null;
  }

  /** The plan for running the call outside a batch or transaction. */
  Plan planAlone() {
    Plan fixed = item != null ? item.plan : solo != null ? solo.nextPlan() : null;
    return fixed != null ? fixed : plan(Stage.ALONE);
  }

  @Override
  boolean isPipelined() {
    return watched == null
        && order() == Order.KEYS
        && keys().size() == 1
        && KeyPipelines.takes(spec(), followsWrite);
  }

  /**
   * Whether the call counts against the concurrency limit: it asks other nodes, and has a deadline.
   */
  public boolean travels() {
    return switch (spec().order()) {
      case READING, LOCAL, ADMIN, MESSAGE -> false;
      case KEYS, BLOCK, ALL, ALONE, SCRIPT, WAITING ->
          !mayBlock() && !isInBatch && state != State.DETACHED;
    };
  }

  /** {@link #movedBytes} if they are so many that only a few such calls may run at once; else 0. */
  public long longBytes() {
    return movedBytes > LONG_BYTES ? movedBytes : 0;
  }

  /** Whether the call's latency shows how busy the cluster is. */
  boolean isMeasure() {
    // An EXEC has this order unless it has a script, or a command that is not on keys.
    return (isExec() ? order() : spec().order()) == Order.KEYS
        && !keys().isEmpty()
        && longBytes() == 0
        && (solo == null || !solo.isRefusal());
  }

  /** The call's share of the concurrency limit: the number of requests that it makes at once. */
  int weight() {
    return order() == Order.SCRIPT ? 1 : Math.max(1, Math.min(keys().size(), Plan.Each.AT_ONCE));
  }

  /** How many rounds of requests the call's keys take. */
  int steps() {
    return Math.max(1, (keys().size() + Plan.Each.AT_ONCE - 1) / Plan.Each.AT_ONCE);
  }

  @Override
  public int protocolVersion() {
    return protocolVersion;
  }

  @Override
  public void onLongWait() {
    client().run(this::detach);
  }

  @Override
  public void onCollected(long partBytes, Runnable proceed, Consumer<Reply> refuse) {
    client().run(() -> host.onCollected(this, partBytes, proceed, refuse));
  }

  @Override
  public void onRepeatable(Plan plan) {
    solo = SoloRun.repetition(plan);
  }

  /** Whether the call can make its reply again, instead of keeping one that does not fit. */
  boolean isRepeatable() {
    // A batch bounds what it reads itself, and a repeated read would see its later writes.
    return !isInBatch && (isRead() || (solo != null && solo.isRepetition()));
  }

  @Override
  public void detach() {
    host.onDetached(this);
  }

  @Override
  public @Nullable ScriptListener newScriptListener() {
    return host.newScriptListener();
  }

  @Override
  public void onCapacity(long replyBudget) {
    host.onCapacity(this, replyBudget);
  }

  @Override
  public void accept(Reply answer) {
    host.accept(this, answer);
  }

  @Override
  public void acceptArray(List<? extends Plan> plans) {
    host.acceptItems(this, new ReplyItems(plans));
  }

  @Override
  public void acceptPages(Plan.Pages pages) {
    host.acceptItems(this, new ReplyItems(pages));
  }
}
