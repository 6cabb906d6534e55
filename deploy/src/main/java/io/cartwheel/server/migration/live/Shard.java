package io.cartwheel.server.migration.live;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerClock;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.migration.sink.TemporaryKeys;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One connection to a server whose keys are read: the source, or one master of a Redis Cluster. */
public final class Shard implements Closeable {
  static final int BATCH_KEYS = 512;

  /** The page of a scan that reads no values. */
  private static final int LISTED_KEYS = 2_048;

  /** Takes a page of a scan. */
  @FunctionalInterface
  interface PageVisitor {
    void visit(List<byte[]> names) throws IOException;
  }

  /**
   * How to read a server.
   *
   * @param maxValueBytes a key with a longer string or element is too large for the target
   * @param keysPerSecond 0 for no limit
   */
  public record Options(
      Selection selection, int maxValueBytes, boolean takesNewestSibling, long keysPerSecond) {}

  /**
   * A page of a scan.
   *
   * @param names the selected keys
   * @param listed how many keys the server has listed, selected or not
   * @param cursor where the next page begins; "0" after the last
   */
  record Page(int database, List<byte[]> names, int listed, String cursor) {}

  private final RedisConnection connection;
  private final ServerInfo info;
  private final ServerTraits traits;
  private final KeyReader reader;
  private final Selection selection;
  private final Throttle throttle;
  private @Nullable ServerClock clock;

  private Shard(RedisConnection connection, Options options) throws IOException {
    this.connection = connection;
    this.info = new ServerInfo(connection);
    this.traits = ServerTraits.of(connection, info, options.maxValueBytes);
    this.reader = new KeyReader(connection, traits, options.takesNewestSibling);
    this.selection = options.selection;
    this.throttle = new Throttle(options.keysPerSecond);
  }

  public static Shard open(ServerUrl url, Options options) throws IOException {
    RedisConnection connection = RedisConnection.openKeptAlive(url);
    try {
      return new Shard(connection, options);
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  ServerUrl url() {
    return connection.url();
  }

  public ServerInfo info() {
    return info;
  }

  /** The first call asks the server, so it must not come from a visitor. */
  ServerClock clock() throws IOException {
    if (clock == null) {
      clock = ServerClock.of(connection);
    }
    return clock;
  }

  ServerTraits traits() {
    return traits;
  }

  /** As {@link ServerInfo#keyCounts}, of the selected databases. */
  public SortedMap<Integer, Long> keyCounts() throws IOException {
    SortedMap<Integer, Long> counts = info.keyCounts();
    counts.keySet().removeIf(database -> !selection.includesDatabase(database));
    return counts;
  }

  /** An estimate, of the selected databases together. */
  public long keyCount() throws IOException {
    return keyCounts().values().stream().mapToLong(Long::longValue).sum();
  }

  public static long keyCount(List<Shard> shards) throws IOException {
    long total = 0;
    for (Shard shard : shards) {
      total += shard.keyCount();
    }
    return total;
  }

  /** Reads the selected keys of all selected databases, and advances the report's progress. */
  public void readAll(Report report, KeyVisitor visitor) throws IOException {
    for (int database : keyCounts().keySet()) {
      scan(database, report, names -> read(database, names, visitor));
    }
  }

  /**
   * Lists the selected keys of a database. The pattern is applied here and not by the server, so
   * that progress can be told against the number of all keys.
   */
  void scan(int database, Report report, PageVisitor visitor) throws IOException {
    scan(database, report, BetweenPages.NOTHING, visitor);
  }

  /**
   * @param whileRefused runs between the attempts at a page. A keyspace without spare copies holds
   *     up every scan while one node is down, though the other keys can be read.
   */
  void scan(int database, Report report, BetweenPages whileRefused, PageVisitor visitor)
      throws IOException {
    String cursor = "0";
    do {
      Page page = listPage(database, cursor, report, whileRefused);
      visitor.visit(page.names);
      report.advance(page.names.size(), page.listed);
      cursor = page.cursor;
    } while (!cursor.equals("0"));
  }

  Page listPage(int database, String cursor, Report report, BetweenPages whileRefused)
      throws IOException {
    List<Object> words = List.of("SCAN", cursor, "COUNT", throttle.batchKeys(BATCH_KEYS));
    List<Reply> page = askForPage(database, words, report, whileRefused);
    int listed = Replies.items(page.get(1)).size();
    throttle.admit(listed);
    return new Page(database, selectedOf(page), listed, Replies.text(page.get(0)));
  }

  /** Lists the selected keys of one type. A cut-over waits for it, so it ignores the rate. */
  void scanType(int database, ValueKind kind, Report report, PageVisitor visitor)
      throws IOException {
    boolean hasTypeOption = !info.field("redis_version").startsWith("5.");
    String cursor = "0";
    do {
      Retries.checkCancelled();
      List<Object> words = new ArrayList<>(List.of("SCAN", cursor, "COUNT", LISTED_KEYS));
      words.addAll(hasTypeOption ? List.of("TYPE", kind.text()) : List.of());
      List<Reply> page;
      try {
        page = askForPage(database, words, report, BetweenPages.NOTHING);
      } catch (ErrorReplyException e) {
        if (e.text().startsWith("ERR unknown type name")) {
          return; // Valkey says this of a module that it lacks.
        }
        throw e;
      }
      List<byte[]> names = selectedOf(page);
      visitor.visit(hasTypeOption ? names : ofKind(names, kind));
      cursor = Replies.text(page.get(0));
    } while (!cursor.equals("0"));
  }

  private List<byte[]> ofKind(List<byte[]> names, ValueKind kind) throws IOException {
    List<ValueKind> kinds = kindsOf(names);
    return IntStream.range(0, names.size())
        .filter(i -> kinds.get(i) == kind)
        .mapToObj(names::get)
        .toList();
  }

  /** The types of keys in the database that was listed last; {@link ValueKind#OTHER} if unknown. */
  List<ValueKind> kindsOf(List<byte[]> names) throws IOException {
    for (byte[] name : names) {
      connection.send("TYPE", name);
    }
    List<ValueKind> kinds = new ArrayList<>();
    while (kinds.size() < names.size()) {
      kinds.add(
          connection.receive() instanceof Reply.Simple type
              ? ValueKind.named(type.text())
              : ValueKind.OTHER);
    }
    return kinds;
  }

  /** The selected keys in the first pages of a scan. It retries nothing. */
  List<byte[]> listFirst(int database, int pages, int keysPerPage) throws IOException {
    connection.select(database);
    List<byte[]> names = new ArrayList<>();
    String cursor = "0";
    int pagesLeft = pages;
    do {
      List<Reply> page = Replies.items(connection.call("SCAN", cursor, "COUNT", keysPerPage), 2);
      names.addAll(selectedOf(page));
      cursor = Replies.text(page.get(0));
    } while (!cursor.equals("0") && --pagesLeft > 0);
    return names;
  }

  private List<byte[]> selectedOf(List<Reply> page) throws IOException {
    return Replies.strings(page.get(1)).stream().filter(selection::includesName).toList();
  }

  private List<Reply> askForPage(
      int database, List<Object> words, Report report, BetweenPages whileRefused)
      throws IOException {
    try {
      for (Retries retries = new Retries(); ; whileRefused.run()) {
        try {
          connection.select(database);
          return Replies.items(connection.call(words.toArray()), 2);
        } catch (ErrorReplyException e) {
          if (!e.isTransient()) {
            throw e;
          }
          report.waits(this, "SCAN answers: " + e.text());
          retries.awaitRetry(e);
        }
      }
    } finally {
      report.resumes(this);
    }
  }

  /** Counts the selected keys of a database by a scan, which ends once it has found enough. */
  public long countSelected(int database, long enough, BetweenPages between) throws IOException {
    long keys = 0;
    String cursor = "0";
    do {
      List<Reply> page = listMatching(database, cursor, selection.match());
      keys += selectedOf(page).size();
      cursor = Replies.text(page.get(0));
      between.run();
    } while (!cursor.equals("0") && keys < enough);
    return keys;
  }

  /** Deletes the temporary keys that interrupted exports of selected keys have left. */
  public void removeTemporaryKeys(BetweenPages between) throws IOException {
    for (int database : keyCounts().keySet()) {
      String cursor = "0";
      do {
        List<Reply> page = listMatching(database, cursor, TemporaryKeys.PATTERN);
        for (byte[] name : Replies.strings(page.get(1))) {
          byte[] finalName = TemporaryKeys.finalNameOf(name);
          if (finalName != null && selection.includesName(finalName)) {
            Retries.call(connection, "UNLINK", name);
          }
        }
        cursor = Replies.text(page.get(0));
        between.run();
      } while (!cursor.equals("0"));
    }
  }

  private List<Reply> listMatching(int database, String cursor, Object pattern) throws IOException {
    Retries.checkCancelled();
    connection.select(database);
    return Replies.items(
        Retries.call(connection, "SCAN", cursor, "MATCH", pattern, "COUNT", LISTED_KEYS), 2);
  }

  /** As {@link KeyReader#read}, for any number of names. */
  void read(int database, List<byte[]> names, KeyVisitor visitor) throws IOException {
    readBatches(database, names, visitor, null);
  }

  /** Reads the keys that need no pages, and returns the names of the others. */
  List<byte[]> readSmall(int database, List<byte[]> names, KeyVisitor visitor) throws IOException {
    List<byte[]> large = new ArrayList<>();
    readBatches(database, names, visitor, large);
    return large;
  }

  /** Reads a page of a scan. Each large key counts as a page of its own. */
  void readPage(int database, List<byte[]> names, KeyVisitor visitor, BetweenPages between)
      throws IOException {
    for (byte[] large : readSmall(database, names, visitor)) {
      between.run();
      read(database, List.of(large), visitor);
    }
    between.run();
  }

  private void readBatches(
      int database, List<byte[]> names, KeyVisitor visitor, @Nullable List<byte[]> large)
      throws IOException {
    for (int from = 0; from < names.size(); from += BATCH_KEYS) {
      List<byte[]> batch = names.subList(from, Math.min(names.size(), from + BATCH_KEYS));
      visitor.beforeBatch(database, batch);
      reader.read(database, batch, visitor, large);
    }
  }

  /** Sends a command that may be repeated. */
  Reply call(int database, Object... words) throws IOException {
    connection.select(database);
    return Retries.call(connection, words);
  }

  /** Fails if another Redis answers on this connection than at its start. */
  void requireSameServer() throws IOException {
    if (!traits.isCartwheel() && new ServerInfo(connection).hasReplaced(info)) {
      throw ChangesLostException.ofReplaced(url());
    }
  }

  boolean hasDatabase(int database) throws IOException {
    try {
      connection.select(database);
      return true;
    } catch (ErrorReplyException e) {
      if (!e.concernsOneKey()) {
        throw e;
      }
      return false;
    }
  }

  /** Those of the names that this server is responsible for, and has no key of. */
  List<byte[]> absent(int database, List<byte[]> names) throws IOException {
    if (!hasDatabase(database)) {
      return names;
    }
    // The server would refuse a longer name.
    int maxNameBytes = info.maxValueBytes();
    List<byte[]> asked = new ArrayList<>();
    List<byte[]> absent = new ArrayList<>();
    names.forEach(name -> (name.length > maxNameBytes ? absent : asked).add(name));
    for (byte[] name : asked) {
      connection.send("EXISTS", name);
    }
    List<byte[]> unanswered = new ArrayList<>();
    for (byte[] name : asked) {
      Reply reply = connection.receive();
      if (reply.equals(Reply.ZERO)) {
        absent.add(name);
      } else if (reply instanceof Reply.Error error && !error.text().matches("(MOVED|ASK) .*")) {
        unanswered.add(name);
      }
    }
    for (byte[] name : unanswered) {
      if (Retries.call(connection, "EXISTS", name).equals(Reply.ZERO)) {
        absent.add(name);
      }
    }
    return absent;
  }

  /** None if the server has no Redis Functions; with a warning if it does not let them be read. */
  public List<RdbRecord.Library> libraries(Report report) throws IOException {
    Reply reply;
    try {
      reply = Retries.call(connection, "FUNCTION", "LIST", "WITHCODE");
    } catch (ErrorReplyException e) {
      if (!e.concernsOneKey()) {
        throw e;
      } else if (!e.text().startsWith("ERR unknown command")) {
        report.warn("any libraries of functions are left out: " + e.text());
      }
      return List.of();
    }
    List<RdbRecord.Library> libraries = new ArrayList<>();
    for (Reply library : Replies.items(reply)) {
      Reply code = Replies.field(Replies.fields(library), "library_code");
      libraries.add(new RdbRecord.Library(Replies.bytes(code)));
    }
    return libraries;
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
