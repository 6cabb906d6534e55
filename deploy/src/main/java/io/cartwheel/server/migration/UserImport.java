package io.cartwheel.server.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.OnConflict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Copies the users of a running Redis, with their password hashes. It runs in the command line and
 * not in a node, so that the right to start an import gives no right to create users.
 */
public final class UserImport {
  private final ServerUrl cluster;
  private final OnConflict onConflict;
  private final Report report;

  public UserImport(ServerUrl cluster, OnConflict onConflict, Report report) {
    this.cluster = cluster;
    this.onConflict = onConflict;
    this.report = report;
  }

  /** Returns how many users were written. One whose rules the cluster refuses is a problem. */
  public int copyFrom(ServerUrl source) throws IOException {
    List<byte[]> lines = usersOf(source);
    int written = 0;
    try (RedisConnection node = RedisConnection.open(cluster)) {
      Set<byte[]> existing = new TreeSet<>(Arrays::compare);
      existing.addAll(Replies.strings(node.call("ACL", "USERS")));
      for (byte[] line : lines) {
        List<byte[]> words =
            Stream.of(new String(line, ISO_8859_1).split(" "))
                .map(word -> word.getBytes(ISO_8859_1))
                .toList();
        if (words.size() < 2) {
          throw Replies.unexpected("a line of ACL LIST");
        }
        byte[] name = words.get(1);
        if (mayWrite(name, existing.contains(name))
            && write(node, name, words.subList(2, words.size()))) {
          written++;
        }
      }
    }
    return written;
  }

  private static List<byte[]> usersOf(ServerUrl source) throws IOException {
    try (RedisConnection connection = RedisConnection.open(source)) {
      return Replies.strings(connection.call("ACL", "LIST"));
    } catch (ErrorReplyException e) {
      throw new IOException(source + " does not list its users: " + e.withoutArguments(), e);
    }
  }

  private boolean mayWrite(byte[] name, boolean exists) {
    String text = new String(name, UTF_8);
    if (text.equals("default") || text.equals(cluster.user())) {
      report.warn(
          describe(name)
              + " is left as it is, because a change could lock you out or open the cluster");
      return false;
    } else if (exists && onConflict == OnConflict.KEEP) {
      report.warn(describe(name) + " exists, and is left as it is; see --on-conflict");
      return false;
    }
    return true;
  }

  private boolean write(RedisConnection node, byte[] name, List<byte[]> rules) throws IOException {
    // After "reset" alone, the channels would depend on the cluster's acl-pubsub-default.
    List<Object> words = new ArrayList<>(List.of("ACL", "SETUSER", name, "reset", "resetchannels"));
    words.addAll(rules);
    try {
      Retries.call(node, words.toArray());
      return true;
    } catch (ErrorReplyException e) {
      if (!e.code().equals("ERR")) {
        throw e;
      }
      report.add(Problem.general(Problem.Reason.REFUSED, describe(name) + ": " + e.text()));
      return false;
    }
  }

  private static String describe(byte[] name) {
    return "the user '" + new String(name, UTF_8).replaceAll("\\p{Cntrl}", "?") + "'";
  }
}
