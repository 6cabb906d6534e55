package io.cartwheel.resp.command.walk;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.protocol.EncodedBulks;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects the names of keys for a reply, within the memory of the client or the script. */
@NullMarked
public final class KeyCollector {
  /** Counts a further page, as {@code Call.onCollected} does. */
  @FunctionalInterface
  public interface Memory {
    void onCollected(long bytes, Runnable proceed, Consumer<Reply> refuse);
  }

  private final Memory memory;
  private final Predicate<byte[]> wanted;
  private final Consumer<Reply> onRefused;
  private final EncodedBulks names = new EncodedBulks();

  /**
   * @param onRefused gets the command's error if the names do not fit
   */
  public KeyCollector(Memory memory, Predicate<byte[]> wanted, Consumer<Reply> onRefused) {
    this.memory = memory;
    this.wanted = wanted;
    this.onRefused = onRefused;
  }

  /** The error of a reply of this size, or null if it may be collected. */
  public static @Nullable Reply refusalOf(long bytes, long clientsMaxMemoryBytes) {
    // A quarter is left, so that the longest reply does not stop the other clients.
    long maxBytes = clientsMaxMemoryBytes / 4 * 3;
    return bytes <= maxBytes
        ? null
        : Reply.err(
            "the reply exceeds three quarters of clients.max-memory ("
                + maxBytes
                + " bytes); read the keys in smaller pages with SCAN");
  }

  /** Adds the wanted keys, and runs {@code proceed} once there is memory for more. */
  public void add(List<Key> keys, Runnable proceed) {
    List<byte[]> page = keys.stream().map(Key::bytes).filter(wanted).toList();
    if (page.isEmpty()) {
      proceed.run();
    } else {
      memory.onCollected(names.addPage(page), proceed, onRefused);
    }
  }

  public int size() {
    return names.size();
  }

  public Reply reply() {
    return new Reply.Array(names);
  }
}
