package io.cartwheel.server.migration.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.SkippedKeyException;
import io.cartwheel.server.migration.report.TornCopyException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes keys from a source to a sink, and accounts for each: its size, or the problem that kept it
 * from arriving. A failure that concerns one key does not end the migration.
 */
public final class Transfer {
  private final KeySink sink;
  private final Report report;

  public Transfer(KeySink sink, Report report) {
    this.sink = sink;
    this.report = report;
  }

  /**
   * @throws TornCopyException for the reader of a running server, which then reads the key again
   */
  public void copy(RdbRecord.Key key, OnConflict onConflict) throws IOException {
    MeasuredValue value = new MeasuredValue(key);
    try {
      sink.write(key.withValue(value), onConflict);
      if (value.exists) {
        report.onRead(key.kind(), key.name().length + value.bytes);
      }
    } catch (TornCopyException e) {
      throw e;
    } catch (IOException e) {
      report.add(problemOf(key, e));
    }
  }

  /**
   * As {@link #copy}, for a file, which can hold keys that have expired since it was written.
   *
   * @return false if the key has expired
   */
  public boolean copyUnlessExpired(RdbRecord.Key key, OnConflict onConflict) throws IOException {
    if (key.expiryMillis() != Part.NO_EXPIRY && key.expiryMillis() <= sink.nowMillis()) {
      report.add(Report.Outcome.EXPIRED);
      return false;
    }
    copy(key, onConflict);
    return true;
  }

  /** Deletes a key at the target, whoever wrote it. */
  public void delete(int database, byte[] name) throws IOException {
    copy(
        new RdbRecord.Key(database, name, Part.NO_EXPIRY, ValueKind.STRING, Parts.of(List.of())),
        OnConflict.MIRROR);
  }

  public void copy(RdbRecord.Library library, OnConflict onConflict) throws IOException {
    sink.write(library, onConflict);
  }

  /** As {@link KeySink#expectOverwrites}. */
  public void expectOverwrites(int database, List<byte[]> names) throws IOException {
    sink.expectOverwrites(database, names);
  }

  /** As {@link KeySink#lacks}. */
  public boolean targetLacks(RdbRecord.Key key) throws IOException {
    return sink.lacks(key);
  }

  public void flush() throws IOException {
    sink.flush();
  }

  /**
   * The problem that a failure means for a key.
   *
   * @throws IOException the failure itself, if it concerns more than that key
   */
  public static Problem problemOf(RdbRecord.Key key, IOException failure) throws IOException {
    Problem.Reason reason;
    String detail = String.valueOf(failure.getMessage());
    switch (failure) {
      case TooLargeException _ -> reason = Problem.Reason.TOO_LARGE;
      case SkippedKeyException skipped -> reason = skipped.reason();
      case ErrorReplyException error when error.concernsOneKey() -> {
        reason = Problem.Reason.REFUSED;
        detail = error.withoutArguments();
      }
      default -> throw failure;
    }
    return new Problem(reason, key.database(), key.name(), detail);
  }

  /** The problem of a library that a server has refused to load. */
  static Problem problemOf(RdbRecord.Library library, String error) {

    String why = new ErrorReplyException(error).withoutArguments();
    return Problem.general(Problem.Reason.REFUSED, nameOf(library) + ": " + why);
  }

  /** Names a library for users, by its first line. */
  public static String nameOf(RdbRecord.Library library) {
    return "the library " + new String(library.code(), UTF_8).lines().findFirst().orElse("");
  }

  /** Adds up the sizes of a value's parts, and reports those that no sink can store. */
  private final class MeasuredValue implements Parts {
    private final RdbRecord.Key key;
    private long bytes;
    private boolean exists;

    MeasuredValue(RdbRecord.Key key) {
      this.key = key;
    }

    @Override
    public @Nullable Part next() throws IOException {
      Retries.checkCancelled();
      Part part = key.value().next();
      for (; part instanceof Part.Unsupported lost; part = key.value().next()) {
        if (key.kind() == ValueKind.OTHER || lost.isWholeValue()) {
          throw new SkippedKeyException(Problem.Reason.UNSUPPORTED_TYPE, lost.what());
        }
        report.add(
            new Problem(
                Problem.Reason.INCOMPLETE, key.database(), key.name(), "without " + lost.what()));
      }
      if (part != null) {
        exists = true;
        bytes += part.sizeBytes();
      }
      return part;
    }
  }
}
