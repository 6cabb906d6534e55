package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.resp.server.FrontEndProbe;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Many clients of one node that each send something small, and then fall silent. They expect
 * nothing, so the node may refuse or disconnect them.
 */
@NullMarked
final class Crowd implements BoundedSocket.Reader {
  static final int CLIENTS = 200;

  /** About what each asks the node to keep. */
  static final int BYTES = 30_000;

  /** The key that {@link Kind#DEAF} reads. */
  static final String VALUE_KEY = "crowd:value";

  private static final int SOCKET_BYTES = 4 << 10;
  private static final long DELAY_NANOS = 100_000;
  private static final long HOUR_NANOS = 3_600_000_000_000L;

  enum Kind {
    SUBSCRIBERS,
    WATCHERS,
    TRACKERS,
    NAMED,
    BLOCKED,
    OPEN_TRANSACTIONS,
    HALF_SENT_COMMANDS,
    /** Each announces a value that the node reserves memory for, and sends only its beginning. */
    HALF_SENT_LONG_VALUES,
    /** Each leaves a reply unread. */
    DEAF
  }

  private final Kind kind;
  private final List<BoundedSocket> sockets = new ArrayList<>();

  Crowd(Kind kind) {
    this.kind = kind;
  }

  /** The clients come within so many milliseconds; with 0, all in the same turn. */
  void arrive(Simulation site, SimulatedNode node, int spreadMillis) {
    List<FakeEventLoop> loops = node.process().loops();
    for (int i = 0; i < CLIENTS; i++) {
      int index = i % loops.size();
      BoundedSocket socket =
          new BoundedSocket(
              new SimulatedSocket.Link(site.time, loops.get(index), DELAY_NANOS, reply -> {}),
              SOCKET_BYTES,
              this);
      socket.atServer(() -> FrontEndProbe.open(node.process().frontEnd(), socket, index, false));
      byte[] request = requestOf("crowd:" + i + ":");
      site.time.afterMillis(1 + i * spreadMillis / CLIENTS, () -> socket.sendToServer(request));
      sockets.add(socket);
    }
  }

  long connected() {
    return sockets.stream().filter(BoundedSocket::isOpen).count();
  }

  void leave() {
    sockets.forEach(socket -> socket.atServer(socket::close));
  }

  private byte[] requestOf(String prefix) {
    return switch (kind) {
      case SUBSCRIBERS -> new Call("SUBSCRIBE", names(prefix, BYTES / 400)).encode();
      case WATCHERS -> new Call("WATCH", names(prefix, BYTES / 350)).encode();
      case TRACKERS ->
          new Call("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "p".repeat(BYTES)).encode();
      case NAMED -> new Call("CLIENT", "SETNAME", "n".repeat(BYTES)).encode();
      case BLOCKED -> new Call("BLPOP", names("{" + prefix + "}", BYTES / 850), 0).encode();
      case OPEN_TRANSACTIONS -> openTransaction(prefix);
      case HALF_SENT_COMMANDS -> beginningOf(new Call("SET", prefix, "v".repeat(BYTES)));
      case HALF_SENT_LONG_VALUES -> beginningOf(new Call("SET", prefix, "v".repeat(10 * BYTES)));
      case DEAF -> new Call("GET", VALUE_KEY).encode();
    };
  }

  private static List<String> names(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  private static byte[] openTransaction(String prefix) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(new Call("MULTI").encode());
    for (String key : names(prefix, BYTES / 1_000)) {
      bytes.writeBytes(new Call("SET", key, "v".repeat(500)).encode());
    }
    return bytes.toByteArray();
  }

  private static byte[] beginningOf(Call call) {
    return Arrays.copyOf(call.encode(), BYTES - 100);
  }

  @Override
  public boolean writesFirst() {
    return false;
  }

  @Override
  public long restNanosAfter(int bytes) {
    return kind == Kind.DEAF ? HOUR_NANOS : 0;
  }
}
