package io.cartwheel.server.cli;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Starts, stops and watches the cluster's import, through RING IMPORT at any node. */
final class ImportWatch {
  private static final long POLL_MILLIS = 200;
  private static final Set<String> RUNNING = Set.of("copying", "following", "stalled", "stopping");
  private static final String COPIED =
      "All keys are copied. Once little is waiting, stop the writers and cut over: cartwheel import stop --wait";
  private static final String CUT_OVER =
      "The source's last writes are here, so clients can switch. Releasing the held expiries.";

  private final NodeOptions options;
  private final MigrationOutput output;

  /** The node that is asked, then those to ask if it fails. */
  private final List<Address> nodes = new ArrayList<>();

  private int shownWarnings;
  private int shownProblems;

  ImportWatch(NodeOptions options, MigrationOutput output) {
    this.options = options;
    this.output = output;
    nodes.add(options.address());
    try (NodeClient client = options.connect()) {
      for (Map<String, String> node : Replies.pairs(client.text("RING", "NODES"))) {
        Address other = Address.parse(node.getOrDefault("resp", ""));
        if (other != null && "no".equals(node.get("self"))) {
          nodes.add(other);
        }
      }
    } catch (IOException e) {
      throw options.failure(e);
    }
  }

  static boolean isRunning(Status status) {
    return RUNNING.contains(status.summary().text("state"));
  }

  Status status() throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return Status.parse(send(List.of("STATUS")));
      } catch (IOException e) {
        if (attempt == nodes.size()) {
          throw new IOException(
              "no node answers (%s); an import resumes when the cluster is back"
                  .formatted(e.getMessage()),
              e);
        }
        Collections.rotate(nodes, -1);
      }
    }
  }

  /** Sends START and its words. A cluster that does not support COMPARE yet starts without it. */
  void start(List<String> words, boolean compares) throws IOException {
    try {
      send(compares ? Stream.concat(words.stream(), Stream.of("COMPARE")).toList() : words);
    } catch (ErrorReplyException e) {
      if (!compares || !e.text().matches("ERR (syntax error|COMPARE needs).*")) {
        throw e;
      }
      send(words);
      output.warn(
          "kept keys are not compared before cluster version 2; run cartwheel import verify");
    }
  }

  /** Sends RING IMPORT with these further words. */
  String send(List<String> words) throws IOException {
    try (NodeClient client = options.connect(nodes.get(0))) {
      return client.text(
          Stream.concat(Stream.of("RING", "IMPORT"), words.stream()).toArray(String[]::new));
    }
  }

  /** Shows the import until it has ended, and returns its last status. */
  Status await() throws IOException {
    return await(status -> false);
  }

  /** The same, but only until a status is enough. */
  Status await(Predicate<Status> isEnough) throws IOException {
    Set<String> notes = new HashSet<>();
    String job = status().summary().text("job");
    while (true) {
      Status status = status();
      Status.Line summary = status.summary();
      if (!summary.text("job").equals(job)) {
        throw new IOException("the import has ended, and another has started");
      }
      showNews(status);
      if (!isRunning(status) || isEnough.test(status)) {
        return status;
      } else if (summary.text("state").equals("following") && notes.add(COPIED)) {
        output.note(COPIED);
      } else if (summary.text("cut-over").equals("yes")
          && summary.number("problems") == 0
          && notes.add(CUT_OVER)) {
        output.note(CUT_OVER);
      }
      output.onProgress(status.summary());
      Retries.sleep(POLL_MILLIS);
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

  /** Prints the status under {@code --json}, and otherwise these lines. */
  void show(Status status, String... lines) {
    output.result(MigrationSummary.ofJob(status).object(), List.of(lines));
  }

  /** Prints the counts, and how the import has ended if it has. Returns the exit code. */
  int summarize(Status status) {
    Status.Line summary = status.summary();
    String state = summary.text("state");
    if (state.equals("failed") && summary.number("written") + summary.number("problems") == 0) {
      show(status);
      throw new UserError(UserError.OTHER, "the import has failed: " + summary.text("error"));
    }
    int code = MigrationSummary.ofJob(status).printTo(output);
    if (summary.number("problems") > shownProblems) {
      output.say(
          "all problems are listed in "
              + summary.text("problem-file")
              + " on each node that has run the import");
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
