package io.cartwheel.server.cli;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.support.Address;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the member that a tool talks to. It probes with a command that only reads, so the tool
 * sends each change to one member, once. A single candidate is not probed. Thread-safe.
 */
@NullMarked
final class MemberChoice {
  private final List<ServerUrl> candidates;
  private final ServerUrl first;
  private final Consumer<String> notes;
  private @Nullable ServerUrl chosen;

  /**
   * @param candidates in order of preference; at least one
   */
  MemberChoice(List<ServerUrl> candidates, Consumer<String> notes) {
    this.candidates = new ArrayList<>(candidates);
    this.first = candidates.get(0);
    this.notes = notes;
  }

  /**
   * The first member that reaches a majority. Failing that, the first node that answers or simply
   * the first, so that the tool can report what is wrong there.
   */
  synchronized ServerUrl current() {
    if (chosen == null) {
      chosen = candidates.size() == 1 ? candidates.get(0) : probeInTurn();
      if (!chosen.equals(first)) {
        notes.accept("asking " + addressOf(chosen) + " instead of " + addressOf(first));
      }
    }
    return chosen;
  }

  boolean isFirst() {
    return current().equals(first);
  }

  /** Gives up the current member. Returns false, and keeps it, if no other is left. */
  synchronized boolean abandon(IOException cause) {
    if (candidates.size() == 1) {
      return false;
    }
    ServerUrl failed = current();
    noteSilence(failed, cause);
    candidates.remove(failed);
    chosen = null;
    return true;
  }

  private ServerUrl probeInTurn() {
    List<ServerUrl> answering = new ArrayList<>();
    for (ServerUrl candidate : candidates) {
      try (NodeClient client = NodeClient.connect(candidate)) {
        if (isMemberWithMajority(Replies.pairs(client.text("RING", "NODES")))) {
          return candidate;
        }
        answering.add(candidate);
      } catch (ErrorReplyException refusal) {
        // The other members have the same users, and would refuse a password or a right too.
        if (!refusal.isTransient()) {
          return candidate;
        }
        answering.add(candidate);
      } catch (IOException e) {
        noteSilence(candidate, e);
      }
    }
    ServerUrl best = answering.isEmpty() ? candidates.get(0) : answering.get(0);
    // Otherwise a tool that tries again would wait for each silent member many times.
    candidates.removeIf(other -> !other.equals(best) && !answering.contains(other));
    return best;
  }

  /** A node that waits to join, or has left, has no line of its own with partitions. */
  private static boolean isMemberWithMajority(List<Map<String, String>> nodes) {
    List<Map<String, String>> members =
        nodes.stream().filter(node -> node.containsKey("owned")).toList();
    long reachable = members.stream().filter(node -> "yes".equals(node.get("reachable"))).count();
    return members.stream().anyMatch(node -> "yes".equals(node.get("self")))
        && 2 * reachable > members.size();
  }

  private void noteSilence(ServerUrl node, IOException cause) {
    notes.accept("no answer from " + addressOf(node) + " (" + LinkException.describe(cause) + ")");
  }

  private static Address addressOf(ServerUrl node) {
    return new Address(node.host(), node.port());
  }
}
