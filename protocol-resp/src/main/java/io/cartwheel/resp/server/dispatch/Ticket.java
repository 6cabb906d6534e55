package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.CommandSpec.Order;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One command's place in a {@link CommandOrder}: a node in the graph of who waits for whom. */
class Ticket {
  static final Comparator<Ticket> OLDEST_FIRST = (a, b) -> Long.compare(a.number, b.number);

  private final Order order;
  private final List<Key> keys;
  final boolean write;

  /** The command's place among those of its session, from 1. Set before it arrives. */
  long number;

  /** Set before it arrives. */
  Precedence precedence = Precedence.NONE;

  /** Its neighbours among the unfinished commands, in order of arrival. */
  @Nullable Ticket previous;

  @Nullable Ticket next;

  /** How many beginnings and ends of earlier commands it still waits for. */
  int waitsFor;

  List<Ticket> whenBegun = List.of();
  List<Ticket> whenFinished = List.of();

  boolean hasBegun;
  boolean isInBatch;
  boolean isAwaitedByMessage;

  /** Whether all earlier writes have ended when it ends. */
  boolean coversEarlierWrites;

  /** Whether an earlier write on one of its keys had not ended when it arrived. */
  boolean followsWrite;

  @Nullable Use firstUse;

  /** As {@link #measureDepths} has left it. */
  int depth;

  /**
   * @param keys the command's, possibly with repeats; none unless the order is KEYS, SCRIPT or
   *     WAITING
   */
  Ticket(Order order, boolean write, List<Key> keys) {
    this.order = order;
    this.write = write;
    this.keys = keys;
  }

  /** Whether it keeps its place by itself behind an earlier such command on its only key. */
  boolean isPipelined() {
    return false;
  }

  /** Consecutive handovers of the same name may overlap; null for one that never does. */
  @Nullable String runName() {
    return null;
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

  final void awaitBeginningOf(Ticket earlier) {
    if (!earlier.hasBegun) {
      earlier.whenBegun = withThis(earlier.whenBegun);
    }
  }

  final void awaitEndOf(Ticket earlier) {
    earlier.whenFinished = withThis(earlier.whenFinished);
  }

  /** Takes effect after an earlier write, and waits no longer than that needs. */
  final void follow(Ticket writer) {
    if (sharesPipelineWith(writer)) {
      awaitBeginningOf(writer);
    } else {
      awaitEndOf(writer);
    }
  }

  /** Whether it may begin before this earlier write has ended, and still takes effect after it. */
  final boolean sharesPipelineWith(Ticket writer) {
    return write && isPipelined() && writer.isPipelined() && keys.equals(writer.keys);
  }

  private List<Ticket> withThis(List<Ticket> waiting) {
    List<Ticket> longer = waiting.isEmpty() ? new ArrayList<>(2) : waiting;
    longer.add(this);
    waitsFor++;
    return longer;
  }

  /**
   * Sets the depth of consecutive commands: the length of the longest chain among them that ends
   * with the command, and in which each waits for the end of the one before it.
   */
  static void measureDepths(List<? extends Ticket> tickets) {
    tickets.forEach(ticket -> ticket.depth = 1);
    for (Ticket ticket : tickets) {
      for (Ticket later : ticket.whenBegun) {
        later.depth = Math.max(later.depth, ticket.depth);
      }
      for (Ticket later : ticket.whenFinished) {
        later.depth = Math.max(later.depth, ticket.depth + 1);
      }
    }
  }

  /** A key of an unfinished command, in the list that holds the keys of its hash. */
  static final class Use {
    final Key key;
    final Ticket ticket;

    /** The last writer before a reader, null if there was none. */
    final @Nullable Use writer;

    final @Nullable Use nextOfTicket;
    @Nullable Use newer;
    @Nullable Use older;
    boolean isOver;

    Use(Key key, Ticket ticket, @Nullable Use writer) {
      this.key = key;
      this.ticket = ticket;
      this.writer = writer;
      this.nextOfTicket = ticket.firstUse;
    }
  }
}
