package io.cartwheel.server.cli;

import io.cartwheel.server.client.Backoff;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Starts, finds, stops and watches the import that a node runs, through RING IMPORT. */
final class ImportWatch {
  private static final long POLL_MILLIS = 200;
  private static final Set<String> RUNNING = Set.of("copying", "following", "stopping");

  private final NodeOptions options;
  private final Address address;
  private final MigrationOutput output;
  private int shownWarnings;
  private int shownProblems;

  ImportWatch(NodeOptions options, Address address, MigrationOutput output) {
    this.options = options;
    this.address = address;
    this.output = output;
  }

  /**
   * The node that runs an import, else the first that remembers one, else the one that was named.
   */
  static ImportWatch find(NodeOptions options, MigrationOutput output) throws IOException {
    List<Address> nodes = new ArrayList<>(List.of(options.address()));
    try (NodeClient client = options.connect()) {
      for (Map<String, String> node : Replies.pairs(client.text("RING", "NODES"))) {
        Address other = Address.parse(node.getOrDefault("resp", ""));
        if (other != null && "yes".equals(node.get("reachable")) && "no".equals(node.get("self"))) {
          nodes.add(other);
        }
      }
    } catch (IOException e) {
      throw options.failure(e);
    }
    ImportWatch ended = null;
    for (Address node : nodes) {
      ImportWatch watch = new ImportWatch(options, node, output);
      try {
        String state = watch.status().summary().text("state");
        if (RUNNING.contains(state)) {
          return watch;
        }
        ended = ended != null || state.equals("none") ? ended : watch;
      } catch (IOException e) {
        output.warn("cannot ask " + node + " whether it runs an import: " + e.getMessage());
      }
    }
    return ended != null ? ended : new ImportWatch(options, options.address(), output);
  }

  Address address() {
    return address;
  }

  static boolean isRunning(Status status) {
    return RUNNING.contains(status.summary().text("state"));
  }

  Status status() throws IOException {
    return Status.parse(send(List.of("STATUS")));
  }

  /** Sends RING IMPORT with these further words. */
  String send(List<String> words) throws IOException {
    try (NodeClient client = options.connect(address)) {
      return client.text(
          Stream.concat(Stream.of("RING", "IMPORT"), words.stream()).toArray(String[]::new));
    }
  }

  /** Shows the import until it has ended, and returns its last status. */
  Status await() throws IOException {
    boolean hasFollowed = false;
    while (true) {
      Status status;
      try {
        status = status();
      } catch (IOException e) {
        throw new IOException(
            "no answer from %s (%s); if that node has stopped, so has its import"
                .formatted(address, e.getMessage()),
            e);
      }
      showNews(status);
      if (!isRunning(status)) {
        return status;
      } else if (!hasFollowed && status.summary().text("state").equals("following")) {
        hasFollowed = true;
        output.note(
            "The scan is complete. To cut over, stop the writers and run: cartwheel import stop --wait");
      }
      output.onProgress(status.summary());
      Backoff.sleep(POLL_MILLIS);
    }
  }

  /** Prints the warnings and problems that have not been printed. */
  void showNews(Status status) {
    List<Status.Line> warnings = status.lines("warning");
    warnings.stream().skip(shownWarnings).forEach(line -> output.warn(line.text("warning")));
    shownWarnings = warnings.size();
    List<Status.Line> problems = status.lines("problem");
    problems.stream().skip(shownProblems).forEach(line -> output.print(Problem.of(line).toJson()));
    shownProblems = problems.size();
  }

  /** Prints the counts, and how the import has ended if it has. Returns the exit code. */
  int summarize(Status status) {
    Status.Line summary = status.summary();
    String state = summary.text("state");
    if (state.equals("none")) {
      throw new UserError(UserError.OTHER, address + " has restarted, which has ended its import");
    } else if (state.equals("failed") && summary.text("stage").equals("starting")) {
      throw new UserError(UserError.OTHER, "the import has failed: " + summary.text("error"));
    }
    int code = output.summarize(status, summary.text("dry-run").equals("yes"));
    if (summary.number("problems") > shownProblems) {
      output.print("all problems are listed in " + summary.text("problem-file") + " on " + address);
    }
    if (state.equals("failed")) {
      throw new UserError(UserError.OTHER, "the import has failed: " + summary.text("error"));
    } else if (state.equals("stopped")) {
      throw new UserError(
          UserError.OTHER, "the import was stopped without --wait, and may be incomplete");
    }
    return code;
  }
}
