package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.storage.StorageIterator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Brings the pages of a tree up to its root, by the {@link PageJournal} that an earlier process has
 * left; in slices. Nothing is stored meanwhile, so after another crash it begins again. On the
 * shard's loop only.
 */
final class JournalReplay {
  private static final int SLICE_CHANGES = 1_024;

  private final ElementPorts ports;
  private final PageFile pages;
  private final CountedTree tree;
  private final PageJournal.Range records;
  private final Runnable onEnded;

  /** The last change of each key, by key; null until they have been read, and after the end. */
  private @Nullable Iterator<Map.Entry<byte[], @Nullable Item>> changes;

  /** Those that are next, some of which may wait for their pages. */
  private final List<Map.Entry<byte[], @Nullable Item>> slice = new ArrayList<>();

  private record Read(Map<byte[], @Nullable Item> changes, long sizeBytes) {}

  private long sizeBytes;

  /**
   * @param onEnded never run if the disk breaks, or turns out to be damaged
   */
  JournalReplay(
      ElementPorts ports,
      PageFile pages,
      CountedTree tree,
      PageJournal.Range records,
      Runnable onEnded) {
    this.ports = ports;
    this.pages = pages;
    this.tree = tree;
    this.records = records;
    this.onEnded = onEnded;
  }

  void start() {
    ports
        .disk()
        .onIo(
            this::read,
            ports.loop(),
            read -> {
              changes = read.changes.entrySet().iterator();
              sizeBytes = read.sizeBytes;
              goOn();
            });
  }

  /** On an I/O thread. */
  private Read read() {
    Map<byte[], @Nullable Item> last = new TreeMap<>(Arrays::compareUnsigned);
    long bytes = 0;
    try (StorageIterator range =
        ports.disk().snapshotOfPages(pages.placeOf(records.from()), pages.placeOf(records.to()))) {
      while (range.next()) {
        byte[] record = range.value();
        PageJournal.read(record, last::put);
        bytes += record.length;
      }
    } catch (MalformedException damaged) {
      throw PageFile.failure(damaged);
    }
    return new Read(last, bytes);
  }

  /** To be called whenever no page is being fetched any more; more often does no harm. */
  void goOn() {
    if (changes == null) {
      return;
    }
    while (slice.size() < SLICE_CHANGES && changes.hasNext()) {
      slice.add(changes.next());
    }
    slice.removeIf(this::tryRedo);
    if (pages.isFetching()) {
      return;
    }
    if (changes.hasNext() || !slice.isEmpty()) {
      ports.loop().execute(this::goOn);
      return;
    }
    changes = null;
    try {
      tree.onRedone(pages::hasChanged);
    } catch (MalformedException damaged) {
      ports.disk().fail(PageFile.failure(damaged));
      return;
    }
    pages.onReplayed(records, sizeBytes);
    onEnded.run();
  }

  private boolean tryRedo(Map.Entry<byte[], @Nullable Item> change) {
    boolean isResident = tree.isResident(change.getKey());
    if (isResident) {
      tree.redo(change.getKey(), change.getValue());
    }
    return isResident;
  }
}
