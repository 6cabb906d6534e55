package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Position;
import io.cartwheel.resp.command.backup.RestorerCommands;

/**
 * One of several equal ranges of hash slots.
 *
 * @param number from 1 to {@code count}
 */
public record RingPart(int number, int count) {
  public static final RingPart WHOLE = new RingPart(1, 1);

  public RingPart {
    if (number < 1 || number > count || count > RestorerCommands.MAX_PARTS) {
      throw new IllegalArgumentException("there is no part " + number + "/" + count);
    }
  }

  public boolean isWhole() {
    return count == 1;
  }

  /** Whether it restores the definitions. */
  boolean isFirst() {
    return number == 1;
  }

  int firstSlot() {
    return (number - 1) * Position.SLOTS / count;
  }

  /** Exclusive. */
  int endSlot() {
    return number * Position.SLOTS / count;
  }

  boolean includes(byte[] key) {
    if (isWhole()) {
      return true;
    }
    int slot = Position.slotOf(key);
    return slot >= firstSlot() && slot < endSlot();
  }

  @Override
  public String toString() {
    return number + "/" + count;
  }
}
