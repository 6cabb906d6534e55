package io.cartwheel.resp.server;

import io.cartwheel.resp.command.Services.ClientFilter;
import io.cartwheel.resp.command.Services.Clients;
import io.cartwheel.resp.command.plan.Fanout;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.server.control.Pause;
import io.cartwheel.resp.server.dispatch.ClientState;
import io.cartwheel.resp.server.flow.ClientBudget;
import io.cartwheel.resp.server.flow.ClientMemory;
import io.cartwheel.resp.server.flow.CrowdEviction;
import io.cartwheel.resp.server.flow.Eviction;
import io.cartwheel.resp.server.flow.Eviction.Holder;
import io.cartwheel.resp.server.flow.RecentMaximum;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All sessions of this node, by their ids. Safe for use by all threads. */
final class SessionRegistry implements Clients {
  private final ConcurrentSkipListMap<Long, Session> sessions = new ConcurrentSkipListMap<>();
  private final AtomicInteger count = new AtomicInteger();
  private final ClientBudget budget;
  private final Pause pause;
  private final Eviction eviction = new Eviction();
  private final CrowdEviction crowds = new CrowdEviction();
  private final RecentMaximum input = new RecentMaximum();
  private final RecentMaximum output = new RecentMaximum();

  /**
   * @param budget for what all sessions keep in memory
   * @param pause that CLIENT PAUSE begins
   */
  SessionRegistry(ClientBudget budget, Pause pause) {
    this.budget = budget;
    this.pause = pause;
  }

  /** Takes a place; false if there is none left. */
  boolean enter(int maxClients) {
    if (count.incrementAndGet() > maxClients) {
      count.decrementAndGet();
      return false;
    }
    return true;
  }

  void add(Session session) {
    sessions.put(session.client().id(), session);
  }

  /** Gives the place back. */
  void leave(Session session) {
    if (sessions.remove(session.client().id()) != null) {
      count.decrementAndGet();
    }
  }

  /** The client of this id, or null. */
  @Nullable ClientState client(long id) {
    Session session = sessions.get(id);
    return session == null ? null : session.client();
  }

  List<Session> all() {
    return List.copyOf(sessions.values());
  }

  @Override
  public int count() {
    return count.get();
  }

  @Override
  public int blocked() {
    return (int) sessions.values().stream().filter(one -> one.client().isBlocked()).count();
  }

  @Override
  public long recentInputBytes() {
    return input.get();
  }

  @Override
  public long recentOutputBytes() {
    return output.get();
  }

  @Override
  public long memoryBytes() {
    return budget.takenBytes();
  }

  @Override
  public void pause(long millis, boolean all) {
    pause.begin(millis, all);
  }

  @Override
  public void unpause() {
    pause.end();
    sessions.values().stream()
        .filter(session -> session.client().isBlocked())
        .forEach(session -> session.loop().execute(session::await));
  }

  /**
   * The users or limits have changed. Each loop ends what its clients may no longer do, before
   * later messages.
   */
  void reviewAll() {
    sessions.values().forEach(session -> session.loop().execute(session::review));
  }

  @Override
  public boolean unblock(long id, boolean withError) {
    Session session = sessions.get(id);
    return session != null && session.client().blocking().unblock(withError);
  }

  /** Checks once a second whether memory is short, and closes connections if need be. */
  void onSecond() {
    long mostInput = 0;
    long mostOutput = 0;
    long mostExecuting = 0;
    long pinnedBytes = 0;
    for (Session session : sessions.values()) {
      ClientMemory memory = session.memory();
      mostExecuting = Math.max(mostExecuting, session.executingBytes());
      pinnedBytes += session.pinnedBytes();
      mostInput = Math.max(mostInput, memory.query());
      mostOutput = Math.max(mostOutput, memory.output() + memory.waitingReplies());
    }
    input.sample(mostInput);
    output.sample(mostOutput);
    budget.onSecond(pinnedBytes);
    eviction.onExecuting(mostExecuting);
    boolean isStalled = eviction.onSecond(budget.lackingBytes(), budget.served());
    boolean isShort = crowds.onSecond(budget.isShort(), budget.overdraft(), mostExecuting);
    if (isStalled || isShort) {
      evict(isStalled);
    }
  }

  /** A crowd goes first, because the others may have stalled only for lack of its memory. */
  private void evict(boolean isStalled) {
    List<Holder> holders =
        sessions.values().stream()
            .filter(session -> !session.client().isNoEvict())
            .map(Session::holder)
            .toList();
    List<Holder> victims = crowds.choose(budget.workBytes(), holders);
    boolean isCrowd = victims.size() > 1;
    if (victims.isEmpty() && isStalled) {
      victims = eviction.choose(budget.lackingBytes(), holders);
    }
    if (isCrowd || victims.stream().filter(Holder::isMidRequest).count() > 1) {
      budget.preferNewest();
    }
    victims.stream()
        .map(victim -> sessions.get(victim.id()))
        .filter(Objects::nonNull)
        .forEach(Session::evict);
  }

  @Override
  public List<String> infoLines(ClientFilter filter) {
    return matching(filter).map(session -> session.client().infoLine()).toList();
  }

  @Override
  public void kill(ClientFilter filter, Client caller, IntConsumer done) {
    List<Session> victims = matching(filter).toList();
    List<Session> others = victims.stream().filter(one -> one.client() != caller).toList();
    Runnable answer =
        () -> {
          done.accept(victims.size());
          victims.stream()
              .filter(one -> one.client() == caller)
              .forEach(one -> one.closing().kill());
        };
    Fanout.run(
        others.size(),
        Math.max(1, others.size()),
        (i, ended) -> kill(others.get(i), ended),
        () -> caller.run(answer));
  }

  /** Does not wait for the socket, which stays open while a slow client takes its last replies. */
  private void kill(Session victim, Runnable ended) {
    victim.closing().kill();
    victim
        .loop()
        .execute(() -> {
          victim.client().subscriptions().end();
          leave(victim);
          ended.run();
        });
  }

  /** Closes a connection for a client of another node, whose next listing must not show it. */
  void killUnawaited(Session victim) {
    kill(victim, () -> {});
    leave(victim);
  }

  Stream<Session> matching(ClientFilter filter) {
    Stream<Session> candidates =
        filter.ids().isEmpty()
            ? sessions.values().stream()
            : filter.ids().stream().map(sessions::get).filter(Objects::nonNull);
    return candidates.filter(session -> matches(session.client(), filter));
  }

  private static boolean matches(ClientState client, ClientFilter filter) {
    return client.id() != filter.skipId()
        && (filter.address() == null || filter.address().equals(client.identity.address()))
        && (filter.localAddress() == null
            || filter.localAddress().equals(client.identity.localAddress()))
        && (filter.user() == null || filter.user().equals(client.login().account().name()))
        && (filter.type() == null
            || filter.type().equals(client.isSubscribed() ? "pubsub" : "normal"))
        && client.ageSeconds() >= filter.maxAgeSeconds();
  }
}
