package io.cartwheel.server.doctor;

import static io.cartwheel.server.doctor.Finding.failure;
import static io.cartwheel.server.doctor.Finding.warning;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The checks of one node's resources. The thresholds follow docs/reference/nodes.md. */
final class NodeChecks {
  private static final long MIB = 1 << 20;
  private static final long MIN_DESCRIPTORS = 16_384;
  private static final long MIN_FREE_DISK_BYTES = 1024 * MIB;

  /** What the JVM reports for -Xmx512m, which is less a survivor space. */
  private static final long MIN_HEAP_BYTES = 448 * MIB;

  /**
   * Compiled code, the JVM's metadata, and 192 MiB of RocksDB's memtables: one for each of the
   * seven tables, and five that wait for a flush. The block cache comes on top.
   */
  private static final long OFF_HEAP_BYTES = 384 * MIB;

  /** Hints for a node that is up are delivered within seconds. */
  private static final long STUCK_HINT_MILLIS = 60_000;

  /** Less than the 30 days before the end at which most automatic renewals take place. */
  private static final Duration EXPIRY_WARNING = Duration.ofDays(21);

  private NodeChecks() {}

  static List<Finding> descriptors(NodeReport node) {
    long limit = node.info().number("max_file_descriptors");
    long clients = node.info().number("connected_clients");
    long maxClients = node.info().number("maxclients");
    List<Finding> findings = new ArrayList<>();
    if (limit > 0 && limit < MIN_DESCRIPTORS) {
      findings.add(
          warning(
              "%s may open only %d files, and accepts %d clients"
                  .formatted(node.name(), limit, maxClients),
              "Raise the hard limit to %d or more (LimitNOFILE, ulimit -n), and restart the node."
                  .formatted(MIN_DESCRIPTORS)));
    }
    if (clients * 10 > maxClients * 9) {
      findings.add(
          warning(
              "%s has %d of at most %d clients".formatted(node.name(), clients, maxClients),
              "Look for leaked connections with CLIENT LIST, or raise maxclients."));
    }
    return findings;
  }

  static List<Finding> disk(NodeReport node, Survey survey) {
    Fields info = node.info();
    long free = info.number("storage_disk_free");
    long stored =
        survey.members().stream()
            .filter(member -> member.text("name").equals(node.name()))
            .mapToLong(member -> member.number("bytes"))
            .sum();
    if (free < 0 || free >= Math.max(MIN_FREE_DISK_BYTES, stored)) {
      return List.of();
    }
    return List.of(
        warning(
            "%s has only %s of disk free, beside %s of data"
                .formatted(node.name(), size(free), size(stored)),
            "Enlarge the disk or add a node: checkpoints and compactions need room."));
  }

  static List<Finding> heap(NodeReport node) {
    long heap = node.info().number("heap_max");
    long live = node.info().number("heap_after_gc");
    long memory = node.info().number("memory_limit");
    List<Finding> findings = new ArrayList<>();
    if (memory > 0 && memory - heap < OFF_HEAP_BYTES + heap / 8) {
      findings.add(
          failure(
              "%s has a heap of %s in %s of memory, and may be killed for lack of the rest"
                  .formatted(node.name(), size(heap), size(memory)),
              "Give the node at least 1 GiB of memory, and the heap half of it (-Xmx)."));
    } else if (memory > 0 && heap * 10 > memory * 6) {
      findings.add(
          warning(
              "%s has a heap of %s in %s of memory, which leaves little for the page cache"
                  .formatted(node.name(), size(heap), size(memory)),
              "Give the heap at most half of the memory (-Xmx in CARTWHEEL_JAVA_OPTS)."));
    }
    if (heap < MIN_HEAP_BYTES) {
      findings.add(
          warning(
              "%s has a heap of only %s".formatted(node.name(), size(heap)),
              "Give it 512 MB for development, or 2 GB for production: CARTWHEEL_JAVA_OPTS=-Xmx2g."));
    } else if (live * 4 > heap * 3) {
      findings.add(
          warning(
              "%s still uses %s of its heap of %s after garbage collection"
                  .formatted(node.name(), size(live), size(heap)),
              "Raise -Xmx, or lower row-cache-size and version-cache-size."));
    }
    return findings;
  }

  static List<Finding> hints(NodeReport node, Survey survey) {
    List<Finding> findings = new ArrayList<>();
    for (Fields held : node.hints()) {
      String target = held.text("target");
      String problem =
          "%s holds %d hints for %s".formatted(node.name(), held.number("count"), target);
      if (!held.text("oldest-ms").isEmpty()) {
        problem += ", the oldest for " + held.number("oldest-ms") / 1000 + " s";
      }
      boolean isDown =
          survey.members().stream()
              .anyMatch(m -> m.text("name").equals(target) && m.text("reachable").equals("no"));
      if (held.text("paused").equals("yes")) {
        findings.add(
            warning(problem + ", and delivery is paused", "Send RING HINTS RESUME to that node."));
      } else if (isDown) {
        findings.add(
            warning(
                problem,
                "Bring " + target + " back before hints.max-age; later it needs a slower repair."));
      } else if (held.number("oldest-ms") > STUCK_HINT_MILLIS) {
        findings.add(
            warning(
                problem + ", although that node is up",
                "If the count does not fall, check the disk and the log of " + target + "."));
      }
    }
    // The counter never falls, so it matters only until anti-entropy has caught up.
    long dropped = node.info().number("hints_dropped");
    if (dropped > 0
        && (!survey.silent().isEmpty()
            || survey.nodes().stream()
                .anyMatch(other -> other.info().number("ring_partitions_not_current") > 0))) {
      findings.add(
          warning(
              "%s has dropped %d hints, and repair has not finished"
                  .formatted(node.name(), dropped),
              "With all nodes up, run cartwheel ring repair and watch ring sync."));
    }
    return findings;
  }

  static List<Finding> settingsFile(NodeReport node) {
    if (node.info().number("settings_unusable") <= 0) {
      return List.of();
    }
    return List.of(
        failure(
            "the settings of " + node.name() + " have changed, and would not start it again",
            "Its log says why. Mend them before the node restarts."));
  }

  static List<Finding> security(NodeReport node) {
    List<Finding> findings = new ArrayList<>();
    long expiryMillis = node.info().number("tls_certificate_expiry");
    long leftMillis = expiryMillis - node.info().number("server_time_usec") / 1000;
    if (expiryMillis > 0 && leftMillis < EXPIRY_WARNING.toMillis()) {
      String problem =
          "the certificate of %s, or one of its issuers, %s %s"
              .formatted(
                  node.name(),
                  leftMillis > 0 ? "expires at" : "has expired at",
                  Instant.ofEpochMilli(expiryMillis));
      String advice = "Replace its files; the node reloads them within seconds.";
      findings.add(leftMillis > 0 ? warning(problem, advice) : failure(problem, advice));
    }
    if (node.info().number("tls_reload_failing") > 0) {
      findings.add(
          failure(
              "the TLS files of " + node.name() + " have changed, and it cannot use them",
              "Its log says why. Mend them before the node restarts."));
    }
    if (node.info().number("transport_unsaved_secret") > 0) {
      findings.add(
          warning(
              node.name() + " would restart with its former cluster.secret",
              "Send it CONFIG REWRITE. If the secret comes from the environment or an option, change"
                  + " it there, and send CONFIG SET cluster.secret-saved yes."));
    }
    if (node.info().number("transport_old_secret") > 0) {
      findings.add(
          warning(
              node.name() + " still accepts the former cluster.secret",
              "Once all nodes have the new one, run cartwheel rotate secret DIR --finish. Without a"
                  + " directory from cartwheel init, send each CONFIG SET cluster.old-secret \"\"."));
    }
    return findings;
  }

  private static String size(long bytes) {
    return bytes < 10 * 1024 * MIB ? bytes / MIB + " MiB" : bytes / MIB / 1024 + " GiB";
  }
}
