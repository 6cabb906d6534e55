package io.cartwheel.resp.server;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.resp.command.Services.ClientFilter;
import io.cartwheel.resp.command.Services.ClusterClients;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.dispatch.ClientState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks all nodes for their clients, page by page, and answers the same question here. The first
 * round has no cursors; a later one concerns only the nodes that have one. All IDs are {@linkplain
 * ClientIds cluster IDs}.
 *
 * <pre>
 * question = whether to kill, filter, cursors (node, last listed ID)
 * answer   = node, clients (ID, line), whether there are more
 * </pre>
 */
@NullMarked
final class ClientCensus implements ClusterClients {
  private static final int PAGE_BYTES = 128 << 10;

  /** A line is held as text, and again in the reply. */
  private static final int COPIES_OF_LINE = 2;

  private static final Reply NO_ANSWER =
      new Reply.Error("NOQUORUM a node has not reported its clients in time");
  private static final Reply TOO_LONG =
      Reply.err("the list of clients exceeds clients.max-memory; narrow it by TYPE or ID");

  private record Line(long id, String text) {}

  private final SessionRegistry sessions;
  private final ClientIds ids;
  private final RingView ring;
  private final LongSupplier maxBytes;

  /** Only the first listing runs and holds lines. The others are bounded as commands are. */
  private final Queue<Listing> listings = new ArrayDeque<>();

  ClientCensus(SessionRegistry sessions, ClientIds ids, RingView ring, LongSupplier maxBytes) {
    this.sessions = sessions;
    this.ids = ids;
    this.ring = ring;
    this.maxBytes = maxBytes;
  }

  /** Begins to answer the questions of all nodes. */
  void serve() {
    ring.usage().serveClients(question -> answer(new ByteReader(question)));
  }

  @Override
  public void list(ClientFilter filter, Consumer<Reply> done) {
    enqueue(new Listing(filter, lines -> done.accept(render(filter, lines)), done));
  }

  private static Reply render(ClientFilter filter, SortedMap<Long, String> lines) {
    return new Reply.Verbatim(
        (filter.ids().isEmpty() ? lines.keySet() : filter.ids())
            .stream().map(id -> lines.getOrDefault(id, "")).collect(Collectors.joining()));
  }

  /** Counts first, because a repeated question would find that the victim is gone. */
  @Override
  public void kill(ClientFilter filter, Consumer<Reply> done) {
    enqueue(new Listing(filter, victims -> killCounted(filter, victims.size(), done), done));
  }

  private void killCounted(ClientFilter filter, int count, Consumer<Reply> done) {
    if (count == 0) {
      done.accept(Reply.integer(0));
      return;
    }
    ring.usage()
        .askClients(
            question(true, filter, Map.of()),
            answers -> done.accept(answers == null ? NO_ANSWER : Reply.integer(count)));
  }

  private synchronized void enqueue(Listing listing) {
    listings.add(listing);
    if (listings.size() == 1) {
      listing.ask();
    }
  }

  private synchronized void onListingEnded() {
    listings.remove();
    if (!listings.isEmpty()) {
      listings.element().ask();
    }
  }

  private static byte[] question(boolean kills, ClientFilter filter, Map<String, Long> cursors) {
    ByteWriter out =
        new ByteWriter().writeBoolean(kills).writeList(filter.ids(), ByteWriter::writeLong);
    writeOptional(out, filter.address());
    writeOptional(out, filter.localAddress());
    writeOptional(out, filter.user());
    writeOptional(out, filter.type());
    return out.writeLong(filter.maxAgeSeconds())
        .writeList(
            List.copyOf(cursors.entrySet()),
            (to, cursor) -> to.writeString(cursor.getKey()).writeLong(cursor.getValue()))
        .finish();
  }

  private byte[] answer(ByteReader in) {
    boolean kills = in.readBoolean();
    ClientFilter filter =
        new ClientFilter(
            in.readList(ByteReader::readLong).stream()
                .map(ids::toLocal)
                .distinct()
                .sorted()
                .toList(),
            readOptional(in),
            readOptional(in),
            readOptional(in),
            readOptional(in),
            in.readLong(),
            -1);
    Map<String, Long> cursors = new TreeMap<>();
    in.readList(from -> Map.entry(from.readString(), from.readLong()))
        .forEach(cursor -> cursors.put(cursor.getKey(), cursor.getValue()));
    if (kills) {
      sessions.matching(filter).forEach(sessions::killUnawaited);
      return new byte[0];
    }
    long after = cursors.isEmpty() ? 0 : cursors.getOrDefault(ring.self().value(), Long.MAX_VALUE);
    return page(
        sessions
            .matching(filter)
            .map(Session::client)
            .filter(client -> ids.toCluster(client.id()) > after)
            .iterator());
  }

  private byte[] page(Iterator<ClientState> clients) {
    List<Line> page = new ArrayList<>();
    long bytes = 0;
    while (bytes < PAGE_BYTES && clients.hasNext()) {
      ClientState client = clients.next();
      long id = ids.toCluster(client.id());
      String text = client.infoLine(id) + " node=" + ring.self() + "\n";
      page.add(new Line(id, text));
      bytes += text.length();
    }
    return new ByteWriter()
        .writeString(ring.self().value())
        .writeList(page, (to, line) -> to.writeLong(line.id).writeString(line.text))
        .writeBoolean(clients.hasNext())
        .finish();
  }

  private static void writeOptional(ByteWriter out, @Nullable String text) {
    out.writeBoolean(text != null);
    if (text != null) {
      out.writeString(text);
    }
  }

  private static @Nullable String readOptional(ByteReader in) {
    return in.readBoolean() ? in.readString() : null;
  }

  /** Gathers the lines for one command. */
  private final class Listing {
    private final ClientFilter filter;
    private final Consumer<SortedMap<Long, String>> onListed;
    private final Consumer<Reply> onError;
    private final SortedMap<Long, String> lines = new TreeMap<>();
    private final Map<String, Long> cursors = new TreeMap<>();
    private long bytes;

    Listing(
        ClientFilter filter, Consumer<SortedMap<Long, String>> onListed, Consumer<Reply> onError) {
      this.filter = filter;
      this.onListed = onListed.andThen(all -> onListingEnded());
      this.onError = onError.andThen(error -> onListingEnded());
    }

    void ask() {
      ring.usage().askClients(question(false, filter, cursors), this::onRound);
    }

    private void onRound(@Nullable List<byte[]> answers) {
      Reply error = answers == null ? NO_ANSWER : addPages(answers);
      if (error != null) {
        onError.accept(error);
      } else if (cursors.isEmpty()) {
        onListed.accept(lines);
      } else {
        ask();
      }
    }

    /** Returns the error that ends the listing, or null. */
    private @Nullable Reply addPages(List<byte[]> answers) {
      cursors.clear();
      try {
        answers.forEach(answer -> addPage(new ByteReader(answer)));
      } catch (MalformedException e) {
        return Reply.err("a node has reported its clients with " + e.getMessage());
      }
      return COPIES_OF_LINE * bytes > maxBytes.getAsLong() ? TOO_LONG : null;
    }

    private void addPage(ByteReader in) {
      String node = in.readString();
      List<Line> page = in.readList(from -> new Line(from.readLong(), from.readString()));
      for (Line line : page) {
        lines.put(line.id, line.text);
        bytes += line.text.length();
      }
      if (in.readBoolean() && !page.isEmpty()) {
        cursors.put(node, page.get(page.size() - 1).id);
      }
    }
  }
}
