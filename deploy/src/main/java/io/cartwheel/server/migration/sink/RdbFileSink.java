package io.cartwheel.server.migration.sink;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.RdbVersion;
import io.cartwheel.resp.rdb.RdbWriter;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.EnumMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Writes an RDB file under a temporary name, so that a failed export leaves no partial file. */
public final class RdbFileSink implements KeySink {
  private final Path path;
  private final Path partial;

  /** Where the file is made if its own directory cannot seek, as on a mount of object storage. */
  private final @Nullable Path staged;

  private final RdbWriter writer;
  private final Report report;
  private final Map<ValueKind, Long> keysByKind = new EnumMap<>(ValueKind.class);

  public RdbFileSink(Path path, Report report) throws IOException {
    this.path = path;
    this.partial = path.resolveSibling(path.getFileName() + "." + UUID.randomUUID() + ".partial");
    this.staged =
        allowsRandomAccess(partial) ? null : Files.createTempFile("cartwheel-export", ".rdb");
    this.writer = new RdbWriter(staged == null ? partial : staged);
    this.report = report;
    if (staged != null) {
      report.warn(
          "the target takes only sequential writes, so the file is made in "
              + staged.getParent()
              + " first");
    }
  }

  /** The writer goes back to the header, and reads what it has written. */
  private static boolean allowsRandomAccess(Path probe) throws IOException {
    try (FileChannel file = FileChannel.open(probe, CREATE_NEW, READ, WRITE)) {
      file.write(ByteBuffer.allocate(1));
      try {
        return file.read(ByteBuffer.allocate(1), 0) == 1
            && file.write(ByteBuffer.allocate(1), 0) == 1;
      } catch (ClosedByInterruptException cancelled) {
        throw cancelled;
      } catch (IOException refused) {
        return false;
      }
    } finally {
      Files.deleteIfExists(probe);
    }
  }

  @Override
  public void write(RdbRecord.Key key, OnConflict onConflict) throws IOException {
    if (writer.write(key.withValue(new CountedParts(key.value(), report)))) {
      report.add(Report.Outcome.WRITTEN);
      keysByKind.merge(key.kind(), 1L, Long::sum);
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
    // A mount may report a failed upload only when the file is closed.
    writer.close();
    if (staged != null) {
      try (FileChannel out = FileChannel.open(partial, CREATE_NEW, WRITE)) {
        Files.copy(staged, Channels.newOutputStream(out));
        out.force(true);
      }
    }
    Files.move(partial, path, StandardCopyOption.ATOMIC_MOVE);
    if (writer.version() >= RdbVersion.REDIS_7_4) {
      report.warn("some hash fields expire, so the file needs Redis 7.4 or later");
    }
    keysByKind.forEach(this::warnOfModule);
  }

  private void warnOfModule(ValueKind kind, long keys) {
    DataType type = DataTypes.of(kind);
    DataType.RedisModule module = type == null ? null : type.module();
    if (module != null) {
      report.warn(
          ("the file needs Redis's module %s for %d of its keys (type %s), and a server without it"
                  + " refuses the whole file; an export to a URL leaves out only those keys")
              .formatted(module.name(), keys, kind.text()));
    }
  }

  @Override
  public void close() throws IOException {
    writer.close();
    if (staged != null) {
      Files.deleteIfExists(staged);
    }
    Files.deleteIfExists(partial);
  }
}
