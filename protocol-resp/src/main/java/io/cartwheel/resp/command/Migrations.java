package io.cartwheel.resp.command;

import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The imports and exports that this node runs in the background. No method blocks, and all are safe
 * for use by all threads. A {@link ReplyException} says why something cannot be done now.
 */
public interface Migrations {
  /**
   * What RING IMPORT START asks for.
   *
   * @param password in place of one in the URL
   * @param databases empty for all
   * @param follows whether changes are copied after the scan, until the import is stopped
   * @param keysPerSecond 0 for no limit
   */
  record ImportRequest(
      String url,
      @Nullable String password,
      byte[] match,
      Set<Integer> databases,
      boolean replaces,
      boolean deletesExtra,
      boolean follows,
      boolean isDryRun,
      long keysPerSecond) {
    /** The URL may hold a password too. */
    @Override
    public String toString() {
      return "ImportRequest";
    }
  }

  /** An RDB file of the whole cluster, which exists until it is released. */
  interface Snapshot {
    long sizeBytes();

    /** Gives one or more bytes from an offset on as a bulk string, or an error, on any thread. */
    void read(long offset, Consumer<Reply> done);

    void release();
  }

  void startImport(ImportRequest request) throws ReplyException;

  /** Of this node's latest import and verification, as lines of {@code name=value} pairs. */
  String importStatus();

  /**
   * @param drains whether the import first copies all that its source has now
   */
  void stopImport(boolean drains) throws ReplyException;

  /** Starts to compare the cluster with the source of the latest import. */
  void verifyImport() throws ReplyException;

  /** Starts to write a snapshot; one of the two is told later, on any thread. */
  void takeSnapshot(Consumer<Snapshot> done, Consumer<Reply> failed);
}
