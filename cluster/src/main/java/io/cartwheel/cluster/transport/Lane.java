package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.format.StoredVersion;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.MessageCodec;
import io.cartwheel.cluster.message.Refusal;
import io.cartwheel.cluster.transport.frame.Frames;
import io.cartwheel.cluster.transport.frame.PeerChannel;
import io.cartwheel.cluster.transport.frame.TransportMetrics;
import io.cartwheel.cluster.transport.handshake.LinkClock;
import io.cartwheel.cluster.transport.loop.NettyEventLoop;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.MalformedException;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.socket.DuplexChannel;
import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One of the connections of a link, after the handshake. It lives on one loop; what other loops
 * want to send is handed over to it. Messages that are sent in one turn leave with one flush.
 */
final class Lane implements PeerChannel.Conversation {

  /** What a lane tells its link; called on the lane's loop. */
  interface Owner {
    /** A message has arrived; the owner says when it has been taken. */
    void onMessage(Arrival arrival);

    /** How many shards this node has. */
    int shards();

    /** Something has arrived. */
    void onHeard();

    /**
     * The lane is no longer usable.
     *
     * @param reason for the log
     */
    void onLaneLost(String reason);

    /** A cluster version whose messages the peer reads. */
    int clusterVersion();

    /** The share of all the link's lanes in the room for what is received; from any thread. */
    ReceiveBudget.Share share();
  }

  /**
   * A message that has arrived, and the room that it occupies until the loop that handles it has
   * taken it. A long one has its room already; a short one needs some only if it has to wait for
   * another loop. If there is none, the lane reads no further until the message has been taken.
   */
  final class Arrival {
    private final Message message;

    private final int bytes;
    private final boolean isLong;
    private boolean hasCapacity;
    private boolean waits;

    private Arrival(Message message, int bytes, boolean isLong) {
      this.message = message;

      this.bytes = bytes;
      this.isLong = isLong;
      this.hasCapacity = isLong;
    }

    Message message() {
      return message;
    }

    /** The loop on which it has arrived. */
    NettyEventLoop loop() {
      return loop;
    }

    /** It has to wait for another loop. */
    void onHandedOver() {
      waits = true;
      hasCapacity = hasCapacity || budgets.received().takeShort(bytes);
      if (!hasCapacity) {
        heldUp++;
        channel.pause();
      }
    }

    /** It has been taken; from any thread. */
    void onTaken() {
      if (isLong) {
        budgets.received().giveBack(owner.share(), bytes);
      } else if (hasCapacity) {
        budgets.received().giveBackShort(bytes);
      } else if (waits) {
        loop.execute(Lane.this::onCapacity);
      }
    }
  }

  /**
   * Room for what waits on all lanes of a node.
   *
   * @param sent for messages that wait to leave
   * @param received for messages that wait for their rest, or for their loop
   */
  record Budgets(ByteBudget sent, ReceiveBudget received) {}

  /** Longer than it takes to read what a socket holds. */
  private static final long DRAIN_MILLIS = 1_000;

  private final PeerChannel channel;
  private final NettyEventLoop loop;
  private final Owner owner;
  private final LinkClock clock;
  private final TransportMetrics metrics;
  private final Budgets budgets;
  private final LaneOutput output;
  private final Reassembly reassembly;
  private final LaneTls tls;
  private boolean open;
  private boolean lost;
  private boolean draining;

  /** How many messages wait for another loop without room of their own. */
  private int heldUp;

  private long latestTime;

  /** Whether the last frame was too far ahead, so that only a control message may pass. */
  private boolean isPeerAhead;

  private boolean hasDropped;

  /**
   * Takes over a channel whose handshake is done; only on its loop. Nothing flows before {@link
   * #open}.
   */
  Lane(
      LaneTls tls,
      Owner owner,
      LinkClock clock,
      TransportMetrics metrics,
      TransportSettings settings,
      Budgets budgets) {
    this.tls = tls;
    this.channel = tls.channel();
    this.loop = channel.loop();
    this.owner = owner;
    this.clock = clock;
    this.metrics = metrics;
    this.budgets = budgets;
    this.output =
        new LaneOutput(
            channel,
            metrics,
            new Outbox(
                channel.channel().alloc(),
                new ByteBudget(settings.maxQueueBytes()),
                budgets.sent(),
                clock::now));
    this.reassembly =
        new Reassembly(
            settings.maxMessageBytes(),
            budgets.received(),
            owner.share(),
            loop::execute,
            new Told());
    channel.settle();
    channel.pause();
    channel.converse(this);
  }

  NettyEventLoop loop() {
    return loop;
  }

  @Nullable SocketAddress remoteAddress() {
    return channel.channel().remoteAddress();
  }

  /** Lets messages flow both ways; only on the loop. */
  void open() {
    if (!lost) {
      open = true;
      encryptIfRequired();
      channel.resume();
      output.open();
    }
  }

  /** Switches to TLS if this node requires that; only on the loop. */
  void encryptIfRequired() {
    if (open && !lost) {
      tls.askIfRequired(() -> fail("it did not switch to TLS in time"));
    }
  }

  /** From any thread. */
  boolean isEncrypted() {
    return channel.tls().isEncrypted();
  }

  @Override
  public void onEncrypted() {
    String problem = tls.onEncrypted();
    // Even a lane that has ended would go on to accept merges.
    draining &= problem == null;
    failIf(problem);
  }

  @Override
  public void onTlsFailed(String reason) {
    fail("TLS has failed: " + reason);
  }

  private void failIf(@Nullable String problem) {
    if (problem != null) {
      fail(problem);
    }
  }

  /** What leaves. */
  LaneOutput output() {
    return output;
  }

  /** Closes the connection without telling the owner; from any thread. */
  void close() {
    loop.execute(this::end);
  }

  /**
   * Sends nothing more, but still accepts what the peer has sent; closes once the peer has closed
   * its end, or after a while. Does not tell the owner. From any thread.
   */
  void drain() {
    loop.execute(() -> {
      if (lost || !open) {
        end();
        return;
      }
      lost = true;
      draining = true;
      output.close();
      if (channel.channel() instanceof DuplexChannel duplex) {
        duplex.shutdownOutput();
      }
      loop.schedule(DRAIN_MILLIS, channel::close);
    });
  }

  /** Closes after writing what the socket takes now; from any thread. */
  void closeGracefully() {
    loop.execute(() -> {
      output.pump();
      lost = true;
      output.close();
      channel
          .channel()
          .writeAndFlush(Unpooled.EMPTY_BUFFER)
          .addListener(ChannelFutureListener.CLOSE);
    });
  }

  private void end() {
    lost = true;
    output.close();
    channel.close();
  }

  private void fail(String reason) {
    if (!lost) {
      end();
      owner.onLaneLost(reason);
    }
  }

  @Override
  public void onMessage(long hybridTime, ByteReader in) {
    if (!accepts(hybridTime)) {
      return;
    }
    int bytes = in.remaining();
    Message message;
    try {
      message = MessageCodec.read(in);
    } catch (MalformedException e) {
      fail("it sent " + e.getMessage());
      return;
    }
    deliver(message, bytes, false);
  }

  /** A long message has its memory already, which is given back with the last of its parts. */
  private void deliver(Message message, int bytes, boolean isLong) {
    metrics.messagesReceived(1);
    if (isPeerAhead && !(message instanceof Control)) {
      hasDropped = true;
      new Arrival(message, bytes, isLong).onTaken();
      return;
    }
    List<Message> parts = Transport.split(message, owner.shards());
    for (int i = 0; i < parts.size(); i++) {
      boolean hasCapacity = isLong && i == parts.size() - 1;
      owner.onMessage(
          new Arrival(parts.get(i), hasCapacity ? bytes : bytes / parts.size(), hasCapacity));
    }
  }

  @Override
  public void onFrame(int type, long hybridTime, byte[] body) {
    if (!accepts(hybridTime)) {
      return;
    }
    try {
      read(type, body);
    } catch (MalformedException e) {
      fail("it sent " + e.getMessage());
    }
  }

  /** Whether to look at what has come with this time. */
  private boolean accepts(long hybridTime) {
    if (lost && !draining) {
      return false;
    }
    isPeerAhead = hybridTime > latestTime && !clock.onFrame(hybridTime);
    if (isPeerAhead && !clock.keepsPeersAhead()) {
      fail("its clock is more than " + HybridClock.MAX_AHEAD_MILLIS / 1000 + " s ahead");
      return false;
    }
    if (!isPeerAhead && hasDropped) {
      // The protocols learn of lost messages from a lost link.
      fail("its messages were dropped while its clock was ahead");
      return false;
    }
    latestTime = isPeerAhead ? latestTime : Math.max(latestTime, hybridTime);
    return true;
  }

  /** Delivers the message that this frame completes, if any. */
  private void read(int type, byte[] body) {
    if (type == Frames.CHUNK || type == Frames.KEPT_CHUNK) {
      byte[] whole = reassembly.add(body, type == Frames.KEPT_CHUNK);
      if (whole != null) {
        readLong(whole);
      }
      return;
    }
    if (type == Frames.START_TLS) {
      failIf(tls.onStartTls());
      return;
    }
    int stream = new ByteReader(body).readInt();
    if (type == Frames.TAKEN) {
      output.onTaken(stream);
    } else if (type == Frames.AGAIN) {
      output.onAgain(stream);
    } else {
      throw new MalformedException("a frame of type " + type);
    }
  }

  private void readLong(byte[] whole) {
    Message message = null;
    try {
      message = MessageCodec.read(new ByteReader(whole));
    } finally {
      if (message == null) {
        budgets.received().giveBack(owner.share(), whole.length);
      }
    }
    deliver(message, whole.length, true);
  }

  /** Passes on what becomes of long messages. */
  private final class Told implements Reassembly.Verdicts {
    /** Tells whoever waits for the message, or for an answer to it. */
    @Override
    public void onRefused(ByteReader head) {
      metrics.refusedForBudget();
      Refusal refusal = Refusal.of(head);
      if (refusal == null) {
        return;
      }
      if (refusal.isForSender()) {
        ByteWriter out = new ByteWriter();
        MessageCodec.write(out, refusal.answer(), StoredVersion.at(owner.clusterVersion()));
        output.send(loop, out.buffer(), out.size(), false, true);
      } else {
        owner.onMessage(new Arrival(refusal.answer(), 0, false));
      }
    }

    @Override
    public void onTaken(int stream) {
      channel.send(Frames.TAKEN, clock.now(), new ByteWriter().writeInt(stream).toByteArray());
    }

    @Override
    public void onAgain(int stream) {
      channel.send(Frames.AGAIN, clock.now(), new ByteWriter().writeInt(stream).toByteArray());
    }
  }

  /** A message for which there was no room has been taken. */
  private void onCapacity() {
    heldUp--;
    if (heldUp == 0) {
      channel.resume();
    }
  }

  @Override
  public void onGarbage(String what) {
    fail("it sent " + what);
  }

  @Override
  public void onClosed() {
    reassembly.close();
    fail("the connection was closed");
  }

  @Override
  public void onBytes() {
    owner.onHeard();
  }

  @Override
  public void onWritable() {
    output.pump();
  }
}
