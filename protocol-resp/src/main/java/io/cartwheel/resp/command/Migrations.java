package io.cartwheel.resp.command;

import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's import, and this node's exports. No method blocks, and all are safe for use by all
 * threads. Callbacks run on any thread.
 */
public interface Migrations {
  /** The options of RING IMPORT START that have no value. */
  enum ImportFlag {
    /** The source is read by SCAN, and not as a replica. */
    SCAN,
    /** The source's keys replace those that clients have written. */
    REPLACE,
    /** A kept key that differs from the source's is a problem. */
    COMPARE,
    /** Each full copy deletes the selected keys that the source lacks, whoever wrote them. */
    DELETEEXTRA,
    /** The first full copy deletes those keys even if the source has no selected key. */
    FORCE,
    /** The import ends after the first copy. */
    ONCE,
    /** The source is scanned, and nothing is written. */
    DRYRUN
  }

  /**
   * What RING IMPORT START asks for.
   *
   * @param password in place of one in the URL
   * @param authorities PEM text of CA certificates to trust for a URL with TLS; may be empty
   * @param identity PEM text of a client certificate and its key; may be empty
   * @param excluded patterns of the names to leave out
   * @param databases empty for all
   * @param keysPerSecond 0 for no limit
   * @param psyncCommand the source's name for PSYNC
   * @param spoolBytes how much disk space the received and not yet applied data may take
   */
  record ImportRequest(
      String url,
      @Nullable String password,
      String authorities,
      String identity,
      byte[] match,
      List<byte[]> excluded,
      Set<Integer> databases,
      Set<ImportFlag> flags,
      long keysPerSecond,
      String psyncCommand,
      long spoolBytes) {
    /** The URL may hold a password too. */
    @Override
    public String toString() {
      return "ImportRequest";
    }
  }

  /**
   * The latest import, as INFO and the metrics show it.
   *
   * @param state as in RING IMPORT STATUS
   * @param lagSeconds the age of the newest state of the source that the cluster has
   * @param sourceIds the identities of a source that is being copied, separated by commas; {@link
   *     #UNKNOWN_SOURCE} if this node does not know them
   */
  record ImportHealth(String state, boolean isStalled, long lagSeconds, String sourceIds) {
    public static final String UNKNOWN_SOURCE = "unknown";

    /** Of an import that copies nothing. */
    public static ImportHealth idle(String state) {
      return new ImportHealth(state, false, 0, "");
    }
  }

  /** An RDB file of the whole cluster, which exists until it is released. */
  interface Snapshot {
    long sizeBytes();

    /** Gives one or more bytes from an offset on as a bulk string, or an error, on any thread. */
    void read(long offset, Consumer<Reply> done);

    void release();
  }

  /** Answers once the job is recorded, or with an error. */
  void startImport(ImportRequest request, Consumer<Reply> done);

  /** Of the latest import and this node's verification, as lines of {@code name=value} pairs. */
  String importStatus();

  ImportHealth importHealth();

  /**
   * @param drains whether the import first copies all that its source has now
   * @param ifNone the answer if there is nothing to stop
   */
  void stopImport(boolean drains, Reply ifNone, Consumer<Reply> done);

  /** Lets the import follow a source that has lost its keys, and so delete them here too. */
  void resumeImport(Consumer<Reply> done);

  /** Starts to compare the cluster with the source of the latest import. */
  void verifyImport() throws ReplyException;

  /** Starts to write a snapshot; one of the two is told later, on any thread. */
  void takeSnapshot(Consumer<Snapshot> done, Consumer<Reply> failed);
}
