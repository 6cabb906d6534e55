package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;

/**
 * A writer sets or deletes a new key, alone or at the end of a batch. A second client waits until
 * it sees that, and then writes the key itself. Its write must survive the writer's retries.
 */
final class TakeoverWorkload implements Workload {
  /** The name of a count: batches that were retried after the second client had seen them. */
  static final String RETRIES = "retries after a takeover";

  private static final String DONE = "done";

  private final Simulation simulation;
  private final List<Job> unseen = new ArrayList<>();
  private final List<Takeover> takeovers = new ArrayList<>();
  private int jobs;

  /**
   * @param put the command that stores a value in the key
   * @param get the command that shows its values
   */
  private record Job(String key, String put, String get, Call overwrite) {
    boolean deletes() {
      return overwrite.words.get(0).equals("DEL");
    }

    boolean isShownBy(Call read) {
      return read.isAcknowledged()
          && read.texts().equals(deletes() ? List.of() : List.of("queued"));
    }
  }

  private record Takeover(Job job, Call read, Call write) {}

  TakeoverWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(4, this::overwrite);
    simulation.clients.add(4, this::takeOver);
  }

  private void overwrite(Connection connection, Runnable done) {
    String key = "{takeover:" + jobs++ + "}";
    Job job =
        switch (simulation.random.nextInt(4)) {
          case 0 -> new Job(key, "SET", "GET", new Call("DEL", key));
          case 1 -> new Job(key, "SADD", "SMEMBERS", new Call("DEL", key));
          default -> new Job(key, "SET", "GET", new Call("SET", key, "queued"));
        };
    if (job.deletes()) {
      Call create = new Call(job.put, key, "new");
      connection.send(
          create,
          () -> {
            if (create.isAcknowledged()) {
              send(job, connection, done);
            } else {
              done.run();
            }
          });
    } else {
      send(job, connection, done);
    }
  }

  private void send(Job job, Connection connection, Runnable done) {
    unseen.add(job);
    List<Call> calls =
        simulation.random.nextInt(4) == 0
            ? List.of(job.overwrite)
            : inBatch(job.key, job.overwrite);
    connection.send(
        calls,
        () -> {
          boolean isTakenOver = !unseen.remove(job);
          // Only a retry can answer the overwrite of a batch that has ended in doubt.
          if (isTakenOver && calls.get(0).isUnknown() && job.overwrite.isAcknowledged()) {
            simulation.count(RETRIES);
          }
          done.run();
        });
  }

  /** The calls behind a chain of handovers in the slot of a hash tag, which makes them a batch. */
  static List<Call> inBatch(String tag, Call... last) {
    List<Call> calls = new ArrayList<>();
    calls.add(new Call("RPUSH", tag + "log", 1));
    calls.add(new Call("SADD", tag + "all", 1));
    calls.add(new Call("ZADD", tag + "due", 1, 1));
    calls.add(new Call("RPUSH", tag + "log", 2));
    calls.addAll(List.of(last));
    return calls;
  }

  private void takeOver(Connection connection, Runnable done) {
    if (unseen.isEmpty()) {
      done.run();
      return;
    }
    Job job = simulation.any(unseen);
    Call read = new Call(job.get, job.key);
    connection.send(
        read,
        () -> {
          if (job.isShownBy(read) && unseen.remove(job)) {
            Call write = new Call(job.put, job.key, DONE);
            takeovers.add(new Takeover(job, read, write));
            connection.send(write, done);
          } else {
            done.run();
          }
        });
  }

  @Override
  public void check() {
    for (Takeover takeover : takeovers) {
      Job job = takeover.job;
      if (takeover.write.isAcknowledged()
          && !simulation.query(job.get, job.key).texts().contains(DONE)
          // A read that has missed the key proves no delete.
          && !(job.deletes() && simulation.excuses(takeover.read, Excuse.FALLBACKS))) {
        throw new AssertionError(job.overwrite + " has erased the later " + takeover.write);
      }
    }
  }
}
