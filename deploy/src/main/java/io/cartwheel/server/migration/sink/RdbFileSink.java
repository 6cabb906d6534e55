package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.RdbVersion;
import io.cartwheel.resp.rdb.RdbWriter;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;

/** Writes an RDB file under a temporary name, so that a failed export leaves no partial file. */
public final class RdbFileSink implements KeySink {
  private final Path path;
  private final Path partial;
  private final RdbWriter writer;
  private final Report report;

  public RdbFileSink(Path path, Report report) throws IOException {
    this.path = path;
    this.partial = path.resolveSibling(path.getFileName() + "." + UUID.randomUUID() + ".partial");
    this.writer = new RdbWriter(partial);
    this.report = report;
  }

  @Override
  public void write(RdbRecord.Key key, OnConflict onConflict) throws IOException {
    if (writer.write(key.withValue(new CountedParts(key.value(), report)))) {
      report.add(Report.Outcome.WRITTEN);
    }
  }

  @Override
  public void write(RdbRecord.Library library, OnConflict onConflict) throws IOException {
    writer.write(library);
  }

  /** Completes the file and gives it its name. */
  @Override
  public void finish() throws IOException {
    writer.finish();
    Files.move(partial, path, StandardCopyOption.ATOMIC_MOVE);
    if (writer.version() >= RdbVersion.REDIS_7_4) {
      report.warn("some hash fields expire, so the file needs Redis 7.4 or later");
    }
  }

  @Override
  public void close() throws IOException {
    writer.close();
    Files.deleteIfExists(partial);
  }
}
