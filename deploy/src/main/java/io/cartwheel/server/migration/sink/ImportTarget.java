package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.command.walk.KeyspaceScan;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The cluster as the target of one import job. While the job is open, the cluster takes its batches
 * and holds the expiries that they write.
 *
 * @param node any node's client port, with its current password
 * @param jobId as {@link #JOB_ID}; a later job has a greater one
 */
public record ImportTarget(Supplier<ServerUrl> node, String jobId, Report report) {
  private static final Pattern JOB_ID = Pattern.compile("\\d{13}-\\d+");

  /** Keys are spread evenly over the cursors below this, so a cursor tells how far a walk is. */
  private static final long END_CURSOR = (1L << KeyspaceScan.CURSOR_BITS) + 1;

  /** Can be repeated. An earlier job that is still open has lost a race to start, and is closed. */
  public void open() throws IOException {
    try (PatientClient client = new PatientClient(node, report)) {
      if (client.ask("IMPORTER", "OPEN", jobId) instanceof Reply.Error error) {
        Matcher other = JOB_ID.matcher(error.text());
        if (!other.find() || other.group().compareTo(jobId) >= 0) {
          throw new ErrorReplyException(error.text());
        }
        Replies.checked(client.ask("IMPORTER", "CLOSE", other.group()));
        Replies.checked(client.ask("IMPORTER", "OPEN", jobId));
      }
    }
  }

  /** Connects, and reads the position of a stream of batches. */
  public BatchWriter stream(String name) throws IOException {
    PatientClient client = new PatientClient(node, report);
    try {
      return new BatchWriter(client, jobId, name);
    } catch (IOException e) {
      client.close();
      throw e;
    }
  }

  /** Refuses further batches, and lets the imported keys expire. Can be repeated. */
  public void closeAndRelease() throws IOException {
    report.beginStage("releasing", END_CURSOR);
    try (PatientClient client = new PatientClient(node, report)) {
      Replies.checked(client.ask("IMPORTER", "CLOSE", jobId));
      for (long cursor = 0; cursor < END_CURSOR; ) {
        List<Reply> page = Replies.items(client.ask("IMPORTER", "RELEASE", cursor), 2);
        long next = Long.parseLong(Replies.text(page.get(0)));
        next = next == 0 ? END_CURSOR : next;
        report.advance(Replies.number(page.get(1)), next - cursor);
        cursor = next;
      }
    }
  }
}
