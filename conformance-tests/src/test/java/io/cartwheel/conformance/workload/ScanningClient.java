package io.cartwheel.conformance.workload;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.FutureTask;

/**
 * Scans all keys again and again on a thread of its own, each page at the next node and of another
 * COUNT, and between pages makes keys and deletes earlier ones. Of each scan it demands: a key that
 * was there throughout came once, none came twice, and none that was gone before or does not match.
 */
public final class ScanningClient implements AutoCloseable {
  private static final List<Integer> COUNTS = List.of(1, 10, 100, 1000, 7, 333, 500);

  /** Of more keys than this the pages are longer in proportion. */
  private static final int KEYS_FOR_COUNTS = 100_000;

  /** So many of its own keys live at a time: some outlive a scan. */
  private static final int OWN_KEYS = 100;

  private final String prefix;
  private final List<TestNode> nodes;
  private final FutureTask<Integer> scans = new FutureTask<>(this::scanUntilClosed);

  /** Keys are there with the numbers below this, and from {@link #oldest} until {@link #next}. */
  private final int lasting;

  private int oldest;
  private int next;
  private volatile boolean isClosed;

  /**
   * @param prefix of keys that exist, and go on with the numbers below {@code lasting}
   */
  public ScanningClient(String prefix, int lasting, List<TestNode> nodes) {
    this.prefix = prefix;
    this.lasting = lasting;
    this.oldest = lasting;
    this.next = lasting;
    this.nodes = List.copyOf(nodes);
    new Thread(scans, "scanning").start();
  }

  private int scanUntilClosed() throws IOException {
    int count = 0;
    do {
      scan();
      count++;
    } while (!isClosed);
    try (RawClient client = new RawClient(nodes.get(0).port())) {
      deleteAllBut(0, client);
    }
    return count;
  }

  private void scan() throws IOException {
    int oldestBefore = oldest;
    int nextBefore = next;
    BitSet seen = new BitSet();
    String cursor = "0";
    do {
      try (RawClient client = new RawClient(nodes.get(next % nodes.size()).port())) {
        cursor = page(client, cursor, seen);
        assertEquals("+OK", client.ask("SET", prefix + next++, "v"));
        deleteAllBut(OWN_KEYS, client);
      }
    } while (!cursor.equals("0"));
    assertTrue(seen.nextClearBit(0) >= lasting, "missed " + seen.nextClearBit(0));
    assertTrue(seen.nextClearBit(oldest) >= nextBefore, "missed " + seen.nextClearBit(oldest));
    assertTrue(seen.get(lasting, oldestBefore).isEmpty(), "deleted " + seen.nextSetBit(lasting));
  }

  private void deleteAllBut(int ownKeys, RawClient client) throws IOException {
    while (next - oldest > ownKeys) {
      assertEquals(":1", client.ask("DEL", prefix + oldest++));
    }
  }

  /** Returns the next cursor. */
  private String page(RawClient client, String cursor, BitSet seen) throws IOException {
    String count =
        Integer.toString(COUNTS.get(next % COUNTS.size()) * Math.max(1, lasting / KEYS_FOR_COUNTS));
    String reply =
        client.call("SCAN", cursor, "MATCH", prefix + "*", "COUNT", count, "TYPE", "string");
    assertTrue(reply.startsWith("*2"), reply);
    List<String> cursorAndKeys = RawClient.elements(reply);
    for (String element : RawClient.elements(cursorAndKeys.get(1))) {
      String key = RawClient.text(element);
      assertTrue(key.startsWith(prefix), key);
      int number = Integer.parseInt(key.substring(prefix.length()));
      assertFalse(seen.get(number), () -> key + " came twice");
      seen.set(number);
    }
    return RawClient.text(cursorAndKeys.get(0));
  }

  /** Finishes the scan that is under way; fails if any has. */
  @Override
  public void close() {
    isClosed = true;
    System.out.println("whole scans: " + assertDoesNotThrow(() -> scans.get()));
  }
}
