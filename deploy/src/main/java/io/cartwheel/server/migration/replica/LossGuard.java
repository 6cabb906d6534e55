package io.cartwheel.server.migration.replica;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.SlotOwner;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.BatchWriter;
import io.cartwheel.server.migration.sink.ImportTarget;
import io.cartwheel.server.migration.sink.Selection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Keeps a source that has lost its data from emptying the cluster too. A full copy from a server
 * that the import has not copied from before needs at least half of the keys that are imported.
 * Asking for an empty source would not do: the application refills one within seconds.
 *
 * <p>The verdict is stored like a position, so it outlasts a takeover and that refill. It stands
 * until the operator overrules it or another server answers. Thread-safe.
 */
public final class LossGuard {
  private static final long POLL_MILLIS = 500;
  private static final int SCAN_KEYS = 1_000;

  private static final String TRUSTED = "trusted";
  private static final String REFUSED = "refused";

  private final ImportTarget target;
  private final Selection selection;
  private final Supplier<String> latestResume;
  private final AtomicInteger waiting = new AtomicInteger();

  /**
   * @param latestResume changes with each RING IMPORT RESUME
   */
  public LossGuard(ImportTarget target, Selection selection, Supplier<String> latestResume) {
    this.target = target;
    this.selection = selection;
    this.latestResume = latestResume;
  }

  /** Whether some part of the import waits for the operator. */
  public boolean isHolding() {
    return waiting.get() > 0;
  }

  /** Changes with a restart, and at a replica also when its master has restarted. */
  static String identityOf(ServerInfo server) {
    List<String> ids = server.identities();
    String all = server.field("master_host").isEmpty() ? ids.get(0) : String.join("", ids);
    // Short, so that those of two hundred masters fit into a position.
    return "%08x".formatted(all.hashCode());
  }

  private static List<String> identitiesOf(List<SlotOwner> masters) throws IOException {
    List<String> identities = new ArrayList<>();
    for (SlotOwner master : masters) {
      identities.add(identityOf(SourceLocator.infoOf(master.url())));
    }
    return identities;
  }

  /**
   * Whether these masters may replace the keys of these streams. If not, it first waits for a
   * reason to ask again.
   *
   * @param name under which the verdict is stored
   */
  public boolean admitsOrWaits(String name, List<String> streams, List<SlotOwner> masters)
      throws IOException {
    boolean isAdmitted = admits(name, streams, masters, identitiesOf(masters));
    if (!isAdmitted) {
      awaitIfRefused(name, () -> masters);
    }
    return isAdmitted;
  }

  /**
   * Also false if a master no longer has its identity.
   *
   * @param identities of the masters, in their order
   */
  boolean admits(
      String name, List<String> streams, List<SlotOwner> masters, List<String> identities)
      throws IOException {
    try (BatchWriter verdicts = verdicts(name)) {
      Status.Line stored = verdicts.firstPosition();
      String all = String.join("-", identities);
      if (stored.text(REFUSED).equals(all)) {
        return false;
      }
      List<SlotOwner> unknown = new ArrayList<>();
      for (int i = 0; i < masters.size(); i++) {
        if (!stored.text(TRUSTED).contains(identities.get(i))) {
          unknown.add(masters.get(i));
        }
      }
      if (unknown.isEmpty()) {
        return true;
      }
      boolean hasLostKeys = false;
      Status.Line verdict = new Status.Line();
      if (countImported(streams, 1) > 0) {
        long keys = countSelected(unknown);
        // The known masters are assumed to have their share of the imported keys.
        long enough = (long) Math.ceil((2.0 * keys + 1) * slotsOf(masters) / slotsOf(unknown));
        hasLostKeys = countImported(streams, enough) >= enough;
        if (!identitiesOf(masters).equals(identities)) {
          return false;
        }
        verdict.put("keys", keys).put(TRUSTED, stored.text(TRUSTED));
      }
      verdicts.store(verdict.put(hasLostKeys ? REFUSED : TRUSTED, all));
      return !hasLostKeys;
    }
  }

  /** Lets a master replace a stream's keys, whatever it has. */
  void trust(String name, SlotOwner master) throws IOException {
    try (BatchWriter verdicts = verdicts(name)) {
      verdicts.store(new Status.Line().put(TRUSTED, identitiesOf(List.of(master)).get(0)));
    }
  }

  /** Waits while the refused servers answer, or until the operator accepts them. */
  void awaitIfRefused(String name, Supplier<List<SlotOwner>> masters) throws IOException {
    try (BatchWriter verdicts = verdicts(name)) {
      Status.Line stored = verdicts.firstPosition();
      if (!stored.has(REFUSED)) {
        return;
      }
      String resume = latestResume.get();
      waiting.incrementAndGet();
      try {
        while (hasIdentities(masters.get(), stored.text(REFUSED))) {
          target.report().waits(verdicts, explanation(stored.number("keys")));
          Retries.sleep(POLL_MILLIS);
          if (!latestResume.get().equals(resume)) {
            verdicts.store(new Status.Line().put(TRUSTED, stored.text(REFUSED)));
            return;
          }
        }
      } finally {
        waiting.decrementAndGet();
        target.report().resumes(verdicts);
      }
    }
  }

  private static boolean hasIdentities(List<SlotOwner> masters, String identities)
      throws IOException {
    try {
      return String.join("-", identitiesOf(masters)).equals(identities);
    } catch (LinkException | ErrorReplyException e) {
      return false;
    }
  }

  private static String explanation(long keys) {
    return ("the source has come back with %d keys, less than half of those imported, so nothing is"
            + " copied or deleted; restore its data, or keep the copy with cartwheel import stop, or"
            + " give the copy up with cartwheel import resume")
        .formatted(keys);
  }

  private BatchWriter verdicts(String name) throws IOException {
    return target.stream("guard-" + name);
  }

  private static long slotsOf(List<SlotOwner> masters) {
    return masters.stream().mapToLong(master -> master.slots().cardinality()).sum();
  }

  private long countImported(List<String> streams, long enough) throws IOException {
    long keys = 0;
    for (String stream : streams) {
      try (BatchWriter writer = target.stream(stream)) {
        keys += keys >= enough || writer.isNew() ? 0 : writer.countKeys(enough - keys);
      }
    }
    return keys;
  }

  private long countSelected(List<SlotOwner> masters) throws IOException {
    long keys = 0;
    for (SlotOwner master : masters) {
      try (RedisConnection connection = RedisConnection.open(master.url())) {
        ServerInfo info = new ServerInfo(connection);
        if (info.field("loading").equals("1")) {
          throw new ErrorReplyException("LOADING the source is loading its data");
        }
        for (Map.Entry<Integer, Long> database : info.keyCounts().entrySet()) {
          if (selection.includesDatabase(database.getKey())) {
            keys +=
                selection.includesAllNames()
                    ? database.getValue()
                    : countMatching(connection, database.getKey());
          }
        }
      }
    }
    return keys;
  }

  private long countMatching(RedisConnection connection, int database) throws IOException {
    connection.select(database);
    long keys = 0;
    String cursor = "0";
    do {
      Retries.checkCancelled();
      List<Reply> page =
          Replies.items(
              connection.call("SCAN", cursor, "MATCH", selection.match(), "COUNT", SCAN_KEYS), 2);
      cursor = Replies.text(page.get(0));
      keys += Replies.strings(page.get(1)).stream().filter(selection::includesName).count();
    } while (!cursor.equals("0"));
    return keys;
  }
}
