package io.cartwheel.server.backup;

import io.cartwheel.cluster.collection.FirstWrite;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ServerUrl;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;

/**
 * Sends whole keys to their owners in pages: first to the owner that coordinates a key, and what
 * that has created to the others. Every failure of a node is a {@link RetryException}. For one
 * thread.
 */
final class OwnerPages implements Closeable {
  /** The keys are sent once they have so many bytes. No single key may have more. */
  static final int BATCH_BYTES = 256 << 10;

  /** What the pages without an answer may hold, counting each copy. */
  private static final int MAX_UNANSWERED_BYTES = 2 << 20;

  /** About what the objects of a key take. */
  private static final int KEY_OVERHEAD_BYTES = 96;

  /** Is told once of each key whose first owner has answered, and again if it meets a conflict. */
  interface Outcomes {
    void onCreated();

    /** The key is stored nowhere, and needs a command. */
    void onDeclined(StoredPart key) throws IOException;

    /** The key is stored beside a concurrent write, so a command must overwrite both. */
    void onConflict(StoredPart key) throws IOException;
  }

  private static final class Item {
    final StoredPart stored;
    final int partition;
    boolean hasConflict;

    Item(StoredPart stored, int partition) {
      this.stored = stored;
      this.partition = partition;
    }
  }

  /**
   * @param places for each partition, its place among the owners from 1 on, or 0
   */
  private record Owner(NodeLink link, byte[] places, int maxPieceBytes) {}

  private record Page(Owner owner, boolean creates, List<Item> items, int bytes) {}

  private final Participants nodes;
  private final Outcomes outcomes;
  private final List<Owner> owners = new ArrayList<>();
  private final List<Item> batch = new ArrayList<>();
  private final Queue<Page> unanswered = new ArrayDeque<>();
  private final ByteWriter scratch = new ByteWriter();
  private String fingerprint = "";
  private FirstWrite write = new FirstWrite(0, 0);
  private int batchBytes;
  private long unansweredBytes;

  private OwnerPages(Participants nodes, Outcomes outcomes) {
    this.nodes = nodes;
    this.outcomes = outcomes;
  }

  /**
   * Connects to all members.
   *
   * @throws IOException with the reason why they cannot take pages
   */
  static OwnerPages open(ServerUrl url, Outcomes outcomes) throws IOException {
    OwnerPages pages = new OwnerPages(Participants.find(List.of(url)), outcomes);
    try {
      pages.place();
      return pages;
    } catch (IOException e) {
      pages.close();
      throw e;
    }
  }

  private void place() throws IOException {
    for (NodeLink link : nodes.links()) {
      List<Reply> answer = Replies.items(link.call("RESTORER", "PLACEMENT"), 3);
      if (!owners.isEmpty() && !fingerprint.equals(Replies.text(answer.get(0)))) {
        throw new RetryException("the members disagree on the owners or the keyspaces");
      }
      fingerprint = Replies.text(answer.get(0));
      int maxPieceBytes = (int) Math.min(Integer.MAX_VALUE, Replies.number(answer.get(2)));
      owners.add(new Owner(link, Replies.bytes(answer.get(1)), maxPieceBytes));
    }
    if (!nodes.absent().isEmpty()) {
      throw new RetryException("node " + nodes.absent().get(0) + " is down");
    }
    for (int partition = 0; partition < partitions(); partition++) {
      int asked = partition;
      if (owners.stream().filter(owner -> owner.places[asked] == 1).count() != 1) {
        throw new RetryException("partition " + partition + " has no first owner");
      }
    }
  }

  private int partitions() {
    return owners.get(0).places.length;
  }

  /** The following keys belong to this write. All earlier ones must be {@link #drain}ed. */
  void begin(FirstWrite next) {
    write = next;
  }

  void add(StoredPart key) throws IOException {
    long position = Position.of(key.key());
    batch.add(new Item(key, Position.partition(position, partitions())));
    batchBytes += key.sizeBytes() + KEY_OVERHEAD_BYTES;
    if (batchBytes >= BATCH_BYTES) {
      sendBatch();
      while (unansweredBytes > MAX_UNANSWERED_BYTES) {
        receive();
      }
    }
  }

  private void sendBatch() throws IOException {
    send(batch, true);
    batch.clear();
    batchBytes = 0;
  }

  /** Sends each owner its page: the keys of which it is the first owner, or a further one. */
  private void send(List<Item> items, boolean creates) throws IOException {
    for (Owner owner : owners) {
      List<Item> own = new ArrayList<>();
      scratch.clear();
      for (Item item : items) {
        int place = owner.places[item.partition];
        if (creates ? place == 1 : place > 1) {
          own.add(item);
          item.stored.write(scratch);
        }
      }
      if (!own.isEmpty()) {
        List<?> head =
            List.of(
                "RESTORER", creates ? "CREATE" : "COPY", fingerprint, write.id(), write.millis());
        owner.link.sendInPieces(head, scratch, owner.maxPieceBytes);
        int bytes = scratch.size() + own.size() * KEY_OVERHEAD_BYTES;
        unanswered.add(new Page(owner, creates, own, bytes));
        unansweredBytes += bytes;
      }
    }
  }

  private void receive() throws IOException {
    Page page = unanswered.remove();
    unansweredBytes -= page.bytes;
    BitSet left = BitSet.valueOf(Replies.bytes(page.owner.link.receiveOrRetry()));
    List<Item> created = new ArrayList<>();
    for (int i = 0; i < page.items.size(); i++) {
      Item item = page.items.get(i);
      if (page.creates && left.get(i)) {
        outcomes.onDeclined(item.stored);
      } else if (page.creates) {
        outcomes.onCreated();
        created.add(item);
      } else if (left.get(i) && !item.hasConflict) {
        item.hasConflict = true;
        outcomes.onConflict(item.stored);
      }
    }
    send(created, false);
  }

  /** Waits until all owners have all created keys on their disks. */
  void drain() throws IOException {
    sendBatch();
    while (!unanswered.isEmpty()) {
      receive();
    }
    for (Owner owner : owners) {
      owner.link.send("RESTORER", "SYNC", fingerprint);
    }
    for (Owner owner : owners) {
      owner.link.receiveOrRetry();
    }
  }

  @Override
  public void close() throws IOException {
    for (Page page : unanswered) {
      page.owner.link.abort();
    }
    nodes.close();
  }
}
