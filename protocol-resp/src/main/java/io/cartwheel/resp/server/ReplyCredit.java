package io.cartwheel.resp.server;

import io.cartwheel.resp.server.dispatch.SessionReplies;
import io.cartwheel.resp.server.io.SessionInput;
import io.cartwheel.resp.server.io.SessionOutput;
import io.cartwheel.resp.server.io.SessionWatchdog;
import org.jspecify.annotations.NullMarked;

/**
 * Lifts the back-pressure of unread replies for a client that writes its whole pipeline before it
 * reads. Its input has to be accepted, so holding its commands back saves memory only if they are
 * shorter than their replies. Each byte of input that is parsed therefore earns one byte of
 * replies.
 *
 * <p>Once no more input fits, waiting would be a deadlock. Commands then go on without credit, for
 * as long as their replies fit the clients' memory. On the session's loop.
 */
@NullMarked
final class ReplyCredit {
  private final SessionMemory memory;
  private final SessionWatchdog watch;
  private final SessionInput input;
  private final SessionOutput output;
  private final SessionReplies replies;

  /** Whether the client has stopped reading since its output was last empty. */
  private boolean isOpen;

  /** The unread replies, and the input parsed so far, when it stopped. */
  private long openingReplyBytes;

  private long openingParsedBytes;

  ReplyCredit(SessionMemory memory, SessionWatchdog watch) {
    this.memory = memory;
    this.watch = watch;
    this.input = memory.parts.input();
    this.output = memory.parts.output();
    this.replies = memory.parts.replies();
  }

  /** How many bytes of unread replies hold no command back now. */
  long bytes() {
    isOpen &= output.isStuck();
    if (!watch.isDeaf()) {
      return 0;
    }
    long unreadBytes = output.waitingBytes() + replies.replyBytes();
    // Replies that are still under way belong to the opening balance.
    if (!isOpen && !replies.isExecuting()) {
      isOpen = true;
      openingReplyBytes = unreadBytes;
      openingParsedBytes = input.parsedBytes();
    }
    if (!isOpen || !memory.mayHold(unreadBytes)) {
      return 0;
    }
    return memory.mayRead()
        ? openingReplyBytes + input.parsedBytes() - openingParsedBytes
        : unreadBytes;
  }
}
