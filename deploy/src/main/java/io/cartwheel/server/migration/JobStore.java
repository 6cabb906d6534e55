package io.cartwheel.server.migration;

import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * A runner's writes to the record of its job. They block, and throw once it is the runner no more.
 *
 * @param runner the value of {@link JobRecord.Fact#RUNNER} that names this process
 */
record JobStore(SystemDatabase system, String jobId, String runner) {
  /** Returns once a majority has stored the changes. */
  void write(Function<JobRecord, List<Change>> edit) throws IOException {
    Retries retries = new Retries();
    while (!tryWrite(edit)) {
      retries.pause();
    }
  }

  /** Returns whether a majority has stored the changes. */
  boolean tryWrite(Function<JobRecord, List<Change>> edit) throws IOException {
    AtomicBoolean isReplaced = new AtomicBoolean();
    BlockingQueue<Boolean> isStored = new ArrayBlockingQueue<>(1);
    system.write(
        contents -> {
          JobRecord job = JobRecord.latest(contents);
          if (job != null
              && job.id().equals(jobId)
              && job.text(JobRecord.Fact.RUNNER).equals(runner)) {
            return edit.apply(job);
          }
          isReplaced.set(true);
          return List.of();
        },
        result -> isStored.add(result.failure() == null));
    try {
      boolean succeeded = isStored.take();
      if (isReplaced.get()) {
        throw new InterruptedIOException("another node has taken over");
      }
      return succeeded;
    } catch (InterruptedException e) {
      throw new InterruptedIOException("cancelled");
    }
  }
}
