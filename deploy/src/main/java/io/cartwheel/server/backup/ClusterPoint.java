package io.cartwheel.server.backup;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.Replies;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/**
 * A recovery point of the cluster, as the members list it.
 *
 * @param participants the members that have pinned their rows
 * @param dispensable those of which any one may be missing
 */
public record ClusterPoint(
    long id, Instant time, long pauseMillis, List<String> participants, List<String> dispensable) {
  /** The points in a reply to SNAPSHOT POINT or POINTS. */
  static List<ClusterPoint> parse(Reply reply) throws IOException {
    return Replies.pairs(Replies.text(reply)).stream()
        .filter(line -> line.containsKey("id"))
        .map(line ->
            new ClusterPoint(
                Long.parseLong(line.getOrDefault("id", "")),
                Instant.ofEpochMilli(Long.parseLong(line.getOrDefault("time-ms", ""))),
                Long.parseLong(line.getOrDefault("pause-ms", "")),
                names(line.getOrDefault("participants", "")),
                names(line.getOrDefault("dispensable", ""))))
        .toList();
  }

  private static List<String> names(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
  }

  List<String> missingFrom(Collection<String> holders) {
    return participants.stream().filter(name -> !holders.contains(name)).toList();
  }

  /** Whether these members have every write of the point, by the owners of its own time. */
  boolean isCoveredBy(Collection<String> holders) {
    List<String> missing = missingFrom(holders);
    return missing.size() <= 1 && dispensable.containsAll(missing);
  }
}
