package io.cartwheel.cluster.stream;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.message.ExchangeMessages.LargeRow;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages.ReadRow;
import io.cartwheel.cluster.message.ReadMessages.RowRead;
import io.cartwheel.cluster.shard.LargeTransfers;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Reads the rows that were too large for their page, one at a time. A row for which either node
 * lacks the memory is tried a few times, and then left to the next stream.
 *
 * @param goesOn whether the stream still runs
 */
record LargeRows(
    StreamPorts ports,
    StreamSource source,
    SourceCalls calls,
    BooleanSupplier goesOn,
    Consumer<Slice> onStored) {
  private static final int RETRIES = 3;
  private static final long FIRST_PAUSE_MILLIS = 100;
  private static final long MAX_PAUSE_MILLIS = 800;

  /**
   * @param done told whether all have been stored
   */
  void fetch(List<LargeRow> rows, Consumer<Boolean> done) {
    LargeTransfers queue =
        new LargeTransfers(
            ports.shard().loop(), new Backoff(FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS), RETRIES);
    rows.forEach(row -> queue.add(row.entry(), attempt -> readWithinLimit(attempt, row.bytes())));
    queue.run(() -> done.accept(!queue.hasDropped()));
  }

  private void readWithinLimit(LargeTransfers.Attempt attempt, long bytes) {
    ports
        .limit()
        .take(bytes, ports.shard().loop(), goesOn, () -> read(attempt, bytes), attempt::drop);
  }

  private void read(LargeTransfers.Attempt attempt, long bytes) {
    long askedMillis = ports.shard().hybrid().nowMillis();
    calls.ask(
        id -> new ReadRow(id, source.partition(), source.epoch(), attempt.entry(), false, true),
        bytes,
        reply -> {
          if (reply instanceof RowRead read
              && read.row().isWhole()
              && ports.isRecent(askedMillis)) {
            store(attempt, read.row());
          } else if (reply instanceof Message.Overloaded) {
            ports.limit().giveBack(bytes);
            attempt.fail();
          } else {
            attempt.drop();
          }
        });
  }

  private void store(LargeTransfers.Attempt attempt, Row row) {
    Slice stored = new Slice(List.of(new KeyedRow(attempt.entry(), row)), List.of());
    ports
        .rows()
        .update(
            List.of(attempt.entry()),
            ours -> List.of(merge(attempt, ours.get(0), row)),
            ports.durabilityOf(stored),
            () -> {
              if (attempt.isCurrent()) {
                onStored.accept(stored);
                attempt.succeed();
              }
            });
  }

  private StoredRow merge(LargeTransfers.Attempt attempt, StoredRow ours, Row theirs) {
    StoredRow merged = ours.merge(theirs);
    if (ports.rows().refusesMerge(ours.row(), merged.row())) {
      attempt.drop();
      return ours;
    }
    return merged;
  }
}
