package io.cartwheel.cluster.stream;

import io.cartwheel.cluster.message.ExchangeMessages.LargeRow;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.StreamMessages.FetchPage;
import io.cartwheel.cluster.message.StreamMessages.FetchedPage;
import io.cartwheel.cluster.replica.StreamPage;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Answers the peers that fetch pages. On the shard's loop only. */
final class PageServer {
  /** How many pages are read, or wait out a pause, at the same time. */
  private static final int MAX_PAGES = 4;

  /** Peers' requests beyond these are refused; they hold fingerprints, and no rows. */
  private static final int MAX_WAITING = 16;

  private final StreamPorts ports;
  private final Shard shard;
  private final Refills refills;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private int pages;

  PageServer(StreamPorts ports, Refills refills) {
    this.refills = refills;
    this.ports = ports;
    this.shard = ports.shard();
  }

  void onFetch(NodeName from, FetchPage asked) {
    Message refusal = shard.ring().refusal(from, asked);
    if (refusal != null) {
      shard.send(from, refusal);
    } else if (admit(from, asked, mayFetch(from, asked), () -> onFetch(from, asked))) {
      read(from, asked, ports.rowsOf(asked.partition(), asked.isMove(), from, from), page -> {});
    }
  }

  void onSiteFetch(
      NodeName from, FetchPage asked, BooleanSupplier isServed, Consumer<FetchedPage> onPage) {
    boolean mayFetch = isServed.getAsBoolean() && asked.keptForOthers().isEmpty();
    if (admit(from, asked, mayFetch, () -> onSiteFetch(from, asked, isServed, onPage))) {
      read(from, asked, id -> true, onPage);
    }
  }

  /** Whether the page is to be read now. If not, it is refused, or {@code again} runs later. */
  private boolean admit(NodeName from, FetchPage asked, boolean mayFetch, Runnable again) {
    if (!mayFetch || !isValid(asked)) {
      shard.send(from, new Message.NotServing(asked.id(), asked.partition()));
    } else if (pages < MAX_PAGES) {
      return true;
    } else if (waiting.size() < MAX_WAITING) {
      waiting.add(again);
    } else {
      shard.send(from, new Message.Overloaded(asked.id()));
    }
    return false;
  }

  private boolean mayFetch(NodeName from, FetchPage asked) {
    return asked.isMove()
        ? ports.hints().isDeparting(asked.partition(), from)
        : shard.ring().owners(asked.partition()).leastCopiesWith(from) > 0;
  }

  private boolean isValid(FetchPage asked) {
    int partition = asked.partition();
    int partitions = shard.ring().requireTable().partitions();
    return asked.maxBytes() > 0
        && (!asked.keepsPacks() || asked.keptForOthers().isEmpty())
        && asked.from().compareTo(StorageKey.startOf(partition, partitions)) >= 0
        && asked.from().compareTo(asked.to()) < 0
        && asked.to().compareTo(StorageKey.endOf(partition, partitions)) <= 0;
  }

  private void read(
      NodeName from, FetchPage asked, Predicate<EntryId> counts, Consumer<FetchedPage> onPage) {
    pages++;
    shard.admission().onWork();
    long readTime = shard.hybrid().now();
    boolean isEmpty = refills.isEmpty(asked.partition());
    long begunNanos = shard.clock().monotonicNanos();
    ports
        .ranges()
        .page(
            asked,
            Math.min(asked.maxBytes(), ports.settings().pageBytes()),
            counts,
            page -> {
              hintWhatIsKeptForOthers(from, asked, page);
              long pauseMillis = shard.admission().restMillisAfterStep(begunNanos);
              FetchedPage fetched =
                  new FetchedPage(
                      asked.id(),
                      readTime,
                      page.until(),
                      page.rows(),
                      page.packs(),
                      page.large(),
                      page.coveredBytes(),
                      isEmpty);
              onPage.accept(fetched);
              shard
                  .loop()
                  .schedule(
                      Math.min(pauseMillis, ports.settings().silenceMillis() / 4),
                      () -> send(from, fetched));
            });
  }

  /**
   * If the giver simply let go of a row that the taker also keeps for a third node, one copy would
   * count for two nodes. The delivery of a hint sees to that.
   */
  private void hintWhatIsKeptForOthers(NodeName taker, FetchPage asked, StreamPage page) {
    if (asked.keptForOthers().isEmpty() || !ports.hints().isDeparting(asked.partition(), taker)) {
      return;
    }
    Set<EntryId> kept = new HashSet<>(asked.keptForOthers());
    for (KeyedRow row : page.rows()) {
      if (kept.contains(row.entry())) {
        ports.hints().keep(taker, row.entry(), row.row());
      }
    }
    for (LargeRow row : page.large()) {
      if (kept.contains(row.entry())) {
        // The taker's own read of the row queues behind this one.
        ports
            .rows()
            .read(row.entry(), stored -> ports.hints().keep(taker, row.entry(), stored.row()));
      }
    }
  }

  private void send(NodeName to, FetchedPage page) {
    shard.send(to, page);
    pages--;
    while (pages < MAX_PAGES && !waiting.isEmpty()) {
      waiting.remove().run();
    }
  }
}
