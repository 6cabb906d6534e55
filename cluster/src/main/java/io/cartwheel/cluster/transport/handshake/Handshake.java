package io.cartwheel.cluster.transport.handshake;

import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.message.MessageCodec;
import io.cartwheel.cluster.message.RingCodec;
import io.cartwheel.cluster.message.VersionCodec;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.transport.frame.Frames;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.MalformedException;
import java.security.SecureRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What two nodes tell each other before they talk, and how each judges it. No sockets here.
 *
 * <pre>
 * dialer                                acceptor
 *   HELLO    card, link, lane, nonce      ->
 *                                         <-   WELCOME   card, nonce, mac of an acceptor
 *   PROOF    mac of a dialer              ->
 *                                         <-   ACCEPTED, or INTRODUCED: "I dial you"
 * </pre>
 *
 * <p>A mac is an HMAC-SHA256 under the cluster's secret. It covers the prover's role, the whole
 * hello and the whole welcome, and with them both nonces and both cards. Each side has chosen one
 * of the nonces at random, so a mac from another connection or of the other role is useless here.
 *
 * <p>Without TLS, what follows the handshake is not authenticated. With TLS, each side checks that
 * the other's certificate names the host in its card. The mac covers that card, so the holder of
 * another valid certificate cannot relay the handshake.
 */
public final class Handshake {
  /** The first bytes of a dialer: "CWHL". */
  private static final int MAGIC = 0x4357484c;

  private static final int NONCE_BYTES = 32;

  /** The longest name or address in a card. */
  private static final int MAX_TEXT = 255;

  /** Who speaks: the role is part of what a mac proves. */
  public enum Role {
    DIALER,
    ACCEPTOR
  }

  /**
   * Who a node is, and what it expects of its peers.
   *
   * @param process random bits that identify this run of the node
   * @param versions judged by the {@code Network.Gate}
   */
  public record Card(
      boolean hasSecret,
      String clusterName,
      ClusterIdentity identity,
      int partitions,
      int hashVersion,
      Member member,
      long process,
      NodeVersions versions) {}

  /**
   * @param link number of the attempt to connect; all lanes of one link carry the same
   * @param lane which of the {@code lanes} connections this is
   */
  public record Hello(Card card, long link, int lane, int lanes, byte[] nonce) {}

  record Welcome(Card card, byte[] nonce) {}

  private final ClusterFacts facts;
  private final Member self;
  private final Supplier<ClusterIdentity> identity;
  private final Supplier<NodeVersions> versions;
  private final long process;
  private final PeerSecurity security;
  private final SecureRandom random = new SecureRandom();

  /**
   * @param identity changes when the node becomes part of a cluster; called from any thread
   * @param versions change when an upgrade is finalized; called from any thread
   */
  public Handshake(
      ClusterFacts facts,
      PeerSecurity security,
      Member self,
      Supplier<ClusterIdentity> identity,
      Supplier<NodeVersions> versions,
      long process) {
    this.facts = facts;
    this.self = self;
    this.identity = identity;
    this.versions = versions;
    this.process = process;
    this.security = security;
    int bytes = hello(0, 0, 1).length;
    if (bytes > Frames.MAX_HANDSHAKE_FRAME_BYTES / 2) {
      throw new IllegalArgumentException("a handshake of " + bytes + " bytes");
    }
  }

  /** The same node with other secrets or certificates. */
  public Handshake with(PeerSecurity other) {
    return new Handshake(facts, other, self, identity, versions, process);
  }

  public PeerSecurity security() {
    return security;
  }

  public Card own() {
    return new Card(
        !security.secrets().get(0).isEmpty(),
        facts.clusterName(),
        identity.get(),
        facts.partitions(),
        Position.HASH_VERSION,
        self,
        process,
        versions.get());
  }

  /** Whether it is this node that opens the connections of a link to the peer. */
  public boolean dialsLanesTo(Member peer) {
    return self.isGateway() || (!peer.isGateway() && self.name().compareTo(peer.name()) < 0);
  }

  /** Whether it was this very process that answered. */
  public boolean isSelf(Card card) {
    return card.process() == process && card.member().equals(self);
  }

  public byte[] hello(long link, int lane, int lanes) {
    ByteWriter out = new ByteWriter();
    out.writeInt(MAGIC).writeVarint(MessageCodec.VERSION);
    write(out, own());
    out.writeVarint(link).writeVarint(lane).writeVarint(lanes).writeRaw(nonce());
    return out.toByteArray();
  }

  /** Why a hello cannot even be read, or null. */
  @Nullable String unreadable(byte[] hello) {
    try {
      ByteReader in = new ByteReader(hello);
      if (in.readInt() != MAGIC) {
        return "it is not a Cartwheel node";
      }
      long version = in.readVarint();
      return version == MessageCodec.VERSION
          ? null
          : "peer protocol version is "
              + version
              + " at the dialer, "
              + MessageCodec.VERSION
              + " at "
              + self.name()
              + "; stop all nodes, and start them with one release";
    } catch (MalformedException e) {
      return "it is not a Cartwheel node";
    }
  }

  /**
   * @throws MalformedException if the bytes are not a hello
   */
  Hello readHello(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    in.readInt();
    in.readVarint();
    Card card = readCard(in);
    long link = in.readVarint();
    int lane = in.readVarint(Frames.MAX_LANES - 1);
    int lanes = in.readVarint(Frames.MAX_LANES);
    byte[] nonce = in.readRaw(NONCE_BYTES);
    in.expectEnd();
    if (lane >= lanes) {
      throw new MalformedException("lane " + lane + " of " + lanes);
    }
    return new Hello(card, link, lane, lanes, nonce);
  }

  /** The answer to a hello, without the mac over it. */
  byte[] welcome() {
    ByteWriter out = new ByteWriter();
    write(out, own());
    return out.writeRaw(nonce()).toByteArray();
  }

  /**
   * @throws MalformedException if the bytes are not a welcome
   */
  Welcome readWelcome(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    Welcome welcome = new Welcome(readCard(in), in.readRaw(NONCE_BYTES));
    in.expectEnd();
    return welcome;
  }

  /** What proves that the speaker in this role knows the secrets: a mac under each of them. */
  public byte[] mac(Role role, byte[] hello, byte[] welcome) {
    return Macs.of(security.secrets(), transcript(role, hello, welcome));
  }

  /** Whether the other side's {@link #mac} shows a secret that this side has too. */
  boolean isGenuine(byte[] mac, Role role, byte[] hello, byte[] welcome) {
    return Macs.haveOneInCommon(mac, mac(role, hello, welcome));
  }

  private static byte[] transcript(Role role, byte[] hello, byte[] welcome) {
    return new ByteWriter()
        .writeString(role.name())
        .writeBytes(hello)
        .writeBytes(welcome)
        .toByteArray();
  }

  /** Why a peer is refused whose mac is not genuine. */
  String secretReason(Card theirs) {
    NodeName there = theirs.member().name();
    if (own().hasSecret() == theirs.hasSecret()) {
      return facts.secretSetting() + " of " + there + " differs from that of " + self.name();
    }
    return theirs.hasSecret()
        ? facts.secretSetting() + " is set at " + there + " and not at " + self.name()
        : facts.secretSetting() + " is set at " + self.name() + " and not at " + there;
  }

  /**
   * Why these two nodes cannot be in one cluster, in words that both understand; null if they can.
   */
  @Nullable String refusal(Card theirs) {
    Card own = own();
    String here = self.name().value();
    String there = theirs.member().name().value();
    if (isSelf(theirs)) {
      return null;
    }
    if (!own.clusterName().equals(theirs.clusterName())) {
      return differs("cluster.name", own.clusterName(), theirs.clusterName(), there);
    }
    if (own.partitions() != theirs.partitions()) {
      return differs("cluster.partitions", own.partitions(), theirs.partitions(), there);
    }
    if (own.hashVersion() != theirs.hashVersion()) {
      return differs("position hash version", own.hashVersion(), theirs.hashVersion(), there);
    }
    if (self.name().equals(theirs.member().name())) {
      return "node name "
          + here
          + " is alive at "
          + self.peerAddress()
          + " and at "
          + theirs.member().peerAddress();
    }
    if (self.dataId() == theirs.member().dataId()) {
      return here + " and " + there + " run on copies of one data directory";
    }
    return null;
  }

  /** Why a peer is refused if its clock is wrong, or ours. */
  String clockReason(String peer) {
    return "the clock of "
        + peer
        + " is more than "
        + HybridClock.MAX_AHEAD_MILLIS / 1000
        + " s ahead of that of "
        + self.name();
  }

  private String differs(String what, Object here, Object there, String peer) {
    return what + " is " + here + " at " + self.name() + ", " + there + " at " + peer;
  }

  byte[] nonce() {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    return nonce;
  }

  private static void write(ByteWriter out, Card card) {
    out.writeBoolean(card.hasSecret())
        .writeString(card.clusterName())
        .writeLong(card.identity().id())
        .writeLong(card.identity().restoredFrom())
        .writeVarint(card.partitions())
        .writeVarint(card.hashVersion());
    RingCodec.writeMember(out, card.member());
    VersionCodec.write(out.writeLong(card.process()), card.versions());
  }

  private static Card readCard(ByteReader in) {
    boolean hasSecret = in.readBoolean();
    String clusterName = text(in.readString());
    ClusterIdentity identity = new ClusterIdentity(in.readLong(), in.readLong());
    int partitions = in.readVarint(Position.SLOTS);
    int hashVersion = in.readVarint(Integer.MAX_VALUE);
    Member member = RingCodec.readMember(in);
    text(member.peerAddress());
    text(member.respAddress());
    text(member.clusterAddress());
    text(member.rack());
    return new Card(
        hasSecret,
        clusterName,
        identity,
        partitions,
        hashVersion,
        member,
        in.readLong(),
        VersionCodec.readNodeVersions(in));
  }

  private static String text(String text) {
    if (text.length() > MAX_TEXT) {
      throw new MalformedException("a text of " + text.length() + " characters");
    }
    return text;
  }
}
