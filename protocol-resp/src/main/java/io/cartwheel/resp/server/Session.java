package io.cartwheel.resp.server;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.resp.command.session.Client.ReplyMode;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.RespDecoder;
import io.cartwheel.resp.protocol.RespLimits;
import io.cartwheel.resp.push.Broadcast;
import io.cartwheel.resp.server.control.NodeServices;
import io.cartwheel.resp.server.dispatch.ClientState;
import io.cartwheel.resp.server.dispatch.CommandOrder;
import io.cartwheel.resp.server.dispatch.PendingCall;
import io.cartwheel.resp.server.dispatch.SessionCaller;
import io.cartwheel.resp.server.dispatch.SessionCommands;
import io.cartwheel.resp.server.dispatch.SessionIntake;
import io.cartwheel.resp.server.dispatch.SessionReplies;
import io.cartwheel.resp.server.dispatch.SessionShedding;
import io.cartwheel.resp.server.flow.ClientMemory;
import io.cartwheel.resp.server.flow.SessionBudget;
import io.cartwheel.resp.server.flow.SessionScheduler;
import io.cartwheel.resp.server.flow.Wakeup;
import io.cartwheel.resp.server.io.SessionInput;
import io.cartwheel.resp.server.io.SessionOutput;
import io.cartwheel.resp.server.io.SessionWatchdog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's connection, from its first byte to its last. It wires the session's parts together,
 * and decides when the socket is read and when it is closed. {@link SessionTurn} parses and begins
 * the commands. On its loop, unless said otherwise.
 */
final class Session implements SessionTurn.Host {
  private static final Logger LOG = LoggerFactory.getLogger(Session.class);

  /** A client that has taken nothing of its last replies for this long is not waited for. */
  private static final int CLOSE_SECONDS = 10;

  private final Channel channel;
  private final SessionScheduler scheduler;
  private final NodeServices services;
  private final FrontMetrics metrics;
  private final SessionCaller caller;
  private final ClientState client;
  private final SessionBudget budget;
  private final SessionInput input;
  private final SessionOutput output;
  private final SessionReplies replies;
  private final SessionCommands commands;
  private final SessionIntake intake;
  private final SessionPushes pushes;
  private final SessionMonitor monitor;
  private final SessionWatchdog watch;
  private final SessionMemory memory;
  private final SessionTurn turn;
  private final StuckDetector stuck;

  /** What the last turn has named. */
  private Wakeup awaited = Wakeup.INPUT;

  /** Whether it is having its turn. */
  private boolean running;

  /** Whether it has asked for a turn, which will come. */
  private boolean waiting;

  private boolean finishing;
  private boolean hasClosed;

  /** Whether the client has said, in good order, that it will send no more. */
  private boolean saidAll;

  /** Whether its next bytes may be a late retransmission: see {@link #onCutOff}. */
  private boolean mayBeLate;

  private volatile boolean closing;

  private volatile boolean gone;

  Session(
      Channel channel,
      SessionScheduler scheduler,
      NodeServices services,
      ClientState.Identity identity) {
    this.channel = channel;
    this.scheduler = scheduler;
    this.services = services;
    this.metrics = services.frontMetrics();
    this.caller = new SessionCaller(scheduler.pauses);
    ServerConfig config = services.config();
    long shareBytes = config.clientsMaxMemoryBytes() / 2;
    RespLimits wordLimits = config.wordLimits();
    this.client = new ClientState(this, identity, Math.max(shareBytes, wordLimits.commandBytes()));
    this.budget = new SessionBudget(scheduler, this::incompleteBytes, this::onMemory);
    this.input =
        new SessionInput(
            channel,
            scheduler,
            new RespDecoder(
                wordLimits, () -> !client.login().isAuthenticated(), scheduler.readBuffers),
            budget,
            this::await);
    this.output = new SessionOutput(channel, scheduler, metrics, this::onOutputSent);
    this.replies = new SessionReplies(output);
    CommandOrder order = new CommandOrder();
    this.commands = new SessionCommands(this, client, scheduler, order, replies, budget);
    this.intake = new SessionIntake(this, scheduler, order, replies, commands);
    this.pushes = new SessionPushes(this, client, scheduler.budget, replies, output);
    this.monitor = new SessionMonitor(this, replies, pushes);
    this.watch = new SessionWatchdog(config, input, output);
    this.memory =
        new SessionMemory(
            budget,
            new SessionMemory.Parts(client, input, intake.paused(), replies, pushes, output));
    this.turn =
        new SessionTurn(this, scheduler, intake, commands, memory, new ReplyCredit(memory, watch));
    this.stuck = new StuckDetector(memory.parts, commands);
  }

  private long incompleteBytes() {
    return memory.incompleteBytes();
  }

  private void onMemory() {
    pauseOrRead();
    await();
  }

  ClientState client() {
    return client;
  }

  SessionShedding shedding() {
    return commands.shedding();
  }

  @Override
  public Caller caller() {
    return caller;
  }

  @Override
  public EventLoop loop() {
    return scheduler.loop;
  }

  @Override
  public NodeServices services() {
    return services;
  }

  @Override
  public ClientMemory memory() {
    return memory.figures();
  }

  /** As {@link SessionMemory#pinnedBytes}. */
  long pinnedBytes() {
    return memory.pinnedBytes();
  }

  /** As {@link SessionMemory#executingBytes}. */
  long executingBytes() {
    return memory.executingBytes();
  }

  /** How much it takes of the room that all clients share. From any thread, as of some moment. */
  long takenBytes() {
    return budget.takenBytes();
  }

  /**
   * For how long it has been the client's turn, and nothing has moved. From any thread, as of some
   * moment.
   */
  int secondsStill() {
    return watch.secondsStill();
  }

  /** Bytes have arrived. */
  void onBytes(ByteBuf bytes) {
    metrics.inputBytes.inc(bytes.readableBytes());
    metrics.reads.inc();
    if (!closing) {
      if (input.isParsed()) {
        replies.onBurst();
      }
      input.add(bytes);
      if (input.queryBytes() + input.wordBytes() > services.config().queryBufferLimitBytes()) {
        metrics.connectionsClosedQuery.inc();
        breakOff("has sent more than client-query-buffer-limit allows");
        return;
      }
      await();
      pauseOrRead();
      count();
    }
  }

  /**
   * The connection is gone, and nobody takes the replies to what still runs. If it broke, commands
   * that have not begun never will: their client may have sent them again elsewhere, and later ones
   * after them. But if the client had said that it would send no more, it may just have closed
   * without waiting for the replies, and all of them are carried out.
   */
  void onClosed() {
    hasClosed = true;
    if (!saidAll) {
      gone = true;
      if (mayHaveTimedOut()) {
        caller.onAbandoned();
      }
    }
    if (gone) {
      closing = true;
      drop();
    }
    scheduler.remove(this);
    count();
  }

  /**
   * The client sends no more; what it has sent is answered, then the connection is closed. But a
   * client that has closed while this node could not answer may have given its commands up, so
   * those that have not begun, or need a new attempt, get an error.
   */
  void onInputEnd() {
    if (caller.isAbandoned()) {
      return;
    }
    if (saidAll || !(mayBeLate || mayHaveTimedOut())) {
      saidAll = true;
    } else {
      if (!input.isParsed() || replies.first() != null) {
        metrics.connectionsAbandoned.inc();
      }
      caller.onAbandoned();
    }
    finish();
  }

  private boolean mayHaveTimedOut() {
    return isHeldUp() || shedding().isStuckInOutage();
  }

  @Override
  public boolean isHeldUp() {
    return scheduler.pauses.isWaking() || services.coordinator().awaitsLease();
  }

  /**
   * The node has begun shedding. An unused connection stays open, since it may be an operator's. If
   * the cut has hit its client too, its first command can arrive long after that has given up.
   */
  void onCutOff() {
    mayBeLate = !shedding().usesData();
    shedding().onCutOff();
  }

  @Override
  public void hangUp() {
    output.lingerAtClose();
    finish();
  }

  @Override
  public boolean isClosed() {
    return !channel.isActive();
  }

  /** Calls {@code action} when the connection is closed. From any thread. */
  void onceClosed(Runnable action) {
    channel.closeFuture().addListener(done -> action.run());
  }

  @Override
  public void disconnect() {
    closing = true;
    gone = true;
    var _ = channel.close();
  }

  /** No more bytes are read; what was read is answered, then the connection is closed. */
  private void finish() {
    finishing = true;
    input.end();
    await();
  }

  @Override
  public void closeAfterReplies() {
    closing = true;
    input.end();
  }

  /**
   * CLIENT KILL: closes the connection at once, except that replies still leave if they can do so
   * at once. What has not begun never will. From any thread.
   */
  void kill() {
    scheduler.loop.execute(() -> {
      closeAfterReplies();
      gone = true;
      drop();
      if (output.isStuck()) {
        disconnect();
      } else {
        output.closeWhenSent();
      }
    });
  }

  @Override
  public void onBlocked() {
    commands.onBlocked();
    review();
  }

  @Override
  public void review() {
    input.setLimits(services.config().wordLimits());
    commands.reviewBlocked();
    if (!client.mayGoOnListening()) {
      client.subscriptions().end();
      monitor.end();
      closeAfterReplies();
    } else if (client.login().account().isDeleted()) {
      closeAfterReplies();
    }
    await();
  }

  /** Closes the connection at once because memory is short. From any thread. */
  void evict() {
    evict(0);
  }

  @Override
  public void evict(long replyBytes) {
    metrics.connectionsEvicted.inc();
    long bytes = takenBytes() + replyBytes;
    breakOff("takes " + bytes + " bytes and memory is short (clients.max-memory)");
  }

  @Override
  public void breakOff(String reason) {
    LOG.warn("client {} {}; disconnected", client.identity.address(), reason);
    disconnect();
  }

  /** Forgets what has not begun. */
  private void drop() {
    intake.paused().drop();
    commands.drop();
    input.drop();
  }

  @Override
  public void onReplyMode(ReplyMode mode) {
    commands.onReplyMode(mode);
  }

  @Override
  public void onMonitor(boolean on) {
    PendingCall call = commands.executing();
    if (on && call != null) {
      monitor.begin(call);
    } else {
      monitor.end();
    }
  }

  @Override
  public void onAnswered() {
    if (!running) {
      replies.send();
      await();
      count();
    }
  }

  /** Asks for a turn if there is something to do in it. */
  @Override
  public void await() {
    boolean mayBegin = commands.peek() != null || commands.isByItems() || intake.paused().isThere();
    if (!waiting && (input.isReadable() || mayBegin || closing || finishing)) {
      waiting = true;
      scheduler.await(this);
    }
  }

  /**
   * It is this session's turn: takes all steps that can be taken now, also those that become
   * possible because a command is answered at once.
   *
   * @param most how many commands that travel may begin
   */
  @Override
  public void take(int most) {
    running = true;
    mayBeLate &= input.isParsed();
    try {
      awaited = turn.run(most);
      waiting = awaited.isQueued();
      if (gone) {
        drop();
      }
    } finally {
      running = false;
    }
    pauseOrRead();
    if (finishing && client.blocking().isOn()) {
      // It might wait for ever, for a client that has probably gone. Redis, too, hangs up.
      kill();
    }
    boolean allRead = closing || (finishing && input.isParsed() && !intake.paused().isThere());
    if (allRead && replies.first() == null) {
      closing = true;
      input.drop();
      output.closeWhenSent();
    }
    count();
  }

  @Override
  public boolean isClosing() {
    return closing;
  }

  @Override
  public boolean isGone() {
    return gone;
  }

  /**
   * Reads the socket as long as commands are wanted and there is room. A client that takes no
   * replies may be one that sends all its commands before it reads any: it is read on while its
   * commands cannot run, because it would wait for ever otherwise.
   */
  private void pauseOrRead() {
    boolean enough = input.hasEnough();
    boolean seeksEnd =
        enough && isHeldUp() && input.maySeekEnd(services.config().queryBufferLimitBytes());
    boolean awaitsClient = watch.isDeaf() && !replies.isExecuting() && !awaited.isQueued();
    boolean pause = (enough && !awaitsClient && !seeksEnd) || !memory.mayRead();
    input.pause(pause);
    if (pause || enough) {
      scheduler.watch(this);
    }
  }

  /** Some output has left. */
  private void onOutputSent() {
    await();
    count();
  }

  @Override
  public void onTick() {
    watch.onTick();
    pauseOrRead();
    await();
  }

  @Override
  public void push(long sizeBytes, Supplier<@Nullable Reply> push) {
    pushes.offer(sizeBytes, push);
  }

  @Override
  public void deliver(Broadcast message, Supplier<@Nullable Reply> push) {
    pushes.deliver(message, push);
  }

  @Override
  public void count() {
    if (hasClosed) {
      // Not just once: commands may still be carried out after the connection has closed.
      monitor.end();
      client.onClosed();
      if (closing) {
        memory.onEnded();
      }
    }
    memory.count();
  }

  @Override
  public void onSecond(long slowMillis) {
    commands.reportSlow(slowMillis);
    rescueIfStuck();
    boolean hasCommands = replies.first() != null;
    String reason = watch.onSecond(hasCommands, client.isSubscribed());
    memory.onSecond(watch.silentMillis(), awaited);
    pushes.onSecond();
    if (reason != null && !closing) {
      metrics.connectionsClosedOutput.inc();
      breakOff(reason);
    }
    long idleTimeoutMillis = services.config().idleTimeoutMillis();
    boolean isIdle =
        !hasCommands
            && !waiting
            && !intake.paused().isThere()
            && !monitor.isOn()
            && !client.isSubscribed()
            && input.isParsed()
            && idleTimeoutMillis > 0
            && watch.silentMillis() >= idleTimeoutMillis;
    if (isIdle || (closing && watch.secondsStill() > CLOSE_SECONDS)) {
      disconnect();
    }
  }

  /** Another turn mends a lost wake-up. Otherwise a close spares the client an endless wait. */
  private void rescueIfStuck() {
    int seconds = stuck.onSecond(awaited, waiting);
    if (seconds == 1) {
      metrics.connectionsStuck.inc();
      LOG.error(
          "client {} is stuck, which is a defect: it waits for {} with {} commands unanswered",
          client.identity.address(),
          awaited,
          replies.count());
      waiting = true;
      scheduler.await(this);
    } else if (seconds > 1) {
      breakOff("is still stuck");
    }
  }
}
