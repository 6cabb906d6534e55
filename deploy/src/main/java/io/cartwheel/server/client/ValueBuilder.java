package io.cartwheel.server.client;

import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/** Makes one RESP value from its parts, and bounds its memory by choosing what is kept. */
public interface ValueBuilder<T> {
  /** A status, an error, an integer or a null. */
  T scalar(Reply reply) throws ErrorReplyException;

  /** How many of the first bytes of the next string to keep; the rest is skipped. */
  int bytesToKeep(long length);

  T string(byte[] kept, long length);

  /** Whether to keep the next item of an array. */
  boolean keepsItem();

  T array(List<T> kept);
}
