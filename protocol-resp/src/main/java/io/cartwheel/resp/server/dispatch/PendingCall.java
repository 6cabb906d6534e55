package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.acl.Account;
import io.cartwheel.resp.acl.Permissions;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.collection.KeyPipelines;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.Recipient;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.command.session.Transaction;
import io.cartwheel.resp.command.session.WatchedKeys;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.RespLimits;
import io.cartwheel.resp.push.Tracker;
import io.cartwheel.resp.server.dispatch.Authorization.Stage;
import io.cartwheel.resp.server.flow.ClientBudget;
import io.cartwheel.resp.server.io.ReplyItems;
import io.cartwheel.resp.server.io.SessionOutput;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One command of a session, from its last byte to its reply. */
public final class PendingCall extends Ticket
    implements Call, Transaction.Command, Recipient, ClientBudget.Taker {
  private static final int LONG_BYTES = 64 * 1024;

  /** What a command costs besides its words. */
  private static final int OVERHEAD_BYTES = 512;

  /** The same for one that waits for EXEC, and so has no request or reply of its own. */
  private static final int QUEUED_OVERHEAD_BYTES = 192;

  /** What each of its keys costs, besides what a word does, until it is answered. */
  private static final int KEY_OVERHEAD_BYTES = 160;

  private static final byte[][] NO_WORDS = {};

  /** How far a command has come. */
  enum State {
    /** It is among the commands that wait for their turn. */
    WAITING,
    /** It is being carried out. */
    BEGUN,
    /** Its reply is known, and waits for those before it. */
    ANSWERED,
    /** There was no room for its reply: it begins once more when it is the first. */
    POSTPONED,
    /** Its reply is an array whose items are made one by one, once it is the first. */
    BY_ITEMS,
    /** It has thrown, and an error was put in its place: a reply that still comes is dropped. */
    FAILED
  }

  private final SessionCommands commands;
  private final @Nullable CommandSpec spec;
  private final byte[][] argv;
  private final int database;
  private final Account account;

  /** What an item of another command's reply does; null for a command of the client's. */
  private final @Nullable Plan item;

  /** For EXEC and WATCH; else null. */
  private final Transaction.@Nullable Block block;

  private final List<PendingCall> queued;

  final long bytes;

  /** About how much it moves through the cluster: its words, or the values that it reads. */
  long movedBytes;

  /** Whether its reply may be as long as values are. */
  final boolean answersValues;

  State state = State.WAITING;
  long begunNanos;

  /** The version that its reply is written in. */
  int protocolVersion;

  /** Its place among the commands of its session, from 1. */
  long number;

  /** Whether what it reads has to be tracked, and is not yet. */
  boolean needsTracking;

  /** If it reads a key that its connection watches: those keys, which learn what it has read. */
  @Nullable WatchedKeys watched;

  /** The rights that have allowed it, so that it is checked again only if they have changed. */
  @Nullable Permissions checkedAgainst;

  /** Whether it is a command of a MULTI. */
  boolean isQueued;

  /** Whether it stays out of batches, because one has failed or has ended at this command. */
  boolean runsAlone;

  /** The error that it got in a batch, and is answered with when its turn comes; else null. */
  @Nullable Reply verdict;

  /** Null unless it is repeated because its batch has ended in doubt. */
  @Nullable BatchRetry retry;

  /** A plan that was made for a batch, and that {@link #plan} returns instead of a new one. */
  private @Nullable Plan prepared;

  /** As {@link #detach}. */
  boolean isDetached;

  boolean isShownToMonitors;

  /** The number of its line in the audit log; 0 for none. */
  long auditSequence;

  /** Whether CLIENT REPLY suppresses its reply. */
  public boolean silent;

  /** Whether it has been logged that it gets no answer. */
  boolean slowReported;

  @Nullable Reply reply;
  long replyBytes;

  /** The items of its reply, if that is made by items; else null. */
  @Nullable ReplyItems items;

  /** Those that it is one of, or a page of; else null. */
  @Nullable ReplyItems partOf;

  /** Whether it is to be told once there is room for its reply. */
  boolean awaitsBudget;

  /** Room that has been taken for its reply since. */
  long budgetBytes;

  /**
   * @param spec null for what is no command, and is answered with an error
   */
  PendingCall(SessionCommands commands, @Nullable CommandSpec spec, byte[][] argv) {
    this(commands, spec, argv, databaseOf(commands, spec, argv), null);
  }

  private PendingCall(
      SessionCommands commands,
      @Nullable CommandSpec spec,
      byte[][] argv,
      int database,
      @Nullable Plan item) {
    super(
        spec == null ? Order.READING : spec.orderOf(argv),
        spec != null && spec.isWrite(),
        keysOf(spec, argv, database));
    this.commands = commands;
    this.spec = spec;
    this.argv = argv;
    this.database = database;
    this.account = commands.client().login().account();
    this.item = item;
    this.block = null;
    this.queued = List.of();
    this.bytes = sizeOf(argv) + (long) KEY_OVERHEAD_BYTES * keys().size();
    Handler handler = spec == null || !spec.fits(argv.length) ? null : spec.handler();
    this.movedBytes = handler == null ? bytes : bytes * handler.amplification(argv);
    this.answersValues = spec != null && spec.answersValues(argv.length);
  }

  /**
   * EXEC or WATCH, ordered like a write of all these keys. A read that overtook a WATCH could
   * return an older value than the one that is watched.
   */
  PendingCall(
      SessionCommands commands,
      CommandSpec spec,
      byte[][] argv,
      List<Key> keys,
      Transaction.Block block) {
    super(orderOf(block), true, keys);
    this.queued = of(block.commands());
    this.commands = commands;
    this.spec = spec;
    this.argv = argv;
    this.database = commands.client().nextDatabase();
    this.account = commands.client().login().account();
    this.item = null;
    this.block = block;
    this.bytes = sizeOf(argv) + (long) KEY_OVERHEAD_BYTES * keys().size() + block.sizeBytes();
    this.movedBytes = bytes;
    this.answersValues = false;
  }

  private static int databaseOf(
      SessionCommands commands, @Nullable CommandSpec spec, byte[][] argv) {
    int database = commands.client().nextDatabase();
    return spec != null && isSelect(spec) && spec.fits(argv.length)
        ? commands.services().databases().afterSelect(argv[1], database)
        : database;
  }

  private static boolean isSelect(CommandSpec spec) {
    return spec.order() == Order.READING && spec.name().equals("select");
  }

  private static List<Key> keysOf(@Nullable CommandSpec spec, byte[][] argv, int database) {
    return spec != null
            && (spec.order() == Order.KEYS
                || spec.order() == Order.WAITING
                || spec.order() == Order.SCRIPT)
            && spec.fits(argv.length)
        ? spec.keysOf(argv, database)
        : List.of();
  }

  private static long sizeOf(byte[][] argv) {
    long size = OVERHEAD_BYTES;
    for (byte[] word : argv) {
      size += word.length + RespLimits.WORD_OVERHEAD_BYTES;
    }
    return size;
  }

  /** What it takes as a command of a transaction. */
  long queuedBytes() {
    return bytes - OVERHEAD_BYTES + QUEUED_OVERHEAD_BYTES;
  }

  /** The items of its reply; only if that is made by items. */
  @SuppressWarnings("NullAway")
  ReplyItems items() {
    return items;
  }

  /** The next item of its reply, as a command of its own. */
  PendingCall nextItem() {
    PendingCall next = new PendingCall(commands, spec, NO_WORDS, database, items().next());
    next.partOf = items;
    next.watched = watched;
    next.silent = silent;
    next.protocolVersion = protocolVersion;
    return next;
  }

  @Override
  boolean isPipelined() {
    return spec != null
        && watched == null
        && KeyPipelines.takes(spec, followsWrite)
        && !mayBlock()
        && order() == Order.KEYS
        && keys().size() == 1;
  }

  /** Two transactions are not the same command. */
  @Override
  @Nullable String runName() {
    return isExec() || name().equals("txn") ? null : name();
  }

  boolean isExec() {
    return block != null && name().equals("exec");
  }

  /** Whether it is an item of another's reply. */
  boolean isItem() {
    return item != null;
  }

  /** Not the client's: a later HELLO takes effect as soon as it is read. */
  @Override
  public int protocolVersion() {
    return protocolVersion;
  }

  @Override
  public Plan plan() {
    if (item != null) {
      return item;
    } else if (verdict != null) {
      return Plan.answering(verdict);
    } else if (retry != null) {
      return retry.nextPlan();
    } else if (prepared != null) {
      return prepared;
    }
    // It may have waited long: for EXEC, a pause, or a blocked command.
    Reply refusal = refusal(isQueued ? Stage.EXECUTING : Stage.ALONE);
    if (refusal != null) {
      return Plan.answering(refusal);
    }
    auditSequence = Authorization.audit(this, spec());
    Plan plan = spec().plan(this);

    Tracker tracker = client().tracker();
    return tracker.isNoLoop() ? TrackedCalls.signed(plan, tracker) : plan;
  }

  /** Makes its plan early; null if that throws, which is reported when it runs alone. */
  @Nullable Plan preparePlan() {
    try {
      prepared = plan();
    } catch (RuntimeException defect) {
      prepared = null;
    }
    return prepared;
  }

  /** It has to wait after all, and its rights or its script may change meanwhile. */
  void forgetPlan() {
    prepared = null;
    queued().forEach(PendingCall::forgetPlan);
  }

  boolean mayGetPushes() {
    return commands.client().isSubscribed() || client().tracker().mode() != null;
  }

  boolean hasUnchangedRights() {
    return account.permissions() == checkedAgainst;
  }

  /** Why its user may not run it now; null if it may. */
  Reply.@Nullable Error refusal(Stage stage) {
    Permissions permissions = account.permissions();
    if (commands.services().acl().store().isMissing()) {
      return Authorization.NO_USERS;
    } else if (permissions == checkedAgainst) {
      return null;
    }
    Reply.Error refusal = Authorization.refusal(this, spec(), permissions, stage);
    checkedAgainst = refusal == null ? permissions : null;
    return refusal;
  }

  /** Whether it reads keys and does nothing else, so that it may be carried out once more. */
  boolean isRead() {
    return spec != null && block == null && order() == Order.KEYS && !spec.isWrite();
  }

  /** Whether it has yet to begin, or to begin once more. */
  boolean isToBegin() {
    return state == State.WAITING || state == State.POSTPONED || state == State.BY_ITEMS;
  }

  /**
   * Whether it concerns more than this connection and this node, and ends in time even while a node
   * is silent.
   */
  public boolean travels() {
    return spec != null
        && spec.order() != Order.READING
        && spec.order() != Order.LOCAL
        && spec.order() != Order.ADMIN
        && spec.order() != Order.MESSAGE
        && !mayBlock()
        && !isDetached
        && !isInBatch;
  }

  @Override
  public void detach() {
    commands.onDetached(this);
  }

  /** Whether its client decides how long it takes. */
  boolean mayBlock() {
    return order() == Order.WAITING;
  }

  /**
   * How much it moves, if that is so much that only a few such commands may be under way at once;
   * else 0.
   */
  public long longBytes() {
    return movedBytes > LONG_BYTES ? movedBytes : 0;
  }

  /** Whether the time it takes shows how busy the cluster is: it is known how many steps it has. */
  boolean isMeasure() {
    return spec().order() == Order.KEYS && keys().size() > 0 && longBytes() == 0 && verdict == null;
  }

  /**
   * How many commands it counts as: one for each key that it works on at once; a script is one
   * request.
   */
  int weight() {
    return order() == Order.SCRIPT ? 1 : Math.max(1, Math.min(keys().size(), Plan.Each.AT_ONCE));
  }

  /** How many times it works on as many keys as it does at once. */
  int steps() {
    return Math.max(1, (keys().size() + Plan.Each.AT_ONCE - 1) / Plan.Each.AT_ONCE);
  }

  /** What was called; only if there is such a command. */
  @SuppressWarnings("NullAway")
  CommandSpec spec() {
    return spec;
  }

  @Override
  public String name() {
    return spec().name();
  }

  @Override
  public int database() {
    return database;
  }

  @Override
  public boolean coversAllKeys() {
    return order() == Order.ALL;
  }

  @Override
  public boolean isAdministrative() {
    return !spec().hasKeys() && spec().aclCategories().contains("admin");
  }

  @Override
  public boolean isWrite() {
    return spec().isWrite();
  }

  @Override
  public byte[][] argv() {
    return argv;
  }

  /**
   * Whether it writes a key that its connection tracks. Word from an owner may then overtake its
   * reply, which in Redis comes first. One that blocks does not count: invalidations must not wait
   * that long.
   */
  boolean invalidatesOwn() {
    Tracker tracker = client().tracker();
    return tracker.mode() != null
        && !mayBlock()
        && keysIf("write").stream().anyMatch(tracker::watches);
  }

  /** Its keys if it has this flag; for EXEC, those of such commands. */
  List<Key> keysIf(String flag) {
    return spec().has(flag)
        ? keys()
        : queued().stream()
            .filter(one -> one.spec().has(flag))
            .flatMap(one -> one.keys().stream())
            .toList();
  }

  /** What it carries out if it is an EXEC. */
  List<PendingCall> queued() {
    return queued;
  }

  /** The commands of a transaction, as the session has put them there. */
  static List<PendingCall> of(List<Transaction.Command> queued) {
    return queued.stream().map(PendingCall.class::cast).toList();
  }

  /**
   * By its keys, or like a script if it publishes or runs one. It runs alone if one of its commands
   * may change what later ones mean. A SELECT does: their database depends on whether EXEC runs it.
   */
  private static Order orderOf(Transaction.Block block) {
    Order order = Order.KEYS;
    for (Transaction.Command command : block.commands()) {
      PendingCall one = (PendingCall) command;
      if (one.order() == Order.MESSAGE || one.order() == Order.SCRIPT || one.mayBlock()) {
        order = Order.SCRIPT;
      } else if (one.order() != Order.KEYS
          && (one.order() != Order.READING || isSelect(one.spec()))) {
        return Order.ALONE;
      }
    }
    return order;
  }

  @Override
  public Transaction.Block block() {
    return block == null ? Call.super.block() : block;
  }

  @Override
  public Client client() {
    return commands.client();
  }

  @Override
  public Account account() {
    return account;
  }

  @Override
  public Services services() {
    return commands.services();
  }

  @Override
  public void onCapacity(long replyBudget) {
    commands.loop().execute(() -> commands.onReplyBudget(this, replyBudget));
  }

  @Override
  public void acceptArray(List<? extends Plan> plans) {
    commands.loop().execute(() -> commands.onReplyByItems(this, new ReplyItems(plans)));
  }

  @Override
  public void acceptPages(Plan.Pages pages) {
    commands.loop().execute(() -> commands.onReplyByPages(this, pages));
  }

  @Override
  public void accept(Reply answer) {
    if (commands.loop().inLoop()) {
      commands.onReply(this, answer);
      return;
    }
    // Values must not pile up on their way from loop to loop either.
    long size = SessionOutput.sizeOf(answer);
    boolean asks = size > SessionCommands.LONG_REPLY_BYTES && isRead() && budgetBytes == 0;
    if (!asks) {
      commands.loop().handOver(() -> commands.onReply(this, answer));
    } else if (commands.takeAhead(size)) {
      commands
          .loop()
          .execute(
              () -> {
                commands.onReplyBudget(this, size);
                commands.onReply(this, answer);
              });
    } else {
      commands.loop().execute(() -> commands.onReplyOverBudget(this, size));
    }
  }
}
