package io.cartwheel.resp.command;

import io.cartwheel.resp.push.PushRouter;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The sources of scripts at this node, by their SHA-1. Loads and flushes go to all nodes that can
 * be reached, since a client's next connection may be to another. Safe for use by all threads.
 */
public final class ScriptCache {
  private static final long LOADED_BYTES = 16 << 20;
  private static final long EVALUATED_BYTES = 4 << 20;

  /** What nodes tell each other: this alone, or that before a source. */
  private static final byte[] FLUSH = {'F'};

  private static final byte LOAD = 'L';

  private final RecentlyUsed<byte[]> loaded = new RecentlyUsed<>(LOADED_BYTES, body -> body.length);

  /**
   * Apart, so that a client that writes its values into scripts drives out none that was loaded.
   */
  private final RecentlyUsed<byte[]> evaluated =
      new RecentlyUsed<>(EVALUATED_BYTES, body -> body.length);

  private final PushRouter router;

  private ScriptCache(PushRouter router) {
    this.router = router;
  }

  /** An empty one that listens to the other nodes. */
  public static ScriptCache at(PushRouter router) {
    ScriptCache cache = new ScriptCache(router);
    router.listenToNodes(cache::onTold);
    return cache;
  }

  /** In lower case. */
  public static String sha1(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JVM has SHA-1", impossible);
    }
  }

  public byte @Nullable [] find(String sha) {
    byte[] body = loaded.get(sha);
    return body != null ? body : evaluated.get(sha);
  }

  /** At this node only. */
  public void remember(String sha, byte[] body) {
    evaluated.put(sha, body);
  }

  /**
   * @param done run on any loop when the nodes have it
   */
  public void load(byte[] body, Runnable done) {
    tell(ByteBuffer.allocate(1 + body.length).put(LOAD).put(body).array(), done);
  }

  /**
   * @param done as for {@link #load}
   */
  public void flush(Runnable done) {
    tell(FLUSH, done);
  }

  private void tell(byte[] payload, Runnable done) {
    onTold(payload); // At once, for the connection's next command.
    router.tellNodes(payload, done);
  }

  private void onTold(byte[] payload) {
    if (Arrays.equals(payload, FLUSH)) {
      loaded.clear();
      evaluated.clear();
    } else if (payload.length > 0 && payload[0] == LOAD) {
      byte[] body = Arrays.copyOfRange(payload, 1, payload.length);
      loaded.put(sha1(body), body);
    }
  }

  public int count() {
    Set<String> all = loaded.names();
    all.addAll(evaluated.names());
    return all.size();
  }

  public long sizeBytes() {
    return loaded.sizeBytes() + evaluated.sizeBytes();
  }
}
