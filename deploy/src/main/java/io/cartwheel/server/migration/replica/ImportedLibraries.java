package io.cartwheel.server.migration.replica;

import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.FunctionPayload;
import io.cartwheel.resp.rdb.RdbException;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.BatchWriter;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Which libraries of functions each master has brought, so that its flushes and snapshots remove no
 * others. They are known by a hash of their code, so one that a client replaces becomes the
 * cluster's own. A library is recorded before it is loaded, and forgotten after it is deleted, so a
 * successor can repeat each step. Thread-safe.
 */
public final class ImportedLibraries {
  private static final int MAX_EXPANDED_BYTES = 128 << 20;

  /** Stores the record durably, for the node that takes the import over. */
  @FunctionalInterface
  public interface Storage {
    void store(Status.Line hashesByStream) throws IOException;
  }

  private final Storage storage;
  private final Map<String, Set<String>> hashesByStream = new TreeMap<>();

  /**
   * @param stored by an earlier runner, or empty
   */
  public ImportedLibraries(Status.Line stored, Storage storage) {
    this.storage = storage;
    stored.texts().forEach((stream, hashes) -> hashesOf(stream).addAll(List.of(hashes.split("-"))));
  }

  static String hashOf(byte[] code) {
    return Long.toHexString(Hashing.xxh3_64().hashBytesToLong(code));
  }

  /** Applies a master's FUNCTION command, and returns the cluster's reply. */
  Reply apply(String stream, BatchWriter writer, LoggedCommand command) throws IOException {
    List<byte[]> words = command.words();
    if (command.has(1, "FLUSH")) {
      retainOnly(stream, writer, Set.of());
      return Reply.OK;
    } else if (command.has(1, "LOAD")) {
      beforeLoad(stream, writer, List.of(words.get(words.size() - 1)));
    } else if (command.has(1, "RESTORE") && words.size() > 2) {
      if (command.has(3, "FLUSH")) {
        retainOnly(stream, writer, Set.of());
      }
      beforeLoad(stream, writer, codesIn(words.get(2)));
      return writer.callRepeatable(
          List.of(List.of("FUNCTION", "RESTORE", words.get(2), "REPLACE")));
    }
    return writer.callRepeatable(List.of(words));
  }

  /** None if the payload cannot be read; the cluster then says why. */
  private static List<byte[]> codesIn(byte[] payload) throws IOException {
    try {
      return DumpPayload.isSealed(payload)
          ? FunctionPayload.decode(payload, MAX_EXPANDED_BYTES)
          : List.of();
    } catch (RdbException | TooLargeException e) {
      return List.of();
    }
  }

  /** Records libraries, except those that the cluster has already as its own. */
  synchronized void beforeLoad(String stream, BatchWriter writer, List<byte[]> codes)
      throws IOException {
    List<String> hashes = codes.stream().map(ImportedLibraries::hashOf).toList();
    Set<String> own = hashesOf(stream);
    if (!own.containsAll(hashes)) {
      Set<String> present = namesByHash(writer).keySet();
      own.retainAll(present);
      hashes.stream()
          .filter(hash -> !present.contains(hash) || bringersOf(hash) > 0)
          .forEach(own::add);
      store();
    }
  }

  /** Deletes a master's libraries, except these and those that another master has too. */
  synchronized void retainOnly(String stream, BatchWriter writer, Set<String> keptHashes)
      throws IOException {
    Set<String> own = hashesOf(stream);
    if (keptHashes.containsAll(own)) {
      return;
    }
    for (Map.Entry<String, byte[]> library : namesByHash(writer).entrySet()) {
      String hash = library.getKey();
      if (own.contains(hash) && !keptHashes.contains(hash) && bringersOf(hash) == 1) {
        Reply reply =
            writer.callRepeatable(List.of(List.of("FUNCTION", "DELETE", library.getValue())));
        if (!(reply instanceof Reply.Error error && error.text().contains("not found"))) {
          Replies.checked(reply);
        }
      }
    }
    own.retainAll(keptHashes);
    store();
  }

  private Set<String> hashesOf(String stream) {
    return hashesByStream.computeIfAbsent(stream, first -> new TreeSet<>());
  }

  private long bringersOf(String hash) {
    return hashesByStream.values().stream().filter(hashes -> hashes.contains(hash)).count();
  }

  private static Map<String, byte[]> namesByHash(BatchWriter writer) throws IOException {
    Map<String, byte[]> names = new HashMap<>();
    for (Reply library :
        Replies.items(writer.callRepeatable(List.of(List.of("FUNCTION", "LIST", "WITHCODE"))))) {
      Map<String, Reply> fields = Replies.fields(library);
      names.put(
          hashOf(Replies.bytes(Replies.field(fields, "library_code"))),
          Replies.bytes(Replies.field(fields, "library_name")));
    }
    return names;
  }

  private void store() throws IOException {
    Status.Line line = new Status.Line();
    hashesByStream.forEach((stream, hashes) -> line.put(stream, String.join("-", hashes)));
    storage.store(line);
  }
}
