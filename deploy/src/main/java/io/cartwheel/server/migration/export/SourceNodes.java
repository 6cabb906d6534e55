package io.cartwheel.server.migration.export;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.live.ChangesLostException;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.support.Address;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The nodes from which an export can read: the one that the user named, and the other members. */
final class SourceNodes {
  private static final int REPLY_MILLIS = 10_000;

  private final ServerUrl named;
  private final Report report;

  /** In the order in which they are tried; the current node is the first. */
  private final List<ServerUrl> known = new ArrayList<>();

  private @Nullable String clusterId;

  /** The node that last listed itself among the members. */
  private @Nullable ServerUrl member;

  SourceNodes(ServerUrl named, Report report) {
    this.named = named;
    this.report = report;
    known.add(named);
  }

  ServerUrl current() {
    return known.get(0);
  }

  /** Tries the current node last. A node that is cut off from the others still answers a probe. */
  void preferAnother() {
    Collections.rotate(known, -1);
  }

  /** Makes a node of the same cluster the current one, or throws the first node's failure. */
  void locate() throws IOException {
    IOException failure = null;
    for (int tried = 0; tried < known.size(); tried++) {
      Retries.checkCancelled();
      try {
        probe(current());
        return;
      } catch (IOException e) {
        failure = failure == null ? e : failure;
        preferAnother();
      }
    }
    throw Objects.requireNonNull(failure);
  }

  private void probe(ServerUrl url) throws IOException {
    try (RedisConnection node = RedisConnection.open(url, REPLY_MILLIS)) {
      ServerInfo info = new ServerInfo(node);
      String id = info.field("cluster_id");
      if (id.matches("0+")) {
        throw new ErrorReplyException("LOADING " + url + " belongs to no cluster yet");
      } else if (clusterId != null && !clusterId.equals(id)) {
        String refusal = url + " belongs to another cluster";
        report.warn(
            refusal
                + ", and is not copied; that takes a new export, with --force if the cluster is empty");
        throw new IOException(refusal);
      }
      info.requireCompleteData();
      clusterId = id;
    }
  }

  /** Asks the current node for the addresses of the others. */
  void learnMembers() throws IOException {
    Set<ServerUrl> members = new LinkedHashSet<>(List.of(current(), named));
    try (RedisConnection node = RedisConnection.open(current())) {
      List<Map<String, String>> lines = membersAt(node);
      member = listsItself(lines) ? current() : member;
      for (Map<String, String> line : lines) {
        Address address = Address.parse(line.getOrDefault("resp", ""));
        if (address != null) {
          members.add(named.at(address.host(), address.port()));
        }
      }
    } catch (ErrorReplyException e) {
      if (!e.concernsOneKey()) {
        throw e;
      }
      report.warn(
          "if "
              + named
              + " fails, the export waits for it; finding the other nodes needs +ring|nodes");
      return;
    }
    known.clear();
    known.addAll(members);
  }

  /** Fails once if the current node has left the ring, since it may no longer hear of changes. */
  void requireStillMember(RedisConnection node) throws IOException {
    if (current().equals(member) && !listsItself(membersAt(node))) {
      member = null;
      preferAnother();
      throw new ChangesLostException(node.url() + " has left the ring");
    }
  }

  private static List<Map<String, String>> membersAt(RedisConnection node) throws IOException {
    return Replies.pairs(Replies.text(node.call("RING", "NODES")));
  }

  private static boolean listsItself(List<Map<String, String>> members) {
    return members.stream().anyMatch(line -> "yes".equals(line.get("self")));
  }
}
