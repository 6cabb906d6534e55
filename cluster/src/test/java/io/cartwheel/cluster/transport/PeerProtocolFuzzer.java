package io.cartwheel.cluster.transport;

import static io.cartwheel.cluster.transport.FuzzedConnection.frame;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.kit.PlainPeers;
import io.cartwheel.cluster.message.EncodedMessages;
import io.cartwheel.cluster.message.MessageCodec;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.transport.frame.Frames;
import io.cartwheel.cluster.transport.frame.PeerChannel;
import io.cartwheel.cluster.transport.handshake.LinkClock;
import io.cartwheel.cluster.transport.loop.SystemClock;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.HybridClock;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * A Jazzer target: what a peer sends after the handshake, through frames, chunks and the message
 * codec. Whatever it is, the node goes on, can forward what it has accepted, and gets all its
 * memory back.
 */
public final class PeerProtocolFuzzer {
  private static final int RAW = 0;
  private static final int FRAMES = 1;
  private static final int MESSAGE = 2;
  private static final int SHARDS = 3;

  /** Small, so that the messages of short inputs meet the limits. */
  private static final TransportSettings SETTINGS =
      new TransportSettings(List.of(), 0, 1 << 20, 1 << 16, 1 << 18, 1 << 18, 1, 1, 1, 1, 1);

  private PeerProtocolFuzzer() {}

  public static void fuzzerInitialize(String[] corpus) throws IOException {
    Seeds seeds = new Seeds(corpus[0], PeerProtocolFuzzer::fuzzerTestOneInput);
    for (byte[] message : EncodedMessages.oneOfEachType()) {
      seeds.add(MESSAGE, message);
      if (message.length < 200) {
        seeds.add(RAW, whole(message));
        seeds.add(FRAMES, inChunks(message));
      }
    }
  }

  private static byte[] whole(byte[] message) {
    return frame(
        Frames.MESSAGE, new ByteWriter().writeInt(message.length).writeRaw(message).toByteArray());
  }

  private static byte[] inChunks(byte[] message) {
    ByteWriter out = new ByteWriter();
    int rest = message.length - 1;
    out.writeByte(Frames.KEPT_CHUNK).writeByte(Frames.CHUNK_HEADER_BYTES + 1);
    out.writeInt(1).writeInt(rest).writeRaw(Arrays.copyOf(message, 1));
    out.writeByte(Frames.KEPT_CHUNK).writeByte(Frames.CHUNK_HEADER_BYTES + rest);
    return out.writeInt(1)
        .writeInt(0)
        .writeRaw(Arrays.copyOfRange(message, 1, message.length))
        .toByteArray();
  }

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length == 0) {
      return;
    }
    byte[] rest = Arrays.copyOfRange(input, 1, input.length);
    Lane.Budgets budgets =
        new Lane.Budgets(
            new ByteBudget(SETTINGS.maxSentBytes()),
            new ReceiveBudget(new ByteBudget(SETTINGS.maxReceivedBytes())));
    FuzzedConnection.run(
        false,
        channel -> open(channel, budgets),
        switch (input[0]) {
          case RAW -> rest;
          case FRAMES -> FuzzedConnection.frames(rest);
          default -> whole(rest);
        });
    long kept = budgets.sent().sharedBytes() + budgets.received().bytes();
    if (kept != 0) {
      throw new AssertionError(kept + " bytes stay reserved for a closed connection");
    }
  }

  private static void open(PeerChannel channel, Lane.Budgets budgets) {
    LinkClock clock = LinkClock.betweenSites(new HybridClock(new SystemClock()));
    LaneTls tls =
        new LaneTls(channel, FuzzedConnection.member("b"), () -> PlainPeers.security(""), clock, 1);
    new Lane(tls, new Receiver(), clock, FuzzedConnection.METRICS, SETTINGS, budgets).open();
  }

  private static final class Receiver implements Lane.Owner {
    private final ReceiveBudget.Share share = new ReceiveBudget.Share();

    @Override
    public void onMessage(Lane.Arrival arrival) {
      if (Transport.shardOf(arrival.message(), SHARDS) < Share.CONTROL) {
        throw new AssertionError("no such shard: " + arrival.message());
      }
      ByteWriter again = new ByteWriter();
      MessageCodec.write(again, arrival.message(), EncodedMessages.NEWEST);
      MessageCodec.read(new ByteReader(again.toByteArray()));
      arrival.onTaken();
    }

    @Override
    public int shards() {
      return SHARDS;
    }

    @Override
    public void onHeard() {}

    @Override
    public void onLaneLost(String reason) {}

    @Override
    public int clusterVersion() {
      return DataFormat.FIRST_VERSION;
    }

    @Override
    public ReceiveBudget.Share share() {
      return share;
    }
  }
}
