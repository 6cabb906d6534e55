package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Lines;
import io.cartwheel.cluster.collection.Occasion;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.Words;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one run of a waiter's action may see. A key seems empty to it while others come first there,
 * or if the key has got another type since it began to wait. The keys that it has asked for are
 * those that it waits for.
 */
final class Turn {
  /** In place of the number of one key. */
  static final int ALL_KEYS = -1;

  /**
   * Who has to let others go first waits so long at least: they may just be leaving, or there may
   * be enough for all. An idle Redis is as late with a timeout.
   */
  private static final long LEAST_PASSED_MILLIS = 100;

  /**
   * Who tries, and what.
   *
   * @param waiter null for a command that never waits
   * @param onlyKey the number of the one key that has come along, or {@link #ALL_KEYS}
   */
  record Claim(Lines.@Nullable Waiter waiter, int onlyKey, boolean hasWaited) {}

  private final Claim claim;
  private final byte @Nullable [] group;
  private final List<Lines.Line> empty = new ArrayList<>(1);
  private final List<Lines.Line> passed = new ArrayList<>(0);

  /** From then on nothing is hidden: the next key is where the element goes. */
  private boolean hasFound;

  private boolean waits;

  /**
   * @param group of the consumers of a stream, if the waiter is one of them
   */
  Turn(Claim claim, byte @Nullable [] group) {
    this.claim = claim;
    this.group = group;
  }

  boolean hasWaited() {
    return claim.hasWaited;
  }

  /** The action asks for the elements of a key; returns whether it gets none. */
  boolean hides(int number, Draft key, ElementKind kind) {
    if (claim.onlyKey != ALL_KEYS && number != claim.onlyKey) {
      return true;
    }
    Lines.Waiter waiter = claim.waiter;
    if (waiter == null || hasFound) {
      return false;
    }
    if (group != null) {
      // It is also to be told when its stream or its group is gone.
      empty.add(new Lines.Line(key.key(), Draft.NONE, Words.text(group)));
      return false;
    }
    // Readers of a stream take nothing from each other: each is a line of its own.
    boolean onlyReads = kind.type() == Sibling.STREAM;
    Lines.Line line =
        new Lines.Line(
            key.key(), kind.type(), onlyReads ? waiter.node().value() + " " + waiter.ticket() : "");
    if (onlyReads || key.type() != kind.type()) {
      empty.add(line);
      return claim.hasWaited && key.type() != kind.type();
    }
    hasFound = key.occasion().isTurnOf(waiter, line, key.elements(kind).size());
    passed.add(line);
    return !hasFound;
  }

  /** The action has found nothing; returns for how long it is to wait, 0 for no limit. */
  long onBlocked(long timeoutMillis) {
    waits = true;
    return passed.isEmpty() || timeoutMillis == 0
        ? timeoutMillis
        : Math.max(timeoutMillis, LEAST_PASSED_MILLIS);
  }

  /** The action has run. */
  void end(Occasion occasion) {
    Lines.Waiter waiter = claim.waiter;
    if (waiter != null) {
      occasion.visit(waits ? new Lines.Visit(waiter, empty, passed) : Lines.Visit.leaving(waiter));
    }
  }
}
