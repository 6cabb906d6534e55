package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.request.SingleStep;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.CommandSpec.Order;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Which of a connection's commands may run now. Commands on the same key take effect in the order
 * in which they were sent, except that reads of it may overlap; commands on different keys may
 * overlap; {@link Order#ALL} waits for all earlier ones, and all later ones wait for it; {@link
 * Order#LOCAL} waits until all earlier ones have begun.
 *
 * <p>Each command counts what it still waits for. It waits only for the last writer of each of its
 * keys, and as a writer for the readers since then. For one thread.
 */
public final class CommandOrder {
  private static final int LEAST_LISTS = 16;

  /** So many lists are kept when they are empty: many connections are idle. */
  private static final int KEPT_LISTS = 64;

  /** Drawn anew by each process, so that no client can choose keys that share a list. */
  private static final long SEED = new SplittableRandom().nextLong() | 1;

  /** The keys of unfinished commands by a hash, in each list the latest first. */
  private @Nullable Use[] uses = new Use[LEAST_LISTS];

  private int useCount;
  private final ArrayDeque<Ticket> ready = new ArrayDeque<>();
  private final List<Ticket> unbegun = new ArrayList<>();
  private final List<Ticket> unfinished = new ArrayList<>();

  /** What every later command waits for: one command, or scripts that follow each other. */
  private final ArrayDeque<Ticket> barrier = new ArrayDeque<>(1);

  /** The latest command if it is a script, until it finishes. */
  private @Nullable Ticket lastScript;

  /** The latest message, until it begins. */
  private @Nullable Ticket lastMessage;

  private boolean isAfterMessage;

  /** One command's place. */
  static class Ticket {
    private final Order order;
    private final boolean write;
    private final List<Key> keys;
    private int waitsFor;
    private boolean hasBegun;
    private boolean isAwaitedByMessage;
    private boolean followsWrite;
    private boolean isDetached;

    /** The script that waits for this one to be detached or to finish. */
    private @Nullable Ticket nextScript;

    private List<Ticket> whenBegun = List.of();
    private List<Ticket> whenFinished = List.of();
    private int unbegunAt;
    private int unfinishedAt;
    private @Nullable Use firstUse;

    /**
     * @param keys the command's, possibly with repeats; none unless the order is KEYS, SCRIPT or
     *     WAITING
     */
    Ticket(Order order, boolean write, List<Key> keys) {
      this.order = order;
      this.write = write;
      this.keys = keys;
    }

    /** Whether it keeps its place by itself behind an earlier such command that has begun. */
    boolean isBatched() {
      return false;
    }

    /** Whether an earlier write on one of its keys had not ended when it arrived. */
    final boolean followsWrite() {
      return followsWrite;
    }

    final boolean isDetached() {
      return isDetached;
    }

    final Order order() {
      return order;
    }

    /** Whether it may cause pushes to its own connection. */
    final boolean causesPushes() {
      return order == Order.MESSAGE || order == Order.ALONE || order == Order.SCRIPT;
    }

    /** The command's keys, possibly with repeats. */
    public final List<Key> keys() {
      return keys;
    }
  }

  /** Takes in the next command; {@link #poll} returns it when its time has come. */
  void arrive(Ticket ticket) {
    if (ticket.order == Order.SCRIPT && lastScript != null) {
      followScript(lastScript, ticket);
    } else {
      takePlace(ticket);
    }
    lastScript = ticket.order == Order.SCRIPT ? ticket : null;
    isAfterMessage = ticket.order == Order.MESSAGE;
    ticket.unbegunAt = add(unbegun, ticket);
    ticket.unfinishedAt = add(unfinished, ticket);
    if (ticket.waitsFor == 0) {
      ready.add(ticket);
    }
  }

  private void followScript(Ticket earlier, Ticket ticket) {
    if (!earlier.isDetached && !haveOneSlot(earlier, ticket)) {
      earlier.nextScript = ticket;
      ticket.waitsFor++;
    } else if (!earlier.hasBegun) {
      waitForBeginning(earlier, ticket);
    }
    barrier.add(ticket);
  }

  /**
   * Such scripts can be one request, so the later one begins early, to be there when that forms.
   */
  private static boolean haveOneSlot(Ticket earlier, Ticket later) {
    return !earlier.keys.isEmpty()
        && !later.keys.isEmpty()
        && SingleStep.shareCoordinator(earlier.keys.get(0), later.keys.get(0));
  }

  private void takePlace(Ticket ticket) {
    if (!barrier.isEmpty()) {
      barrier.forEach(earlier -> waitForEnd(earlier, ticket));
    }
    switch (ticket.order) {
      case KEYS, BLOCK -> {
        for (int i = 0; i < ticket.keys.size(); i++) {
          Key key = ticket.keys.get(i);
          use(key, ticket);
        }
      }
      case MESSAGE -> arriveMessage(ticket);
      case ALL, ALONE, SCRIPT, WAITING -> {
        unfinished.forEach(earlier -> waitForEnd(earlier, ticket));
        barrier.clear();
        barrier.add(ticket);
      }
      case LOCAL -> {
        for (Ticket earlier : unbegun) {
          waitForBeginning(earlier, ticket);
        }
      }
      case READING -> throw new IllegalArgumentException("a command that never waits");
    }
  }

  private void arriveMessage(Ticket ticket) {
    // Otherwise the message before it has waited for the same commands.
    if (!isAfterMessage) {
      for (Ticket earlier : unfinished) {
        if (earlier.order != Order.MESSAGE && !earlier.isAwaitedByMessage) {
          earlier.isAwaitedByMessage = true;
          waitForEnd(earlier, ticket);
        }
      }
    }
    if (lastMessage != null) {
      waitForBeginning(lastMessage, ticket);
    }
    lastMessage = ticket;
  }

  /** Whether no further command is to be read for now. */
  boolean isHeld() {
    return !barrier.isEmpty() && barrier.getLast().order == Order.ALONE;
  }

  /** The next command that may begin; null if all have to wait. */
  @Nullable Ticket peek() {
    return ready.peek();
  }

  /** Begins the next command that may, and returns it; null if all have to wait. */
  @Nullable Ticket poll() {
    Ticket ticket = ready.poll();
    if (ticket == null) {
      return null;
    }
    if (ticket == lastMessage) {
      lastMessage = null;
    }
    Ticket moved = removeAt(unbegun, ticket.unbegunAt);
    moved.unbegunAt = ticket.unbegunAt;
    ticket.hasBegun = true;
    release(ticket.whenBegun);
    ticket.whenBegun = List.of();
    return ticket;
  }

  /** The command keeps its place by itself from here on, so a script that follows it may begin. */
  void detach(Ticket ticket) {
    ticket.isDetached = true;
    releaseNextScript(ticket);
  }

  private void releaseNextScript(Ticket ticket) {
    if (ticket.nextScript != null) {
      release(List.of(ticket.nextScript));
      ticket.nextScript = null;
    }
  }

  /** The command has had its effect. */
  void finish(Ticket ticket) {
    Ticket moved = removeAt(unfinished, ticket.unfinishedAt);
    moved.unfinishedAt = ticket.unfinishedAt;
    barrier.remove(ticket);
    if (ticket == lastScript) {
      lastScript = null;
    }
    releaseNextScript(ticket);
    for (Use use = ticket.firstUse; use != null; use = use.nextOfTicket) {
      remove(use);
    }
    release(ticket.whenFinished);
    ticket.whenFinished = List.of();
  }

  /** Forgets all commands: no other begins, arrives or finishes after this. */
  void forgetAll() {
    for (Ticket ticket : unfinished) {
      ticket.whenBegun = List.of();
      ticket.whenFinished = List.of();
      ticket.nextScript = null;
    }
    uses = new Use[LEAST_LISTS];
    useCount = 0;
    ready.clear();
    unbegun.clear();
    unfinished.clear();
    lastMessage = null;
    lastScript = null;
    barrier.clear();
  }

  /** Whether a command of {@link Order#LOCAL} has yet to begin. */
  boolean hasUnbegunLocal() {
    return unbegun.stream().anyMatch(ticket -> ticket.order == Order.LOCAL);
  }

  /** Whether it remembers no command. */
  boolean isEmpty() {
    return unfinished.isEmpty() && unbegun.isEmpty() && useCount == 0 && ready.isEmpty();
  }

  private void release(List<Ticket> waiting) {
    for (int i = 0; i < waiting.size(); i++) {
      Ticket ticket = waiting.get(i);
      ticket.waitsFor--;
      if (ticket.waitsFor == 0) {
        ready.add(ticket);
      }
    }
  }

  private static void waitForBeginning(Ticket earlier, Ticket later) {
    earlier.whenBegun = with(earlier.whenBegun, later);
    later.waitsFor++;
  }

  private static void waitForEnd(Ticket earlier, Ticket later) {
    earlier.whenFinished = with(earlier.whenFinished, later);
    later.waitsFor++;
  }

  private static List<Ticket> with(List<Ticket> list, Ticket ticket) {
    List<Ticket> longer = list.isEmpty() ? new ArrayList<>(2) : list;
    longer.add(ticket);
    return longer;
  }

  private static int add(List<Ticket> list, Ticket ticket) {
    list.add(ticket);
    return list.size() - 1;
  }

  /** Fills the gap with the last one, and returns that. */
  private static Ticket removeAt(List<Ticket> list, int index) {
    Ticket last = list.remove(list.size() - 1);
    if (index < list.size()) {
      list.set(index, last);
    }
    return last;
  }

  /** Puts the command behind the earlier ones on this key, and has it wait for some of them. */
  private void use(Key key, Ticket ticket) {
    if (useCount >= uses.length) {
      resize(2 * uses.length);
    }
    int list = listOf(key);
    Use writer = null;
    for (Use earlier = uses[list]; earlier != null; earlier = earlier.older) {
      if (earlier.key.equals(key)) {
        if (earlier.ticket == ticket) {
          return; // It has this key more than once.
        }
        if (earlier.ticket.write) {
          writer = earlier;
          break;
        }
        if (!ticket.write) {
          // Both wait for the same one.
          writer = earlier.writer;
          break;
        }
        waitForEnd(earlier.ticket, ticket);
      }
    }
    if (writer != null && writer.isOver) {
      writer = null;
    }
    ticket.followsWrite |= writer != null;
    if (writer != null && !(ticket.write && ticket.isBatched() && writer.ticket.isBatched())) {
      waitForEnd(writer.ticket, ticket);
    } else if (writer != null && !writer.ticket.hasBegun) {
      waitForBeginning(writer.ticket, ticket);
    }
    Use use = new Use(key, ticket, ticket.write ? null : writer);
    ticket.firstUse = use;
    put(use, list);
    useCount++;
  }

  private void put(Use use, int list) {
    Use newest = uses[list];
    use.newer = null;
    use.older = newest;
    if (newest != null) {
      newest.newer = use;
    }
    uses[list] = use;
  }

  private void remove(Use use) {
    use.isOver = true;
    if (use.newer == null) {
      uses[listOf(use.key)] = use.older;
    } else {
      use.newer.older = use.older;
    }
    if (use.older != null) {
      use.older.newer = use.newer;
    }
    // A reader that still knows this writer must not keep everything that came after it.
    use.newer = null;
    use.older = null;
    useCount--;
    if (useCount == 0 && uses.length > KEPT_LISTS) {
      uses = new Use[LEAST_LISTS];
    }
  }

  private void resize(int lists) {
    @Nullable Use[] before = uses;
    uses = new Use[lists];
    for (Use newest : before) {
      Use next = newest;
      while (next != null && next.older != null) {
        next = next.older;
      }
      while (next != null) {
        Use newer = next.newer;
        put(next, listOf(next.key));
        next = newer;
      }
    }
  }

  private int listOf(Key key) {
    return (int) ((key.position() * SEED) >>> Integer.SIZE) & (uses.length - 1);
  }

  /** A key of an unfinished command, in the list of its hash. */
  private static final class Use {
    private final Key key;
    private final Ticket ticket;

    /** The last writer before a reader, null if there was none. */
    private final @Nullable Use writer;

    private final @Nullable Use nextOfTicket;
    private @Nullable Use newer;
    private @Nullable Use older;
    private boolean isOver;

    Use(Key key, Ticket ticket, @Nullable Use writer) {
      this.key = key;
      this.ticket = ticket;
      this.writer = writer;
      this.nextOfTicket = ticket.firstUse;
    }
  }
}
