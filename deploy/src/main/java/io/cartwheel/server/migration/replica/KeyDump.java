package io.cartwheel.server.migration.replica;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbException;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.resp.rdb.ValueReader;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.migration.live.KeyName;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.SkippedKeyException;
import io.cartwheel.server.migration.sink.BatchSink;
import io.cartwheel.server.migration.sink.BatchWriter;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A key of the source as it was at one offset of the replication stream.
 *
 * @param payload from DUMP; empty if the key did not exist
 */
record KeyDump(KeyName key, byte[] payload, long expiryMillis, StreamOffset at) {
  /** DUMP blocks the source while it runs, and its result waits in this node's heap. */
  static final int MAX_BYTES = 16 << 20;

  private static final Pattern ID = Pattern.compile("(?m)^master_replid:(\\w+)");
  private static final Pattern OFFSET = Pattern.compile("(?m)^master_repl_offset:(\\d{1,18})");

  /**
   * Reads the key and the offset in one transaction. A string needs no DUMP, if the source refuses
   * that.
   *
   * @throws SkippedKeyException if no exact copy can be had
   */
  static KeyDump read(RedisConnection source, KeyName key) throws IOException {
    byte[] name = key.bytes();
    source.select(key.database());
    if (source.call("MEMORY", "USAGE", name) instanceof Reply.Int size
        && size.value() > MAX_BYTES) {
      throw new SkippedKeyException(
          Problem.Reason.TOO_LARGE, "it is larger than " + (MAX_BYTES >> 20) + " MB");
    }
    try {
      return readWith("DUMP", source, key, payload -> payload);
    } catch (ErrorReplyException refusal) {
      if (!refusal.concernsOneKey()) {
        throw refusal;
      }
      try {
        return readWith(
            "GET",
            source,
            key,
            value -> DumpPayload.encode(ValueKind.STRING, List.of(new Part.Text(value))));
      } catch (ErrorReplyException e) {
        throw e.concernsOneKey() ? refusal : e;
      }
    }
  }

  private static KeyDump readWith(
      String command, RedisConnection source, KeyName key, UnaryOperator<byte[]> toPayload)
      throws IOException {
    byte[] name = key.bytes();
    boolean hasExpiryTime = source.ask("PEXPIRETIME", name) instanceof Reply.Int;
    List<Reply> replies =
        transaction(
            source,
            List.of(
                List.of(command, name),
                List.of(hasExpiryTime ? "PEXPIRETIME" : "PTTL", name),
                List.of("TIME"),
                List.of("INFO", "replication")));
    String info = Replies.text(replies.get(3));
    Matcher id = ID.matcher(info);
    Matcher offset = OFFSET.matcher(info);
    if (!id.find() || !offset.find()) {
      throw Replies.unexpected("a replication offset in INFO");
    }
    StreamOffset at = new StreamOffset(id.group(1), Long.parseLong(offset.group(1)));
    if (!Replies.isNull(replies.get(0))) {
      long millis = Replies.number(replies.get(1));
      long origin = hasExpiryTime ? 0 : Replies.timeMillis(replies.get(2));
      return new KeyDump(
          key,
          toPayload.apply(Replies.bytes(replies.get(0))),
          millis < 0 ? Part.NO_EXPIRY : origin + millis,
          at);
    } else if (info.contains("master_host:")) {
      // A replica hides an expired key, though its master may have renewed it.
      throw new SkippedKeyException(
          Problem.Reason.REFUSED, "the source is a replica, and does not show it");
    }
    return new KeyDump(key, new byte[0], Part.NO_EXPIRY, at);
  }

  private static List<Reply> transaction(RedisConnection source, List<List<?>> commands)
      throws IOException {
    source.call("MULTI");
    for (List<?> command : commands) {
      source.send(command);
    }
    source.send("EXEC");
    List<Reply> queued = new ArrayList<>();
    while (queued.size() < commands.size()) {
      queued.add(source.receive());
    }
    Reply results = source.receive(MAX_BYTES);
    for (Reply reply : queued) {
      Replies.checked(reply);
    }
    return Replies.items(results, commands.size());
  }

  /**
   * Makes the cluster's key equal to this dump, unless a client has written it.
   *
   * @param writer has no batch under way, and is left at a position without an offset
   * @return why the key still differs; null if it does not
   */
  @Nullable String restore(BatchWriter writer, ReplicaOptions options) throws IOException {
    List<Problem> problems = new ArrayList<>();
    Report outcome = new Report(problems::add, warning -> {});
    BatchSink sink = new BatchSink(writer, options.limits(), options.sortSpace(), outcome);
    try {
      if (payload.length == 0) {
        sink.deleteImported(key.database(), key.bytes());
      } else if (DumpPayload.isSealed(payload)) {
        ValueReader value =
            DumpPayload.value(payload, DumpPayload.body(payload, options.limits().maxValueBytes()));
        new Transfer(sink, outcome)
            .copy(
                new RdbRecord.Key(key.database(), key.bytes(), expiryMillis, value.kind(), value),
                OnConflict.KEEP);
      } else {
        return "its dump has an unknown version";
      }
    } catch (RdbException e) {
      return FailureText.of(e);
    }
    sink.flush();
    if (outcome.count(Report.Outcome.KEPT) > 0) {
      return "a client has written it";
    }
    return problems.isEmpty() ? null : problems.get(0).detail();
  }
}
