package io.cartwheel.server.migration.sink;

import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.resp.command.type.CollectionType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.migration.sink.SortedRun.Placed;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a set, hash or sorted set in the order in which Cartwheel stores them: by a hash
 * of their names. In the source's order, each element of a batch would touch another page of the
 * collection's index.
 *
 * <p>This is a stable external merge sort. Memory and disk are bounded, so a value that exceeds
 * {@link #MAX_RUNS} runs comes in several ascending sequences.
 *
 * <p>A sorted set has a second index, by score, which is the order that sources send. Its runs are
 * not merged, so that a batch keeps to a part of either index.
 */
final class SortedElements implements Parts, Closeable {
  private static final int RUN_BYTES = 4 << 20;
  private static final int MAX_RUNS = 256;

  /** What an element of a run takes in memory beside its data. */
  private static final int ELEMENT_OVERHEAD_BYTES = 96;

  /** Of equal positions, that of the earlier run comes first. */
  private record Head(long position, int number, SortedRun run) {}

  private final Parts source;
  private final int maxRuns;
  private final int runBytes;
  private final RunFile file;
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>(Comparator.comparingLong(Head::position).thenComparingInt(Head::number));
  private boolean hasSourceEnded;

  SortedElements(Parts source, ValueKind kind, SortSpace space) {
    this(source, kind == ValueKind.ZSET ? 1 : MAX_RUNS, RUN_BYTES, space);
  }

  SortedElements(Parts source, int maxRuns, int runBytes, SortSpace space) {
    this.source = source;
    this.maxRuns = maxRuns;
    this.runBytes = runBytes;
    this.file = new RunFile(space);
  }

  /** Whether the order of such a value's elements is free. */
  static boolean canSort(ValueKind kind) {
    return DataTypes.of(kind) instanceof CollectionType type
        && type.identity() == CollectionType.Identity.NAME;
  }

  @Override
  public @Nullable Part next() throws IOException {
    if (heads.isEmpty() && !hasSourceEnded) {
      readRuns();
    }
    Head head = heads.poll();
    if (head == null) {
      return null;
    }
    Part part = head.run.take();
    offer(head.number, head.run);
    return part;
  }

  /** The last run stays in memory. It is the last, too, if the disk does not take it. */
  private void readRuns() throws IOException {
    file.close();
    for (int number = 1; ; number++) {
      List<Placed> elements = readRun();
      SortedRun stored = hasSourceEnded || number == maxRuns ? null : file.tryAppend(elements);
      offer(number, stored == null ? SortedRun.of(elements) : stored);
      if (stored == null) {
        return;
      }
    }
  }

  private List<Placed> readRun() throws IOException {
    List<Placed> elements = new ArrayList<>();
    for (long bytes = 0; bytes < runBytes && !hasSourceEnded; ) {
      Part part = source.next();
      hasSourceEnded = part == null;
      if (part != null) {
        elements.add(new Placed(ElementKind.cursorOf(nameOf(part)), part));
        bytes += part.sizeBytes() + ELEMENT_OVERHEAD_BYTES;
      }
    }
    elements.sort(Comparator.comparingLong(Placed::position));
    return elements;
  }

  private static byte[] nameOf(Part part) {
    if (part instanceof Part.Field field) {
      return field.name();
    }
    return part instanceof Part.Scored scored ? scored.member() : ((Part.Text) part).bytes();
  }

  private void offer(int number, SortedRun run) {
    if (run.position() != SortedRun.END) {
      heads.add(new Head(run.position(), number, run));
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
