package io.cartwheel.server.backup;

import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Takes, lists and drops the recovery points of a cluster, of which it is given one member. */
public final class ClusterPoints {
  private static final long RETRY_MILLIS = 1_000;

  /**
   * @param points how many the member with the most had
   * @param absent the members that could not be asked
   */
  public record Dropped(long points, List<String> absent) {}

  private ClusterPoints() {}

  /**
   * @param patience for how long it tries again while the members skip the point
   */
  public static ClusterPoint take(ServerUrl seed, Duration patience, Listener listener)
      throws IOException {
    long deadlineNanos = System.nanoTime() + patience.toNanos();
    while (true) {
      try (NodeLink member = NodeLink.connect(seed)) {
        return ClusterPoint.parse(member.call("SNAPSHOT", "POINT")).getFirst();
      } catch (RetryException e) {
        if (System.nanoTime() - deadlineNanos >= 0) {
          throw new IOException("no recovery point was taken: " + e.getMessage(), e);
        }
        listener.note("trying again: " + e.getMessage());
        Retries.sleep(RETRY_MILLIS);
      }
    }
  }

  /** The points that can be restored now, the oldest first. */
  public static List<ClusterPoint> list(ServerUrl seed) throws IOException {
    try (Participants nodes = Participants.find(List.of(seed))) {
      return holders(nodes).entrySet().stream()
          .filter(held -> held.getKey().isCoveredBy(held.getValue()))
          .map(Map.Entry::getKey)
          .sorted(Comparator.comparing(ClusterPoint::time))
          .toList();
    }
  }

  /** The members that still keep their part of each point. */
  static Map<ClusterPoint, List<String>> holders(Participants nodes) throws IOException {
    Map<ClusterPoint, List<String>> holders = new HashMap<>();
    Iterator<String> names = nodes.names().iterator();
    for (NodeLink link : nodes.links()) {
      String name = names.next();
      for (ClusterPoint point : ClusterPoint.parse(link.call("SNAPSHOT", "POINTS"))) {
        holders.computeIfAbsent(point, _ -> new ArrayList<>()).add(name);
      }
    }
    return holders;
  }

  public static Dropped drop(ServerUrl seed) throws IOException {
    try (Participants nodes = Participants.find(List.of(seed))) {
      long most = 0;
      for (NodeLink link : nodes.links()) {
        most = Math.max(most, Replies.number(link.call("SNAPSHOT", "DROPPOINTS")));
      }
      return new Dropped(most, nodes.absent());
    }
  }
}
