package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.backup.RestoreOptions.Kind;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.RestorePosition.Run;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerClock;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Finds what a target would refuse of a backup's keys and definitions. It writes nothing. */
final class TargetCheck {
  private final BackupSelection selection;
  private final RestoreOptions options;
  private final RedisConnection target;
  private final Listener listener;

  TargetCheck(BackupSelection selection, RedisConnection target, Listener listener) {
    this.selection = selection;
    this.options = selection.options();
    this.target = target;
    this.listener = listener;
  }

  /** The keys to leave out, and how the others will be written. */
  record Verdict(UnfitKeys unfit, SiblingChoice siblings) {}

  /**
   * Fails if the restore would destroy data that it cannot replace, or would stop at a definition.
   *
   * @param skipsUnfit whether it may destroy such data
   */
  Verdict run(RestorePosition start, boolean skipsUnfit) throws IOException {
    Run run = start.run();
    boolean defines =
        start.chunk() == RestorePosition.PREPARING && !run.isStarted() && options.selectsAll();
    ClusterDefinitions definitions = selection.definitions();
    RestoreLimits limits = RestoreLimits.of(target);
    List<Map<String, String>> members = members();
    requireRightToLoad();
    warnOfLowDisks(members);
    if (defines && !run.skipped().contains(Kind.FUNCTIONS)) {
      requireShort("a library", definitions.libraries(), "functions", limits);
    }
    if (defines && !run.skipped().contains(Kind.SCRIPTS)) {
      requireShort("a script", definitions.scripts(), "scripts", limits);
    }
    Keyspaces present = KeyspaceLine.keyspacesOf(target);
    Keyspaces planned =
        defines && !run.skipped().contains(Kind.KEYSPACES)
            ? KeyspaceLine.overlaid(
                present,
                definitions.toRestore(run.skipped(), target).keyspaces(),
                run.mode() == Mode.MERGE)
            : present;
    if (present.anyKey(planned, (from, to) -> to.isLinearizable() && !from.isLinearizable())) {
      requireFitForLinearizable(members);
    }
    long nowMillis = ServerClock.of(target).askedMillis();
    SiblingChoice siblings =
        new SiblingChoice(selection.originalKeyspaces(), planned, limits, nowMillis);
    UnfitKeys unfit = UnfitKeys.find(selection, siblings, listener);
    if (unfit.count() > 0 && run.mode().destroysKeys() && !skipsUnfit) {
      throw new IOException(
          "nothing was restored, because %s the target; --skip-unfit restores the others"
              .formatted(
                  unfit.count() == 1 ? "1 key does not fit" : unfit.count() + " keys do not fit"));
    }
    return new Verdict(unfit, siblings);
  }

  /** Without the nodes that wait to join, whose lines do not tell whether they are reachable. */
  private List<Map<String, String>> members() throws IOException {
    return Replies.pairs(Replies.text(Retries.call(target, "RING", "NODES"))).stream()
        .filter(node -> node.containsKey("reachable"))
        .toList();
  }

  /** It is no reason to refuse: the other members may have room for a write quorum. */
  private void warnOfLowDisks(List<Map<String, String>> members) {
    for (Map<String, String> member : members) {
      if ("low".equals(member.get("disk"))) {
        listener.note(
            "warning: the disk of "
                + member.get("name")
                + " is nearly full, which can stop the restore");
      }
    }
  }

  /** A node checks the user's rights before it refuses the empty part. */
  private void requireRightToLoad() throws IOException {
    if (target.ask("RESTORER", "LOAD", options.prefix(), "KEEP", "") instanceof Reply.Error e
        && e.text().startsWith("NOPERM")) {
      throw new IOException("nothing was restored, because the target answers: " + e.text());
    }
  }

  private static void requireShort(String what, List<byte[]> all, String kind, RestoreLimits limits)
      throws IOException {
    int longest = all.stream().mapToInt(code -> code.length).max().orElse(0);
    if (longest > limits.maxValueBytes()) {
      throw refused(what + " needs a max-value-size of " + longest, kind);
    }
  }

  /** Only the engine of the node at hand is known here. The cluster checks all at the change. */
  private void requireFitForLinearizable(List<Map<String, String>> members) throws IOException {
    Reply engine = Replies.items(Retries.call(target, "CONFIG", "GET", "storage.engine"), 2).get(1);
    if (Replies.text(engine).equals("memory")
        && members.stream().anyMatch(member -> "yes".equals(member.get("self")))) {
      throw refused(Consistency.NOT_DURABLE, "keyspaces");
    } else if (members.size() < Consistency.STRICT_COPIES) {
      throw refused(Consistency.TOO_FEW_MEMBERS, "keyspaces");
    }
  }

  private static IOException refused(String reason, String kind) {
    return new IOException(
        "nothing was restored, because %s; --skip %s leaves them out".formatted(reason, kind));
  }
}
