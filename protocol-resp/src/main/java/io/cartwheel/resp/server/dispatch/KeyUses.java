package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.server.dispatch.Ticket.Use;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a connection's unfinished commands. A command waits only for the last writer of each
 * of its keys, and as a writer for the readers since then. For one thread.
 */
final class KeyUses {
  private static final int LEAST_LISTS = 16;

  /** So many lists are kept when they are empty: many connections are idle. */
  private static final int KEPT_LISTS = 64;

  /** Drawn anew by each process, so that no client can choose keys that share a list. */
  private static final long SEED = new SplittableRandom().nextLong() | 1;

  /** The keys of unfinished commands by a hash, in each list the latest first. */
  private @Nullable Use[] uses = new Use[LEAST_LISTS];

  private int useCount;

  /** Puts the command behind the earlier ones on this key, and has it wait for some of them. */
  void add(Key key, Ticket ticket) {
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
        ticket.awaitEndOf(earlier.ticket);
      }
    }
    if (writer != null && writer.isOver) {
      writer = null;
    }
    ticket.followsWrite |= writer != null;
    if (writer != null) {
      ticket.follow(writer.ticket);
    }
    Use use = new Use(key, ticket, ticket.write ? null : writer);
    ticket.firstUse = use;
    put(use, list);
    useCount++;
  }

  /** The command has finished. */
  void removeAll(Ticket ticket) {
    for (Use use = ticket.firstUse; use != null; use = use.nextOfTicket) {
      remove(use);
    }
  }

  void clear() {
    uses = new Use[LEAST_LISTS];
    useCount = 0;
  }

  boolean isEmpty() {
    return useCount == 0;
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
}
