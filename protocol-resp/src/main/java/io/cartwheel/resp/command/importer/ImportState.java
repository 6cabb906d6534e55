package io.cartwheel.resp.command.importer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.protocol.Reply;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The latest import and the positions of its streams: the value of one ring key, which every
 * transaction of the import locks and checks. That fences an importer that has been replaced or
 * stopped, however late its writes arrive.
 *
 * @param job the importer's name for the import; empty if there has been none
 * @param lastStream the number of the newest stream of any import
 * @param streams by name; one for each master of the source
 */
record ImportState(
    String job, boolean isOpen, int lastStream, SortedMap<String, StreamPosition> streams) {
  static final Key KEY = new Key(Database.SYSTEM, "import/state".getBytes(US_ASCII));

  private static final int FORMAT = DataFormat.IMPORT_STATE.only();
  private static final ImportState NONE =
      new ImportState("", false, 0, Collections.emptySortedMap());

  static ImportState of(Reading reading) {
    List<ImportState> values =
        reading.live().stream()
            .sorted(Comparator.comparingLong(Sibling::time).reversed())
            .map(value -> decode(value.value()))
            .toList();
    return values.stream().reduce(ImportState::merge).orElse(NONE);
  }

  /**
   * Siblings mean that transactions were not isolated, as in a partition. A batch may then have
   * been applied twice, so every stream loses its position and needs a full resync.
   */
  private ImportState merge(ImportState older) {
    boolean isSameJob = job.equals(older.job);
    SortedMap<String, StreamPosition> merged = new TreeMap<>(streams);
    if (isSameJob) {
      older.streams.forEach((name, other) -> merged.merge(name, other, StreamPosition::furthest));
    }
    merged.replaceAll((name, position) -> position.lost());
    return new ImportState(
        job,
        isOpen && (older.isOpen || !isSameJob),
        Math.max(lastStream, older.lastStream),
        merged);
  }

  boolean isOpen(String name) {
    return isOpen && job.equals(name);
  }

  StreamPosition positionOf(String stream) {
    return streams.getOrDefault(stream, StreamPosition.START);
  }

  /** Whether this job is open, and the stream has had so many batches. */
  boolean isAt(String name, String stream, long version) {
    return isOpen(name) && positionOf(stream).version() == version;
  }

  /** The error for a request that {@link #isAt} has refused. */
  Reply.Error stale(String name) {
    return new Reply.Error(
        isOpen(name)
            ? "STALE the stream is at another position; nothing was written"
            : "STALE the import is not open; nothing was written");
  }

  ImportState opened(String name) {
    return new ImportState(name, true, lastStream, Collections.emptySortedMap());
  }

  ImportState closed() {
    return new ImportState(job, false, lastStream, Collections.emptySortedMap());
  }

  /** The mark that the stream's next batch gives its keys. */
  int nextMark(String stream, boolean resyncs) {
    StreamPosition position = streams.get(stream);
    if (position == null) {
      return Marks.first(lastStream + 1);
    }
    return resyncs ? Marks.next(position.mark()) : position.mark();
  }

  ImportState with(String stream, StreamPosition position) {
    SortedMap<String, StreamPosition> next = new TreeMap<>(streams);
    boolean isNew = next.put(stream, position) == null;
    return new ImportState(job, isOpen, isNew ? lastStream + 1 : lastStream, next);
  }

  /** Overwrites the only key of a step, which is {@link #KEY}. */
  void store(WorkingSet keys) {
    ByteWriter out = new ByteWriter().writeByte(FORMAT);
    out.writeString(job).writeBoolean(isOpen).writeVarint(lastStream);
    out.writeList(
        List.copyOf(streams.entrySet()),
        (to, stream) -> stream.getValue().write(to.writeString(stream.getKey())));
    keys.apply(0, new Update.Change.Put(out.finish(), Sibling.STRING, Sibling.NO_EXPIRY));
  }

  private static ImportState decode(byte[] value) {
    ByteReader in = new ByteReader(value);
    int format = in.readByte();
    if (format != FORMAT) {
      throw new MalformedException("an import's state of format " + format);
    }
    ImportState state =
        new ImportState(
            in.readString(), in.readBoolean(), in.readVarint(Integer.MAX_VALUE), new TreeMap<>());
    for (int count = in.readCount(1); count > 0; count--) {
      state.streams.put(in.readString(), StreamPosition.read(in));
    }
    return state;
  }
}
