package io.cartwheel.server.backup;

import io.cartwheel.server.backup.PositionStore.TakenOverException;
import io.cartwheel.server.backup.RestorePosition.Run;
import io.cartwheel.server.backup.RestorePosition.Session;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Where the parts of a divided restore wait for each other. Each part writes only its own position
 * and polls the others', so no lock is needed. The first part decides when the restore starts and
 * when it is complete.
 */
final class RestoreParts {
  private static final long POLL_MILLIS = 200;

  private final PositionStore positions;
  private final FlushWatch flushes;
  private final Listener listener;
  private String lastNote = "";

  RestoreParts(PositionStore positions, FlushWatch flushes, Listener listener) {
    this.positions = positions;
    this.flushes = flushes;
    this.listener = listener;
  }

  /**
   * A further part, which is verified, joins the first part's session and waits for its start. It
   * stores nothing until it finds a session that fits, so a wrong command disturbs no restore.
   */
  void join(RestorePosition verified) throws IOException {
    Run own = verified.run();
    boolean hasStored = false;
    while (true) {
      if (hasStored && storedRun() == null) {
        throw new TakenOverException();
      }
      RestorePosition first = positions.load(1);
      Run lead = first == null ? null : first.run();
      if (lead == null) {
        await("waiting for part 1 to be verified");
      } else if (!lead.job().equals(own.job()) || lead.mode() != own.mode()) {
        await("waiting for part 1; " + lead.mismatch());
      } else if (!lead.isStarted()) {
        if (!lead.sharesSessionWith(own)) {
          own = own.in(Objects.requireNonNull(lead.session()));
          positions.takeOver(RestorePosition.beginning(own).withWindow(verified.window()));
          hasStored = true;
        }
        await("waiting until all parts are verified");
      } else if (lead.sharesSessionWith(own) || hasJoined(lead)) {
        return;
      } else {
        await("waiting for part 1 to begin again; --resume continues the unfinished restore");
      }
    }
  }

  /** Whether this run has joined before its connection broke. */
  private boolean hasJoined(Run lead) throws IOException {
    Run stored = storedRun();
    return stored != null && stored.sharesSessionWith(lead);
  }

  /** This run as its part's position has it; null if the position is gone or another run's. */
  private @Nullable Run storedRun() throws IOException {
    RestorePosition stored = positions.load(positions.part().number());
    return stored != null && stored.run().id().equals(positions.run()) ? stored.run() : null;
  }

  /** The first part waits until all others have joined; returns its run with their skips. */
  Run awaitVerified(RestorePosition first) throws IOException {
    return sumOf(first, awaitAll(first, any -> true, "to be verified")).run();
  }

  /** The first part lets the others write. */
  RestorePosition start(RestorePosition first) throws IOException {
    Session session = Objects.requireNonNull(first.run().session());
    RestorePosition started = first.with(first.run().in(new Session(session.id(), true)));
    positions.store(started);
    return started;
  }

  /** The first part waits until all others have restored their keys; returns the sum of all. */
  RestorePosition awaitFinished(RestorePosition first) throws IOException {
    return sumOf(
        first, awaitAll(first, part -> part.chunk() == RestorePosition.FINISHED, "to finish"));
  }

  private List<RestorePosition> awaitAll(
      RestorePosition first, Predicate<RestorePosition> isReady, String goal) throws IOException {
    while (true) {
      positions.loadOwn();
      List<RestorePosition> ready = new ArrayList<>();
      List<Long> missing = new ArrayList<>();
      for (int number : IntStream.rangeClosed(2, positions.part().count()).toArray()) {
        RestorePosition part = positions.load(number);
        if (part != null && part.run().sharesSessionWith(first.run()) && isReady.test(part)) {
          ready.add(part);
        } else {
          missing.add((long) number);
        }
      }
      if (missing.isEmpty()) {
        return ready;
      }
      String noun = missing.size() == 1 ? "part " : "parts ";
      await("waiting for " + noun + Participants.ranges(missing) + " " + goal);
    }
  }

  /** With all counts, all skipped definitions, and the earliest beginning. */
  private static RestorePosition sumOf(RestorePosition first, List<RestorePosition> others) {
    Run run = first.run();
    Counts counts = first.counts();
    for (RestorePosition part : others) {
      long beganMillis = Math.min(run.beganMillis(), part.run().beganMillis());
      run = run.resumedBy(run.id(), part.run().skipped(), beganMillis);
      counts = counts.plus(part.counts());
    }
    return first.with(run).at(first.chunk(), 0, false, counts);
  }

  /** A further part waits until the first has completed the restore; returns the sum of all. */
  RestorePosition awaitReceipt(RestorePosition own) throws IOException {
    while (true) {
      // In this order, because the first part stores the receipt before it clears its position.
      RestorePosition first = positions.load(1);
      RestorePosition receipt = positions.loadReceipt();
      if (receipt != null && receipt.run().sharesSessionWith(own.run())) {
        return receipt;
      } else if (first == null || !first.run().sharesSessionWith(own.run())) {
        throw new TakenOverException();
      }
      await("waiting for the other parts to finish");
    }
  }

  private void await(String note) throws IOException {
    if (!note.equals(lastNote)) {
      listener.note(note);
      lastNote = note;
    }
    Retries.sleep(POLL_MILLIS);
    flushes.pollIfDue(positions.target());
  }
}
