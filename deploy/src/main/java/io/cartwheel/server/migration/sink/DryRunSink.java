package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.SkippedKeyException;
import java.io.IOException;

/** Reads each key to its end, and stores nothing. */
public final class DryRunSink implements KeySink {
  private final int databases;
  private final Report report;

  /**
   * @param databases how many the target has
   */
  public DryRunSink(int databases, Report report) {
    this.databases = databases;
    this.report = report;
  }

  @Override
  public void write(RdbRecord.Key key, OnConflict onConflict) throws IOException {
    if (key.database() >= databases) {
      throw new SkippedKeyException(Problem.Reason.REFUSED, "the target has no such database");
    }
    boolean exists = false;
    for (Parts value = new CountedParts(key.value(), report); value.next() != null; ) {
      exists = true;
    }
    if (exists) {
      report.add(Report.Outcome.WRITTEN);
    }
  }

  @Override
  public void write(RdbRecord.Library library, OnConflict onConflict) {
    report.warn("the source has libraries of functions; a dry run does not try to load them");
  }
}
