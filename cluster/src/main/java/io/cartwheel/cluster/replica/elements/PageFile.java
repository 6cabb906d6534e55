package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.tree.LeafRun;
import io.cartwheel.cluster.collection.tree.Page;
import io.cartwheel.cluster.collection.tree.PageTable;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.replica.rows.NodeStore;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Place;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The pages of one key's index: those at hand, and those that the next commit writes. They are
 * stored under the key's place and their number; number 0 has the rest of the index. On the shard's
 * loop only.
 */
final class PageFile implements Pages {

  private final ElementPorts ports;
  private final byte[] place;
  private final Runnable onFetched;

  private final PageTable atHand = new PageTable();

  /** What the next commit deletes. */
  private List<Long> gone = List.of();

  private final NavigableSet<Long> fetching = new TreeSet<>();
  private Consumer<Page> beforeChange = page -> {};

  /**
   * @param onFetched run whenever something has come from the disk
   */
  PageFile(ElementPorts ports, Key key, Runnable onFetched) {
    this.ports = ports;
    this.place = Place.bytesOf(key);
    this.onFetched = onFetched;
  }

  /** Tells the listener of each page that is about to change. */
  void listen(Consumer<Page> listener) {
    beforeChange = listener;
  }

  byte[] placeOf(long number) {
    return ByteBuffer.allocate(place.length + Long.BYTES).put(place).putLong(number).array();
  }

  @Override
  public @Nullable Page find(long number) {
    Page page = atHand.get(number);
    if (page != null) {
      return page;
    }
    // A page changes in place, and an engine may hand out the very array that it keeps.
    fetch(
        number,
        bytes -> atHand.add(Page.of(number, bytes == null ? Element.NO_VALUE : bytes.clone())));
    return atHand.get(number);
  }

  /**
   * Hands stored bytes to {@code reader}, at once if they are warm, unless they are on their way.
   */
  void fetch(long number, Consumer<byte @Nullable []> reader) {
    if (fetching.contains(number)) {
      return;
    }
    byte[] at = placeOf(number);
    byte[] warm = ports.disk().pageIfWarm(at);
    if (warm != StorageEngine.COLD) {
      read(number, warm, reader);
      return;
    }
    fetching.add(number);
    ports
        .disk()
        .onIo(
            () -> Optional.ofNullable(ports.disk().page(at)),
            ports.loop(),
            found -> {
              fetching.remove(number);
              read(number, found.orElse(null), reader);
              onFetched.run();
            });
  }

  private void read(long number, byte @Nullable [] bytes, Consumer<byte @Nullable []> reader) {
    try {
      reader.accept(bytes);
    } catch (MalformedException damaged) {
      // It never comes.
      fetching.add(number);
      ports
          .disk()
          .fail(
              new StorageException(
                  "the data directory is damaged, or of a later format: the index of a collection: "
                      + damaged.getMessage(),
                  damaged));
    }
  }

  int missing() {
    return fetching.size();
  }

  boolean isFetching() {
    return !fetching.isEmpty();
  }

  /** Whether a page with a lower number is on its way. */
  boolean isFetchingBelow(long number) {
    return !fetching.isEmpty() && fetching.first() < number;
  }

  @Override
  public Page edit(Page page) {
    atHand.onChanged(page);
    beforeChange.accept(page);
    return page;
  }

  @Override
  public void add(Page page) {
    atHand.onChanged(atHand.add(page));
  }

  @Override
  public void remove(long number) {
    atHand.remove(number);
    gone = gone.isEmpty() ? new ArrayList<>() : gone;
    gone.add(number);
  }

  /** As {@link PageTable#keep}. */
  void keep(LeafRun run, byte[] @Nullable [] values) {
    atHand.keep(run, values);
  }

  void addChangesTo(WriteBatch batch) {
    atHand.forEachChanged(page -> write(batch, page.number(), page.bytes()));
    gone.forEach(number -> write(batch, number, null));
  }

  /**
   * @param bytes null to delete what is there
   */
  void write(WriteBatch batch, long number, byte @Nullable [] bytes) {
    if (bytes == null) {
      batch.delete(NodeStore.PAGES, placeOf(number));
    } else {
      batch.put(NodeStore.PAGES, placeOf(number), bytes);
    }
  }

  void onCommitted() {
    atHand.onStored();
    gone = List.of();
  }

  long sizeBytes() {
    return atHand.sizeBytes();
  }

  /** As {@link PageTable#forget}. */
  void forget(long bytes) {
    atHand.forget(bytes);
  }
}
