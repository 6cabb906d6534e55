package io.cartwheel.server.backup;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.FirstWrite;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.backup.KeyPart;
import io.cartwheel.server.backup.RestorePosition.Window;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerClock;
import io.cartwheel.server.client.ServerUrl;
import java.io.Closeable;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a restore's keys straight to their owners, a {@link Window} at a time. The position names a
 * window before its first key leaves, so that any later run can {@link #settle} it. For one thread.
 */
final class PageWindows implements OwnerPages.Outcomes, Closeable {
  /** Windows grow to so many segments. A failure repeats one, and each ends with a pause. */
  private static final int MAX_SEGMENTS = 32;

  /** Fewer declined keys than this say nothing about the others. */
  private static final int LEAST_DECLINED = 64;

  /** The least that max-value-size can be. */
  private static final int LEAST_PIECE_BYTES = 1_024;

  private static final int ID_BITS = 48;

  private final RedisConnection target;
  private final LoadConnections commands;
  private final PathChoice choice;
  private final SecureRandom random = new SecureRandom();
  private @Nullable OwnerPages pages;
  private @Nullable Window window;
  private int nextSegments = 1;
  private long created;
  private long declined;

  PageWindows(RedisConnection target, LoadConnections commands, PathChoice choice) {
    this.target = target;
    this.commands = commands;
    this.choice = choice;
  }

  /** Null if none is open. */
  @Nullable Window window() {
    return window;
  }

  /** Opens a window at a segment, unless the keys must go by commands for now. */
  boolean tryOpen(long index) throws IOException {
    if (pages == null && choice.mayTryPages(index)) {
      try {
        pages = connect();
        nextSegments = 1;
      } catch (IOException e) {
        choice.useCommands(String.valueOf(e.getMessage()));
      }
    }
    if (pages == null) {
      return false;
    }
    long id = random.nextLong() >>> (Long.SIZE - ID_BITS);
    FirstWrite write = new FirstWrite(id, ServerClock.of(target).askedMillis());
    window = new Window(new SegmentRange(index, index + nextSegments), write);
    pages.begin(write);
    return true;
  }

  private OwnerPages connect() throws IOException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(choice.takePatienceMillis());
    Retries retries = new Retries();
    while (true) {
      try {
        return OwnerPages.open(target.url(), this);
      } catch (RetryException e) {
        if (System.nanoTime() - endNanos >= 0) {
          throw e;
        }
        retries.pause();
      }
    }
  }

  /** Sends a key in the open window; false if it needs a command. */
  boolean trySend(StoredPart stored, KeyPart part) throws IOException {
    if (pages == null || window == null || !fitsPage(stored, part, window.write())) {
      return false;
    }
    pages.add(stored);
    return true;
  }

  /** Whether the part is a whole key, not too long, and with nothing that has expired. */
  private static boolean fitsPage(StoredPart stored, KeyPart part, FirstWrite write) {
    boolean fits =
        part.isFirst()
            && part.isLast()
            && stored.sizeBytes() <= OwnerPages.BATCH_BYTES
            && isLive(part.expiryMillis(), write);
    for (Element element : part.elements()) {
      fits &= isLive(element.expiryMillis(), write);
    }
    return fits;
  }

  private static boolean isLive(long expiryMillis, FirstWrite write) {
    return RecordGroup.isLive(expiryMillis, write.millis());
  }

  @Override
  public void onCreated() {
    created++;
    commands.countWritten();
  }

  @Override
  public void onDeclined(StoredPart key) throws IOException {
    declined++;
    commands.send(key, true, "REPLACE");
  }

  @Override
  public void onConflict(StoredPart key) throws IOException {
    commands.sendAgain(key);
  }

  /** Ends the open window, if any, once its keys are at all owners or among the commands. */
  void finish() throws IOException {
    if (pages == null || window == null) {
      return;
    }
    pages.drain();
    window = null;
    nextSegments = Math.min(MAX_SEGMENTS, 2 * nextSegments);
    if (declined >= LEAST_DECLINED && declined > created) {
      choice.useCommands(
          "most keys have tombstones or other versions, are in caches, or are linearizable");
      close();
    } else if (created > 0) {
      choice.onPagesStored();
    }
    created = 0;
    declined = 0;
  }

  /**
   * Brings the keys of an interrupted window to all their owners that are up. Without that, the
   * command that writes a key again could miss a copy, which would stay as a sibling.
   */
  static void settle(Window window, BackupSelection selection, ServerUrl url) throws IOException {
    try (Participants nodes = Participants.find(List.of(url))) {
      ByteWriter page = new ByteWriter();
      selection
          .segments()
          .within(window.segments())
          .forEachFrom(
              0,
              (index, records) -> {
                while (records.remaining() > 0) {
                  StoredPart stored = selection.options().toWrite(StoredPart.read(records));
                  if (stored != null
                      && fitsPage(stored, KeyPart.decode(stored.part()), window.write())) {
                    stored.write(page);
                  }
                  if (page.size() >= OwnerPages.BATCH_BYTES) {
                    settle(page, window.write(), nodes);
                  }
                }
                return true;
              });
      settle(page, window.write(), nodes);
    }
  }

  private static void settle(ByteWriter page, FirstWrite write, Participants nodes)
      throws IOException {
    if (page.size() > 0) {
      List<?> head = List.of("RESTORER", "SETTLE", 0, write.id(), write.millis());
      for (NodeLink link : nodes.links()) {
        link.sendInPieces(head, page, LEAST_PIECE_BYTES);
      }
      for (NodeLink link : nodes.links()) {
        link.receiveOrRetry();
      }
      page.clear();
    }
  }

  @Override
  public void close() throws IOException {
    if (pages != null) {
      pages.close();
      pages = null;
    }
  }
}
