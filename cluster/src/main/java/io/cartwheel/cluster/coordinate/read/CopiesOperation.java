package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.message.ScanMessages;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.Copies;
import io.cartwheel.cluster.request.Coordinator.CopiesRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.Calls;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Counts the owners that hold the acknowledged writes of a key, or of a page of keys. It only
 * looks: replication, hints and repair bring the rows.
 *
 * <p>Nobody remembers the versions of those writes, only that K owners had stored each. So any N -
 * K + 1 owners together know them all, and whoever holds what these have told holds the writes, or
 * what has overwritten them. If no owner had stored a write, all fallbacks must tell, and after
 * them all owners, because rows are handed on in that direction. With fewer answers the count is 0.
 */
public final class CopiesOperation extends Operation implements Calls.Answer {
  private static final int PAGE_KEYS = 1_000;

  /** An owner that lacks something is asked again after 1, 2, 4... ms: it is usually on its way. */
  private static final int MAX_REPEATS = 5;

  private static final int COLLECTIONS_AT_ONCE = 64;

  private enum State {
    /** The fallbacks tell what they hold. */
    ASKING_FALLBACKS,
    /** The owners tell what they hold. */
    ASKING_OWNERS,
    /** Those who have told compare their elements, see {@link ElementHolders}. */
    COMPARING,
    /** What is to be held is settled, so that a key that changes all the time is counted too. */
    COUNTING
  }

  private final CopiesRequest request;
  private final Coordinator.Span span;
  private final Consumer<Result<Copies>> done;
  private final Owners owners;
  private final LatestVersions latest;
  private final Deadline deadline;
  private final Set<NodeName> awaited = new TreeSet<>();
  private final Map<NodeName, List<KeyedRow>> pages = new TreeMap<>();
  private final Map<NodeName, Integer> repeats = new TreeMap<>();
  private final ArrayDeque<Key> uncompared = new ArrayDeque<>(0);

  /** The owners that are not known to hold the elements of all collections. */
  private final Set<NodeName> doubtful = new TreeSet<>();

  private int comparisons;
  private State state = State.ASKING_OWNERS;

  private int holders;

  public CopiesOperation(RequestShard shard, CopiesRequest request, Consumer<Result<Copies>> done) {
    super(shard);
    this.request = request;
    this.span = request.span();
    this.done = done;
    int partitions = shard.ring().requireTable().partitions();
    int partition = Position.slot(span.from().position()) / (Position.SLOTS / partitions);
    this.owners = shard.ring().owners(partition, span.n());
    this.latest =
        new LatestVersions(StorageKey.earlier(span.to(), StorageKey.endOf(partition, partitions)));
    this.deadline = shard.time().deadline();
  }

  public void start() {
    setTimer(shard.settings().replicaTimeoutNanos());
    if (request.known() == 0) {
      askAll(State.ASKING_FALLBACKS, owners.fallbacks());
    } else {
      askAll(State.ASKING_OWNERS, owners.committed());
    }
  }

  private void askAll(State next, List<NodeName> nodes) {
    state = next;
    pages.clear();
    nodes.forEach(node -> ask(node, this::question));
    advance();
  }

  private void ask(NodeName node, LongFunction<Message> question) {
    if (shard.health().isReachable(node) && call(node, this, question) != 0) {
      awaited.add(node);
    }
  }

  private Message question(long id) {
    Key key = span.only();
    return key != null
        ? new ReadMessages.ReadRow(id, owners.partition(), owners.epoch(), key, true)
        : new ScanMessages.Scan(
            id,
            owners.partition(),
            owners.epoch(),
            Database.ALL,
            span.from(),
            latest.until(),
            PAGE_KEYS);
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    if (!awaited.remove(from)) {
      return;
    }
    Key key = span.only();
    if (reply instanceof ReadMessages.RowRead read && key != null) {
      onPage(from, List.of(new KeyedRow(key, read.row())));
    } else if (reply instanceof ScanMessages.Scanned page) {
      latest.cut(page.until());
      onPage(from, page.rows().stream().filter(this::isMeant).toList());
    } else if (reply instanceof MergeMessages.Synced) {
      holders++;
    }
    advance();
  }

  private boolean isMeant(KeyedRow row) {
    int n = shard.ring().keyspaces().of(row.entry()).n();
    // A key that was written with the span's n has the joint one during a change.
    return n == span.n() || (n > span.n() && shard.ring().keyspaceChange().isJoint());
  }

  private void onPage(NodeName from, List<KeyedRow> page) {
    if (state == State.COUNTING) {
      judge(from, page);
    } else {
      latest.add(page);
      pages.put(from, page);
    }
  }

  private void advance() {
    if (state == State.COMPARING || (!awaited.isEmpty() && holders < request.wanted())) {
      return;
    }
    if (state == State.ASKING_FALLBACKS && pages.size() == owners.fallbacks().size()) {
      askAll(State.ASKING_OWNERS, owners.committed());
    } else if (mayCount()) {
      count();
    } else {
      finish();
    }
  }

  private boolean mayCount() {
    return state == State.ASKING_OWNERS
        && pages.size() + Math.max(1, request.known()) > owners.copies();
  }

  private void count() {
    state = State.COMPARING;
    uncompared.addAll(latest.collections());
    compareMore();
  }

  private void compareMore() {
    while (comparisons < COLLECTIONS_AT_ONCE && !uncompared.isEmpty()) {
      comparisons++;
      new ElementHolders(
              shard,
              uncompared.remove(),
              request.known(),
              List.copyOf(pages.keySet()),
              this::onCompared)
          .start();
    }
    if (comparisons == 0) {
      state = State.COUNTING;
      pages.forEach(this::judge);
      advance();
    }
  }

  private void onCompared(Set<NodeName> withElements) {
    comparisons--;
    owners.committed().stream()
        .filter(owner -> !withElements.contains(owner))
        .forEach(doubtful::add);
    if (!isEnded()) {
      compareMore();
    }
  }

  private void judge(NodeName owner, List<KeyedRow> page) {
    if (doubtful.contains(owner)) {
      return;
    }
    if (!latest.areIn(page, shard.hybrid().expiry().nowMillis())) {
      askAgainSoon(owner);
    } else if (request.onDisk()) {
      ask(owner, id -> new MergeMessages.Sync(id, owners.partition(), owners.epoch()));
    } else {
      holders++;
    }
  }

  private void askAgainSoon(NodeName owner) {
    int repeat = repeats.merge(owner, 1, Integer::sum);
    if (repeat <= MAX_REPEATS) {
      awaited.add(owner);
      shard
          .loop()
          .schedule(
              Backoff.doubled(1, repeat - 1, shard.settings().replicaTimeoutMillis()),
              () -> askAgain(owner));
    }
  }

  private void askAgain(NodeName owner) {
    if (!isEnded() && awaited.remove(owner)) {
      ask(owner, this::question);
      advance();
    }
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    closeCall(id);
    awaited.remove(peer);
    advance();
  }

  /** It may have lost power since it told its versions, and would then sync something else. */
  @Override
  protected void onReachable(NodeName peer) {
    if (state != State.ASKING_FALLBACKS) {
      pages.remove(peer);
      awaited.remove(peer);
      advance();
    }
  }

  @Override
  protected void onTimer() {
    if (deadline.hasPassed()) {
      finish();
      return;
    }
    setTimer(Math.min(shard.settings().replicaTimeoutNanos(), deadline.leftNanos()));
    if (mayCount()) {
      // Silent owners are not needed to know what is to be held.
      count();
    }
  }

  private void finish() {
    end();
    Coordinator.Span rest =
        latest.until().compareTo(span.to()) < 0
            ? new Coordinator.Span(latest.until(), span.to(), span.n(), null)
            : null;
    done.accept(new Result<>(new Copies(holders, rest), null));
  }
}
