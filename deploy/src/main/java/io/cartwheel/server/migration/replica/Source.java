package io.cartwheel.server.migration.replica;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.SlotMoves;
import io.cartwheel.server.client.SlotOwner;
import io.cartwheel.server.migration.live.ChangesLostException;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.BatchWriter;
import io.cartwheel.server.migration.sink.ImportTarget;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * What a job knows of its source: the servers, and the division of slots that its streams were
 * begun with. That is stored like a position, so a node that takes over finds a source that has
 * failed over. For one thread.
 */
public final class Source implements Closeable {
  private final BatchWriter writer;
  private final SourceLocator locator;
  private String stored;
  private String layout;
  private long streams;

  public Source(ServerUrl named, ImportTarget target) throws IOException {
    this.writer = target.stream("source");
    Status.Line remembered = writer.firstPosition();
    this.locator = new SourceLocator(named, remembered);
    this.layout = remembered.text("layout");
    this.streams = remembered.number("streams");
    this.stored = position().toString();
  }

  /** As {@link SourceLocator#locate}. */
  public List<SlotOwner> masters() throws IOException {
    List<SlotOwner> masters = locator.locate();
    store();
    return masters;
  }

  /** As {@link SourceLocator#identities}. */
  public List<String> identities() {
    return locator.identities();
  }

  /** Fails if the source's slots are moving, or have moved since it had these masters. */
  public static void requireStableSlots(List<SlotOwner> masters) throws IOException {
    if (SlotMoves.areUnderWay(masters)) {
      throw ChangesLostException.ofMovedSlots();
    }
  }

  /** Whether the streams were begun with these masters' slots. */
  boolean hasLayoutOf(List<SlotOwner> masters) {
    return layout.equals(layoutOf(masters));
  }

  /** How many streams were begun. */
  long streams() {
    return streams;
  }

  void storeLayoutOf(List<SlotOwner> masters) throws IOException {
    layout = layoutOf(masters);
    streams = masters.size();
    store();
  }

  static String layoutOf(List<SlotOwner> masters) {
    HashStream64 hash = Hashing.xxh3_64().hashStream();
    masters.forEach(master -> hash.putLongArray(master.slots().toLongArray()));
    return Long.toHexString(hash.getAsLong());
  }

  private Status.Line position() {
    return locator.describe(new Status.Line().put("layout", layout).put("streams", streams));
  }

  private void store() throws IOException {
    String now = position().toString();
    if (!now.equals(stored)) {
      writer.store(position());
      stored = now;
    }
  }

  @Override
  public void close() throws IOException {
    writer.close();
  }
}
