package io.cartwheel.resp.push;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Joins the connections of this node to what all nodes tell. Safe for use by all threads. */
public final class PushRouter implements ClusterBus.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(PushRouter.class);

  /** The channels of all keyspace notifications begin with this. */
  private static final String EVENT_PREFIX = "__key";

  /** In place of the instant of a read that has yet to begin. */
  static final long NOW = Long.MAX_VALUE;

  /**
   * Owners compare every key that changes with the prefixes: rather than more than so many, all
   * changes are asked for.
   */
  private static final int MAX_PREFIXES = 64;

  /** Of a longer prefix, owners get the beginning. */
  private static final int MAX_PREFIX_BYTES = 256;

  private final ClusterBus notices;
  private final Supplier<EventFilter> filter;
  private final LongFunction<@Nullable Receiver> connections;
  private final Channels channels;
  private final MessageBudget messages;
  private final Trackers trackers;
  private final WaitQueues waitQueues;

  /**
   * @param filter the present value of notify-keyspace-events
   * @param connections finds them by their ids
   */
  public PushRouter(
      ClusterBus notices,
      LongSupplier wallMicros,
      Supplier<EventFilter> filter,
      Trackers trackers,
      LongFunction<@Nullable Receiver> connections,
      MessageBudget messages) {
    this.messages = messages;
    this.channels = new Channels(messages);
    this.notices = notices;
    this.filter = filter;
    this.connections = connections;
    this.trackers = trackers;
    this.waitQueues = new WaitQueues(wallMicros, messages.clients());
  }

  /** Begins to listen. */
  public void start() {
    notices.listen(this);
    announce(() -> {});
  }

  public ClusterBus notices() {
    return notices;
  }

  public Channels channels() {
    return channels;
  }

  /**
   * Runs the task, on any thread, once all nodes send their messages to the present subscribers.
   * PUBSUB answers through this: as in Redis, a client that has found a subscriber may publish to
   * it.
   */
  public void afterSubscribersAreKnown(Runnable task) {
    if (channels.isEmpty()) {
      task.run();
    } else {
      notices.announceSubscriber(task);
    }
  }

  public MessageBudget messages() {
    return messages;
  }

  public WaitQueues waitQueues() {
    return waitQueues;
  }

  public Trackers trackers() {
    return trackers;
  }

  /** The connection of this id, or null if there is none. */
  public @Nullable Receiver connection(long id) {
    return connections.apply(id);
  }

  /**
   * Tells all nodes which events and prefixes are wanted here now.
   *
   * @param done run on any loop when they know
   */
  public synchronized void announce(Runnable done) {
    List<String> all = trackers.prefixes();
    List<byte[]> prefixes = new ArrayList<>();
    for (String prefix : all.size() > MAX_PREFIXES ? List.of("") : all) {
      prefixes.add(
          prefix.substring(0, Math.min(prefix.length(), MAX_PREFIX_BYTES)).getBytes(ISO_8859_1));
    }
    notices.want(filter.get().events(), prefixes, done);
  }

  /**
   * Remembers a read, and has the key's owners report its next change, unless they do already.
   *
   * @param readMillis as in {@link ClusterBus#track(Key, long, Runnable)}
   */
  void track(Reader reader, Key key, long readMillis, Runnable done) {
    TrackingTable.Entry entry = trackers.remember(reader, key);
    // After an earlier read, the key may have expired before the owners made their promise.
    if (entry == null || (entry.isConfirmed && readMillis == NOW)) {
      done.run();
      return;
    }
    notices.track(
        key,
        readMillis,
        () -> {
          // If the owners have not promised, the key was invalidated, and this entry is gone.
          entry.isConfirmed = true;
          done.run();
        });
  }

  /** A client of this node has read a key that does not exist. */
  public void onMiss(Key key) {
    notices.raise(key, KeyEvent.KEYMISS.number());
  }

  @Override
  public void onBacklog(long changeBytes) {
    messages.backlog().count(changeBytes);
  }

  @Override
  public boolean isBacklogFull() {
    return messages.backlog().isFull();
  }

  @Override
  public boolean admitsMessage() {
    return messages.admits();
  }

  @Override
  public boolean hasSubscribers() {
    return !channels.isEmpty();
  }

  /** A closed connection is the only sign of a gap that the clients of Redis know. */
  @Override
  public int onMissed(List<byte[]> names, boolean isAnyChannel, boolean hasEvents) {
    Set<Receiver> affected = new LinkedHashSet<>();
    names.stream().flatMap(channels::subscribersOf).forEach(affected::add);
    if (isAnyChannel || hasEvents) {
      channels.subscribersUnder(isAnyChannel ? "" : EVENT_PREFIX).forEach(affected::add);
    }
    if (!affected.isEmpty()) {
      LOG.warn("disconnecting {} subscribers that have missed messages", affected.size());
    }
    affected.forEach(Receiver::disconnect);
    return affected.size();
  }

  @Override
  public int onPublished(byte[] channel, byte[] payload, boolean sharded) {

    return channels.deliver(channel, payload, sharded, receiver -> true);
  }

  @Override
  public void onEvent(EntryId key, int number, boolean isOwn) {
    EventFilter wanted = filter.get();
    KeyEvent event = wanted.published(number);
    if (event == null || key.database() == Database.SYSTEM) {
      return;
    }
    // Clients of Redis Cluster subscribe at every node, and expect each event from one.
    Predicate<Receiver> meant = receiver -> isOwn || !receiver.isClusterClient();
    if (wanted.isByKey()) {
      String channel = "__keyspace@" + key.database() + "__:" + new String(key.key(), ISO_8859_1);
      channels.deliver(
          channel.getBytes(ISO_8859_1), event.text().getBytes(ISO_8859_1), false, meant);
    }
    if (wanted.isByEvent()) {
      channels.deliver(
          ("__keyevent@" + key.database() + "__:" + event.text()).getBytes(ISO_8859_1),
          key.key(),
          false,
          meant);
    }
  }

  @Override
  public void onChanged(EntryId key, @Nullable RequestId writer) {
    onChanged(List.of(new ClusterBus.Change(key, writer)));
  }

  @Override
  public void onChanged(List<ClusterBus.Change> changes) {
    trackers.onChanged(
        changes.stream().filter(change -> change.key().database() != Database.SYSTEM).toList());
  }

  @Override
  public boolean isTracking(EntryId key) {
    return trackers.hasReaders(key);
  }

  @Override
  public void onLost() {
    trackers.onLost();
    waitQueues.callAll();
  }

  @Override
  public void onCalled(List<Long> tickets) {
    waitQueues.call(tickets);
  }

  @Override
  public void onAdmitted(long ticket, long admittedMicros, int count, Consumer<List<Long>> done) {
    waitQueues.admit(ticket, admittedMicros, count, done);
  }
}
