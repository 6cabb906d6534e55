package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.live.Verification;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.Selection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Starts, watches and stops a cluster's import through RING IMPORT at one node. */
public record ImportControl(TestNode node, long waitMillis) {
  public ImportControl(TestNode node) {
    this(node, MigrationKit.WAIT_MILLIS);
  }

  /** With the words after START. */
  public void start(String words) throws IOException {
    ask(node.port(), "RING IMPORT START " + words);
  }

  Status status() throws IOException {
    try (RawClient client = new RawClient(node.port(), 60_000)) {
      return Status.parse(client.call("RING", "IMPORT", "STATUS").split("\r\n", 2)[1]);
    }
  }

  void await(String what, Predicate<Status.Line> holds) throws IOException {
    try {
      Await.until(what, waitMillis, () -> holds.test(status().summary()));
    } catch (AssertionError late) {
      throw new AssertionError(
          late.getMessage() + "\n" + status() + node.log().replaceAll(".* INFO .*\\n", ""), late);
    }
  }

  public void awaitFollowing() throws IOException {
    await("following", line -> line.text("state").equals("following") && !line.has("waiting"));
  }

  Status awaitEnd() throws IOException {
    await("the end", line -> line.text("state").matches("none|done|stopped|failed"));
    return status();
  }

  /** Cuts over, and requires that to succeed with so many problems. */
  public Status cutOver(int problems) throws IOException {
    ask(node.port(), "RING IMPORT STOP DRAIN");
    Status end = awaitEnd();
    assertEquals("yes", end.summary().text("cut-over"), end.toString());
    assertEquals(problems, end.summary().number("problems"), end.toString());
    return end;
  }

  /** For after a test, which may have failed. */
  void stopIfRunning() throws IOException {
    ask(node.port(), "REPLICAOF NO ONE");
    awaitEnd();
  }

  /** The first lines that {@code cartwheel import verify} would print. */
  public List<String> differencesFrom(RealRedis source) throws IOException {
    Verification.Options options =
        new Verification.Options(
            ServerUrl.parse(MigrationKit.url(source)),
            ServerUrl.parse("redis://127.0.0.1:" + node.port()),
            Selection.ALL,
            0);
    List<String> lines = new ArrayList<>();
    new Verification(options, new Report(problem -> {}, warning -> {})).run(lines::add);
    return lines.subList(0, Math.min(20, lines.size()));
  }
}
