package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Removals that are too large for one transaction. Each client fills a {@link Backlog} and removes
 * most of it. Once a second client sees that the removal has begun, it writes to the backlog too.
 *
 * <p>No element may vanish that the command should keep, whatever its outcome. A reply means that
 * all is removed, and its count is exact. An error means that nothing is removed, unless it says
 * otherwise. The death of a member causes no error at a gateway. No {@link Excuse} applies.
 */
final class RemovalWorkload implements Workload {
  static final String BESIDE_WRITES = "removals that others wrote beside";
  static final String THROUGH_KILLS = "removals through the death of a member";

  private static final String PARTLY = "earlier steps of the command have taken effect";
  private static final int MAX_RIVAL_WRITES = 12;

  private final Simulation simulation;
  private final List<Job> jobs = new ArrayList<>();
  private int backlogs;

  RemovalWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(3, (connection, done) -> new Job(connection, done).start());
  }

  private final class Job {
    private final Connection remover;
    private final Runnable done;
    private final Backlog backlog = Backlog.next(backlogs++, simulation.random);
    private final Call removal = backlog.removal().orError("ERR ");
    private int rivalWrites;
    private int running = 2;

    Job(Connection remover, Runnable done) {
      this.remover = remover;
      this.done = done;
    }

    void start() {
      fill(backlog.filling().iterator());
    }

    private void fill(Iterator<Call> calls) {
      if (calls.hasNext()) {
        Call next = calls.next();
        remover.send(
            next,
            () -> {
              if (next.isAcknowledged()) {
                fill(calls);
              } else {
                done.run();
              }
            });
        return;
      }
      Connection rival = simulation.connect(remover.database);
      if (rival == null) {
        done.run();
        return;
      }
      jobs.add(this);
      remover.send(removal, this::onEnded);
      awaitBeginning(rival);
    }

    /** A write before the first transaction would shift what the indexes of an LTRIM mean. */
    private void awaitBeginning(Connection rival) {
      Call size = backlog.size();
      rival.send(
          size,
          () -> {
            if (!size.isAcknowledged() || removal.outcome != Call.Outcome.PENDING) {
              leave(rival);
            } else if (backlog.hasShrunk(size)) {
              write(rival);
            } else {
              awaitBeginning(rival);
            }
          });
    }

    private void write(Connection rival) {
      Call write = backlog.rivalWrite();
      rival.send(
          write,
          () -> {
            backlog.onRivalWrite(write);
            boolean isBeside = write.isAcknowledged() && removal.outcome == Call.Outcome.PENDING;
            if (isBeside && ++rivalWrites < MAX_RIVAL_WRITES) {
              write(rival);
            } else {
              leave(rival);
            }
          });
    }

    private void leave(Connection rival) {
      rival.reset();
      onEnded();
    }

    private void onEnded() {
      if (--running == 0) {
        done.run();
      }
    }

    void check() {
      String error = removal.isAcknowledged() ? "" : String.join("", removal.texts());
      List<FaultTimeline.Window> faults =
          simulation.timeline.between(removal.beganNanos, removal.endedNanos);
      boolean isAtSoundGateway =
          simulation.gateways.all.contains(removal.node)
              && faults.stream().noneMatch(fault -> fault.nodes.contains(removal.node));
      if (!error.isEmpty()) {
        boolean isOfFault =
            Simulation.FAULT_ERRORS.stream().anyMatch(error.replace("-ERR ", "-")::startsWith);
        if (!isOfFault
            || faults.isEmpty()
            || (isAtSoundGateway && simulation.setup.hasAny(Fault.KILL))) {
          throw new AssertionError("unexpected error: " + backlog + " " + error);
        }
      }
      boolean isUntouched = removal.isRefused() && !error.contains(PARTLY);
      backlog.check(
          removal, isUntouched, backlog.leftIn(simulation.query(List.of(backlog.read()))));

      simulation.count("removals " + (error.contains(PARTLY) ? "in part" : removal.outcome));
      if (removal.isAcknowledged() && rivalWrites > 0) {
        simulation.count(BESIDE_WRITES);
      }
      if (removal.isAcknowledged() && faults.stream().anyMatch(this::isDeathOfMemberMeanwhile)) {
        simulation.count(THROUGH_KILLS);
      }
    }

    private boolean isDeathOfMemberMeanwhile(FaultTimeline.Window fault) {
      return fault.fault == Fault.KILL
          && !fault.overlaps(removal.beganNanos, removal.beganNanos)
          && fault.nodes.stream().anyMatch(simulation.nodes::contains);
    }
  }

  @Override
  public void check() {
    jobs.forEach(Job::check);
  }
}
