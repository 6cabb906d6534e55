package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.DiskNeeds;
import io.cartwheel.cluster.collection.Items;
import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.message.ElementPart;
import io.cartwheel.cluster.message.ElementState;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.message.ReadMessages.ElementsChecked;
import io.cartwheel.cluster.message.ReadMessages.ElementsCompared;
import io.cartwheel.cluster.replica.rows.PeerUpdates;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.CallGroup;
import io.cartwheel.cluster.shard.Question;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Merges into this node's rows of one key what a peer holds, and they lack. The peer cuts a range
 * of names into parts and tells their digests; this node asks again for the parts that differ, down
 * to single elements, and reads those. So d differences among n elements cost O(d log n) (Meyer,
 * "Range-Based Set Reconciliation", 2023).
 *
 * <p>Rows are merged one by one, each with its own context: it may end at any point, and both sides
 * may change meanwhile. Heads are exchanged first, because a floor can make all else needless; and
 * the peer's is read again last, since elements may have gone there by a later floor. On the
 * shard's loop only.
 */
final class RangeSync {
  private static final int AT_ONCE = 64;

  /** It fails after so long without progress, or up to twice as long. */
  private static final int SILENCE_MILLIS = 1_000;

  /**
   * If this node has more in a range, it asks what the peer has removed, not for each of its own.
   */
  private static final int MAX_ASKED_FOR = 1_024;

  private static final int MAX_ASKED_BYTES = 256 << 10;

  /** A node that only stands in takes no more: it would have to hand them all on again. */
  private static final int MAX_FOREIGN_ROWS = 4_096;

  /** Is told how it has ended. */
  interface Done {
    /**
     * @param state of the peer at the beginning; null if not all has come
     * @param merged how many elements have changed here
     */
    void onEnded(@Nullable ElementState state, long merged);
  }

  private final OpenKey open;
  private final Shard shard;
  private final NodeName peer;
  private final Owners owners;
  private final Done done;

  /** The last comes first, so that few wait. Each ends with {@link #onTaskEnded}. */
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

  /** Each begins when no task is left. */
  private final ArrayDeque<Runnable> stages = new ArrayDeque<>();

  private final CallGroup calls;
  private @Nullable ElementState state;
  private int running;
  private long merged;
  private boolean hasProgressed = true;

  RangeSync(OpenKey open, NodeName peer, Done done) {
    this.open = open;
    this.shard = open.ports.shard();
    this.calls = new CallGroup(shard);
    this.peer = peer;
    this.owners = shard.ring().ownersOf(open.key);
    this.done = done;
  }

  void start() {
    open.use();
    stages.add(() -> check(this::onChecked));
    watch();
    shard.loop().execute(this::goOn);
  }

  private void watch() {
    if (!hasProgressed) {
      end(null);
    } else {
      hasProgressed = false;
      calls.schedule(SILENCE_MILLIS, this::watch);
    }
  }

  private void goOn() {
    while (!calls.isClosed() && running < AT_ONCE && !tasks.isEmpty()) {
      running++;
      tasks.pop().run();
    }
    if (running == 0 && stages.isEmpty()) {
      end(state);
    } else if (running == 0 && !calls.isClosed()) {
      running++;
      stages.remove().run();
    }
  }

  private void onTaskEnded() {
    running--;
    hasProgressed = true;
    goOn();
  }

  /** Asks for the peer's head, and sees to it that both know what the other does. */
  private void check(Consumer<ElementsChecked> then) {
    ask(
        id ->
            new ReadMessages.CheckElements(id, owners.partition(), owners.epoch(), open.key, true),
        ElementsChecked.class,
        checked -> {
          long readTime = shard.hybrid().now();
          open.ports
              .rows()
              .read(
                  open.key,
                  own -> {
                    if (calls.isClosed()) {
                      return;
                    }
                    if (!RowNews.includes(
                        own.row(), checked.head(), shard.hybrid().expiry().nowMillis())) {
                      tasks.push(() -> read(open.key));
                    }
                    if (owners.include(peer)
                        && !checked
                            .head()
                            .elements()
                            .floor()
                            .covers(own.row().elements().floor())) {
                      tasks.push(() ->
                          open.ports
                              .rows()
                              .whenCopyable(owners.partition(), () -> give(own.row(), readTime)));
                    }
                    then.accept(checked);
                  });
        });
  }

  private void onChecked(ElementsChecked checked) {
    state = checked.state();
    open.read(
        index -> index.digest() == checked.state().digest(),
        isSame -> {
          if (!isSame) {
            stages.add(() -> compare(Items.FIRST, Items.END, false));
            stages.add(() -> check(again -> onTaskEnded()));
          }
          onTaskEnded();
        });
  }

  private void give(Row head, long readTime) {
    ask(
        id ->
            new MergeMessages.Merge(
                id,
                owners.partition(),
                owners.epoch(),
                open.key,
                head,
                readTime,
                false,
                null,
                false),
        Message.Reply.class,
        any -> onTaskEnded());
  }

  private void compare(byte[] from, byte[] to, boolean removed) {
    ask(
        id ->
            new ReadMessages.CompareElements(
                id, owners.partition(), owners.epoch(), open.key, from, to, removed),
        ElementsCompared.class,
        told ->
            open.read(
                index ->
                    removed
                        ? stillHere(index.tree(), told)
                        : told.areSingle()
                            ? differing(index.tree(), from, told)
                            : differingParts(index.tree(), told),
                more -> {
                  if (Arrays.compareUnsigned(told.until(), to) < 0) {
                    tasks.push(() -> compare(told.until(), to, removed));
                  }
                  more.forEach(tasks::push);
                  onTaskEnded();
                }));
  }

  private List<Runnable> differingParts(CountedTree own, ElementsCompared told) {
    List<Runnable> more = new ArrayList<>();
    List<ElementPart> parts = told.parts();
    for (int i = 0; i < parts.size(); i++) {
      byte[] from = parts.get(i).from();
      byte[] to = i + 1 < parts.size() ? parts.get(i + 1).from() : told.until();
      if (own.digest(from, to) != parts.get(i).digest()) {
        more.add(() -> compare(from, to, false));
      }
    }
    return more;
  }

  /** What lives only here is read too: the peer may have removed it. */
  private List<Runnable> differing(CountedTree own, byte[] from, ElementsCompared told) {
    List<Runnable> more = new ArrayList<>();
    Map<byte[], Long> differing = new TreeMap<>(Arrays::compareUnsigned);
    told.parts().forEach(part -> differing.put(part.from(), part.digest()));
    long first = own.rank(from);
    long end = own.rank(told.until());
    if (end - first > MAX_ASKED_FOR
        || (end - first > 1 && own.keyBytes(first, end) > MAX_ASKED_BYTES)) {
      more.add(() -> compare(from, told.until(), true));
    } else {
      for (Item item : own.items(first, end)) {
        if (!differing.remove(item.key(), item.hash())) {
          differing.put(item.key(), item.hash());
        }
      }
    }
    differing.keySet().forEach(name -> more.add(reading(name)));
    return more;
  }

  private List<Runnable> stillHere(CountedTree own, ElementsCompared removed) {
    return removed.parts().stream()
        .map(ElementPart::from)
        .filter(own::contains)
        .map(this::reading)
        .toList();
  }

  private Runnable reading(byte[] name) {
    return () -> read(ElementId.of(open.key, name));
  }

  private void read(EntryId entry) {
    long askedMillis = shard.hybrid().nowMillis();
    ask(
        id -> new ReadMessages.ReadRow(id, owners.partition(), owners.epoch(), entry, false, true),
        ReadMessages.RowRead.class,
        read -> {
          long bytes = KeyedRow.sizeOf(entry, read.row());
          if (read.row().isEmpty()) {
            onTaskEnded();
          } else if (!new PeerUpdates(open.ports.rows())
              .tryUpdate(
                  entry,
                  bytes,
                  own -> merge(entry, own, read.row(), askedMillis),
                  false,
                  this::onTaskEnded)) {
            end(null);
          }
        });
  }

  private StoredRow merge(EntryId entry, StoredRow own, Row theirs, long askedMillis) {
    if (calls.isClosed()
        || RowNews.includes(own.row(), theirs, shard.hybrid().expiry().nowMillis())) {
      return own;
    }
    if (!theirs.isWhole()
        || shard.hybrid().nowMillis() - askedMillis > open.ports.oldestMergeMillis()
        || (merged >= MAX_FOREIGN_ROWS && !owners.isSelfKeeper())
        || (shard.health().isDiskLow(shard.self())
            && DiskNeeds.addsData(entry, theirs, own.row()))) {
      end(null);
      return own;
    }
    merged += entry instanceof Key ? 0 : 1;
    return own.merge(theirs);
  }

  /** Any other answer than the expected one ends it. */
  private <R extends Message.Reply> void ask(
      LongFunction<Message> question, Class<R> expected, Consumer<R> answer) {
    calls.ask(
        new Question<>(peer, expected, question),
        CallGroup.NO_TIMEOUT,
        answer,
        failure -> end(null));
  }

  private void end(@Nullable ElementState reached) {
    if (!calls.isClosed()) {
      calls.close();
      shard
          .loop()
          .execute(() -> {
            done.onEnded(reached, merged);
            open.leave();
          });
    }
  }
}
