package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.inspect.KeySample;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.session.Transaction;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.control.NodeServices;
import io.cartwheel.resp.server.dispatch.Authorization.Stage;
import io.cartwheel.resp.server.flow.SessionScheduler;
import io.cartwheel.resp.server.io.SessionOutput;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What becomes of the commands of one session as they are parsed: each is refused, queued for EXEC,
 * kept for the end of a pause, or takes its place in the {@link CommandOrder}, from where {@link
 * SessionCommands} carries it out. On the session's loop.
 */
public final class SessionIntake {

  private static final Logger LOG = LoggerFactory.getLogger(SessionIntake.class);

  private static final Reply QUEUED = new Reply.Simple("QUEUED");
  private static final Reply TOO_LONG =
      Reply.err("transaction is too long; its commands may take half of clients.max-memory");

  private final Connection connection;
  private final ClientState client;
  private final SessionScheduler scheduler;
  private final NodeServices services;
  private final CommandObserver observer;
  private final CommandOrder order;
  private final SessionReplies replies;
  private final SessionCommands commands;

  /** The keys of the plain reads that have just been parsed. */
  private final List<Key> reads = new ArrayList<>(0);

  private final PausedCall paused;
  private final KeySample.Tap hotKeys;

  public SessionIntake(
      Connection connection,
      SessionScheduler scheduler,
      CommandOrder order,
      SessionReplies replies,
      SessionCommands commands) {
    this.connection = connection;
    this.client = commands.running.client;
    this.scheduler = scheduler;
    this.services = connection.services();
    this.observer = commands.running.observer;
    this.order = order;
    this.replies = replies;
    this.commands = commands;
    this.paused = new PausedCall(services.pause(), client, order);
    this.hotKeys = services.ring().hotKeys().sample().newTap(client.id());
  }

  /** As {@link CommandOrder#isHeld}. */
  public boolean isHeld() {
    return order.isHeld();
  }

  /** How many commands that read one key have been parsed since {@link #onParsed}. */
  public int reads() {
    return reads.size();
  }

  /** No more are parsed for now: the rows of those reads are fetched from memory together. */
  public void onParsed() {
    if (reads.size() > 1) {
      services.coordinator().expect(reads);
    }
    reads.clear();
  }

  /** A command has been parsed. */
  public void onWords(byte[][] argv) {
    CommandSpec spec = services.commands().resolve(argv);
    if (spec == null && Refusals.isHttp(argv)) {
      LOG.warn(
          "possible security attack: {} sent {}, as a browser does; disconnected",
          client.identity.address(),
          Args.text(argv[0]));
      connection.disconnect();
      return;
    }
    PendingCall call = new PendingCall(commands.running, client, spec, argv);
    client.onCommand(spec == null ? "NULL" : spec.name(), scheduler.time.nanos());
    Reply.Error refusal =
        connection.caller().isAbandoned()
            ? Failures.ABANDONED
            : Refusals.of(spec, argv, client, services.commands());
    if (refusal == null) {
      refusal = call.refusal(client.transaction().isOpen() ? Stage.QUEUEING : Stage.ALONE);
    }
    if (refusal != null) {
      refuse(call, spec, Refusals.abort(client.transaction(), spec, refusal));
      return;
    }
    if (!paused.keep(call, !reads.isEmpty() || order.peek() != null)) {
      arrive(call);
    }
  }

  private void arrive(PendingCall next) {
    if (client.isProfiled()) {
      hotKeys.onCommand(next.keys(), !next.spec().has("readonly"), scheduler.time.nanos());
    }
    if (Refusals.isQueued(next.spec(), client)) {
      queue(next);
      return;
    }
    PendingCall call = next.spec().order() == Order.BLOCK ? withBlock(next) : next;
    call.arrivedNanos = scheduler.time.nanos();
    observer.onArrived(call);
    commands.shedding().onArrived(call);
    if (call.isRead()) {
      call.watched = client.transaction().watchedIfAnyOf(call.keys());
    }
    enter(call);
    if (call.spec().order() == Order.READING) {
      commands.execute(call);
    } else {
      call.precedence = precedenceOf(call);
      if (call.precedence == Precedence.ORDERED_READ) {
        commands.running.reads.onArrived(call);
      }
      order.arrive(call);
      commands.onArrived();
    }
    if (call.isRead() && call.keys().size() == 1) {
      reads.add(call.keys().get(0));
    }
  }

  /** EXEC or WATCH, with what it takes along. */
  private PendingCall withBlock(PendingCall call) {
    Transaction transaction = client.transaction();
    List<Key> keys = call.spec().keysOf(call.argv(), call.database());
    if (!keys.isEmpty()) {
      Transaction.Block watch = transaction.watch(keys);
      return new PendingCall(call, watch.isRefused() ? List.of() : keys, watch);
    }
    Transaction.Block block = transaction.take();
    return new PendingCall(call, block.keys(), block);
  }

  /** A command of a transaction waits for EXEC. */
  private void queue(PendingCall call) {
    boolean fits = client.transaction().add(call, call.queuedBytes());
    answerAtOnce(call, fits ? QUEUED : TOO_LONG);
  }

  /** The command that waits for the end of a pause: until then no more are wanted. */
  public PausedCall paused() {
    return paused;
  }

  /** Takes that command if the pause is over; returns whether it did. */
  public boolean resume() {
    PendingCall call = paused.release();
    if (call != null) {
      arrive(call);
    }
    return call != null;
  }

  /** Answers something that is no command. */
  public void refuse(String reason) {
    refuse(new PendingCall(commands.running, client, null, new byte[0][]), null, Reply.err(reason));
  }

  private void refuse(PendingCall call, @Nullable CommandSpec spec, Reply.Error reply) {
    observer.onRefused(spec, reply);
    client.transaction().onRefused();
    answerAtOnce(call, reply);
  }

  private void answerAtOnce(PendingCall call, Reply reply) {
    enter(call);
    call.moveTo(PendingCall.State.ANSWERED);
    replies.answer(call, reply, SessionOutput.sizeOf(reply));
  }

  private void enter(PendingCall call) {
    call.protocolVersion = client.protocolVersion();
    replies.enter(call);
  }

  private Precedence precedenceOf(PendingCall call) {
    if (call.order() != Order.KEYS) {
      return Precedence.NONE;
    }
    boolean isRead = call.isRead();
    return Precedence.of(
        services.coordinator().consistencyOf(call.keys()), isRead, !isRead && handsOver(call));
  }

  private static boolean handsOver(ParsedCommand call) {
    List<ParsedCommand> queued = call.queued();
    for (int i = 0; i < queued.size(); i++) {
      if (handsOver(queued.get(i))) {
        return true;
      }
    }
    return Precedence.isHandover(call.name());
  }
}
