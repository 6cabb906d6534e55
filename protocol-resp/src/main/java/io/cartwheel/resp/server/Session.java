package io.cartwheel.resp.server;

import io.cartwheel.cluster.environment.EventLoop;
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
import io.cartwheel.resp.server.flow.Eviction.Holder;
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
 * and decides when the socket is read. {@link SessionTurn} parses and begins the commands, and
 * {@link SessionClosing} ends the session. On its loop, unless said otherwise.
 */
final class Session implements SessionTurn.Host {
  private static final Logger LOG = LoggerFactory.getLogger(Session.class);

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
  private final SessionClosing closing;

  /** What the last turn has named. */
  private Wakeup awaited = Wakeup.INPUT;

  /** Whether it is having its turn. */
  private boolean running;

  /** Whether it has asked for a turn, which will come. */
  private boolean waiting;

  Session(
      Channel channel,
      SessionScheduler scheduler,
      NodeServices services,
      ClientState.Identity identity) {
    this.channel = channel;
    this.scheduler = scheduler;
    this.services = services;
    this.metrics = services.frontMetrics();
    this.caller =
        new SessionCaller(scheduler.pauses, services.clock(), metrics.connectionsAbandoned);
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
    this.closing = new SessionClosing(this, channel, caller, memory.parts, commands);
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

  SessionClosing closing() {
    return closing;
  }

  SessionShedding shedding() {
    return commands.shedding();
  }

  @Override
  public SessionCaller caller() {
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

  /** What decides whether it is evicted. From any thread, each number as of some moment. */
  Holder holder() {
    return new Holder(
        client.id(),
        budget.takenBytes(),
        watch.secondsStill(),
        memory.isMidRequest(),
        watch.silentMillis() >= SessionMemory.SILENT_MILLIS);
  }

  @Override
  public boolean reserveState(long bytes) {
    return memory.reserveState(bytes);
  }

  /** Bytes have arrived. */
  void onBytes(ByteBuf bytes) {
    metrics.inputBytes.inc(bytes.readableBytes());
    metrics.reads.inc();
    if (!isClosing()) {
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

  void onClosed() {
    closing.onSocketClosed();
    scheduler.remove(this);
    count();
  }

  @Override
  public boolean isHeldUp() {
    return scheduler.pauses.isWaking() || services.coordinator().awaitsLease();
  }

  @Override
  public void hangUp() {
    output.lingerAtClose();
    closing.drain();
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
    closing.disconnect();
  }

  @Override
  public void closeAfterReplies() {
    closing.closeAfterReplies();
  }

  @Override
  public void onBlocked() {
    commands.onBlocked();
    count();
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
    long bytes = budget.takenBytes() + replyBytes;
    breakOff("takes " + bytes + " bytes and memory is short (clients.max-memory)");
  }

  @Override
  public void breakOff(String reason) {
    LOG.warn("client {} {}; disconnected", client.identity.address(), reason);
    disconnect();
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
    if (!waiting
        && (input.isReadable() || mayBegin || closing.phase() != SessionClosing.Phase.OPEN)) {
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
    closing.beforeTurn();
    try {
      awaited = turn.run(most);
      waiting = awaited.isQueued();
      closing.dropIfGone();
    } finally {
      running = false;
    }
    pauseOrRead();
    closing.afterTurn();
    count();
  }

  @Override
  public boolean isClosing() {
    return !closing.phase().parsesCommands();
  }

  @Override
  public boolean isGone() {
    return closing.phase() == SessionClosing.Phase.GONE;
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
    if (closing.isSocketClosed()) {
      // Not just once: commands may still be carried out after the connection has closed.
      monitor.end();
      client.onClosed();
      if (isClosing()) {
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
    String reason =
        watch.onSecond(hasCommands, client.transaction().sizeBytes(), client.isSubscribed());
    memory.onSecond(watch.silentMillis(), awaited);
    pushes.onSecond();
    if (reason != null && !isClosing()) {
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
    if (isIdle || closing.isOverdue(watch.secondsStill())) {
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
