package io.cartwheel.server.cli;

import io.cartwheel.server.backup.ClusterPoint;
import io.cartwheel.server.backup.ClusterPoints;
import io.cartwheel.server.client.ServerUrl;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The actions of {@code cartwheel backup} on recovery points. Each returns the exit code. */
record PointActions(ServerUrl member, BackupOutput output) {
  int take(Duration patience) throws IOException {
    ClusterPoint point = ClusterPoints.take(member, patience, output);
    output.result(
        objectOf(point),
        List.of(
            "recovery point: " + BackupChoice.nameOf(point),
            "pause of transactions and collection writes: " + point.pauseMillis() + " ms"));
    return 0;
  }

  int list() throws IOException {
    List<ClusterPoint> points = ClusterPoints.list(member);
    List<List<String>> rows =
        points.stream()
            .map(point -> List.of(BackupChoice.nameOf(point), point.pauseMillis() + " ms"))
            .toList();
    output.result(
        points.stream().map(PointActions::objectOf).toList(),
        List.of(
            rows.isEmpty() ? "no recovery points" : TextTable.of(List.of("time", "pause"), rows)));
    return 0;
  }

  int drop() throws IOException {
    ClusterPoints.Dropped dropped = ClusterPoints.drop(member);
    output.result(
        Map.of("dropped", dropped.points(), "absent-nodes", dropped.absent()),
        List.of("recovery points dropped: " + dropped.points()));
    if (!dropped.absent().isEmpty()) {
      throw new IOException(
          "these members are out of reach, and keep their parts if they still run: "
              + String.join(", ", dropped.absent()));
    }
    return 0;
  }

  private static Map<String, Object> objectOf(ClusterPoint point) {
    return Map.of("time", BackupChoice.nameOf(point), "pause-ms", point.pauseMillis());
  }
}
