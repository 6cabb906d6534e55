package io.cartwheel.conformance.carry;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.kit.Carrier;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.TargetLimits;
import io.cartwheel.server.migration.file.FileImport;
import io.cartwheel.server.migration.live.LiveCopy;
import io.cartwheel.server.migration.live.Shard;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.RdbFileSink;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.migration.sink.ServerSink;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * An export to a file, and its import.
 *
 * @param treatsKeysAsLarge whether the tools' user may neither DUMP nor RESTORE. They then read
 *     every collection in pages, and write it by commands, as they do a large one.
 */
@NullMarked
record ExportCarrier(boolean treatsKeysAsLarge) implements Carrier {
  private static final String HOST = "127.0.0.1";
  private static final String USER = "carrier";

  @Override
  public String name() {
    return treatsKeysAsLarge ? "export and import in pages" : "export and import";
  }

  @Override
  public boolean usesRedisFormats() {
    return true;
  }

  @Override
  public List<Problem> carry(int sourcePort, int targetPort, Path directory) throws IOException {
    List<Problem> problems = new ArrayList<>();
    Report report = new Report(problem -> problems.add(ofKey(problem)), warning -> {});
    Path file = directory.resolve("dump.rdb");
    Shard.Options reading =
        new Shard.Options(Selection.ALL, RedisConnection.MAX_STRING_BYTES, false, 0);
    new LiveCopy(
            new LiveCopy.Options(urlOf(sourcePort), reading, OnConflict.KEEP, false, false),
            report,
            () -> true)
        .run(() -> new RdbFileSink(file, report));

    importFile(file, urlOf(targetPort), report);
    // Only RESTORE writes a JSON document, whatever its size. The other keys are kept.
    if (problems.removeIf(problem -> problem.detail().matches("NOPERM .*'restore'.*"))) {
      importFile(file, new ServerUrl(HOST, targetPort, null), report);
    }
    return problems;
  }

  private static void importFile(Path file, ServerUrl target, Report report) throws IOException {
    FileImport.Options options =
        new FileImport.Options(
            file, Selection.ALL, OnConflict.KEEP, TargetLimits.of(target), file.getParent());
    new FileImport(
            options,
            settings -> {
              throw new AssertionError("a snapshot needs no scratch node");
            },
            report)
        .run(() -> ServerSink.open(target, options.sortSpace(), report));
  }

  private ServerUrl urlOf(int port) throws IOException {
    ServerUrl url = new ServerUrl(HOST, port, null);
    if (!treatsKeysAsLarge) {
      return url;
    }
    try (RedisConnection admin = RedisConnection.open(url)) {
      admin.call("ACL", "SETUSER", USER, "on", ">" + USER, "~*", "+@all", "-dump", "-restore");
    }
    return url.withUser(USER).withPassword(USER);
  }

  private static Problem ofKey(io.cartwheel.server.migration.report.Problem problem) {
    byte[] key = problem.key();
    if (key == null) {
      throw new AssertionError(problem.detail());
    }
    return new Problem(
        problem.database(), new String(key, ISO_8859_1), problem.reason().text(), problem.detail());
  }
}
