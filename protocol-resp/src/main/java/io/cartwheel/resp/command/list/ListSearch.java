package io.cartwheel.resp.command.list;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;

/**
 * Looks for a value from one end of a list, as far as one step may. The list must not be changed
 * meanwhile.
 *
 * <p>A command that goes on in another step has a {@link #bookmark} in place of its name, where no
 * client can put one. It names the last item that was looked at, so that pushes and pops in between
 * make the search neither skip nor repeat any.
 */
final class ListSearch {
  /** Doubled for each further chunk: a command begins again for each one that is on the disk. */
  private static final int FIRST_CHUNK = 16;

  private static final byte BOOKMARK = 0;

  private final Elements items;
  private final ExecutionContext execution;
  private final End end;
  private final ListPortion portion;
  private final long skipped;
  private final long most;
  private Iterator<Element> chunk = Collections.emptyIterator();
  private byte[] lastName = Element.NO_VALUE;
  private long seen;
  private long seenBytes;

  /**
   * @param firstWord of the command
   * @param most how many items to look at
   */
  ListSearch(Step step, byte[] firstWord, End end, long most) throws ReplyException {
    this.items = step.elements(0, ElementKind.ITEM);
    this.execution = step.execution();
    this.end = end;
    this.portion = ListPortion.of(step, 0);
    this.skipped = firstWord[0] == BOOKMARK ? upTo(firstWord) : 0;
    this.most = Math.min(most, items.size() - skipped);
  }

  private long upTo(byte[] bookmark) {
    // With a zero added, a name is the least bound after itself.
    return end == End.LEFT
        ? items.byName().rank(Arrays.copyOfRange(bookmark, 1, bookmark.length + 1))
        : items.size() - items.byName().rank(Arrays.copyOfRange(bookmark, 1, bookmark.length));
  }

  /** Goes to the next item of this value; false if there is none for this step. */
  boolean find(byte[] value) {
    while (chunk.hasNext() || readChunk()) {
      Element item = chunk.next();
      lastName = item.name();
      seen++;
      seenBytes += ListPortion.ROW_BYTES + item.value().length;
      if (Arrays.equals(item.value(), value)) {
        return true;
      }
    }
    return false;
  }

  private boolean readChunk() {
    long count = Math.min(FIRST_CHUNK + seen, Math.min(most, portion.items()) - seen);
    if (count > 0 && seenBytes <= portion.bytes()) {
      execution.expectRows(seen + count);
      chunk = end.read(items, skipped + seen, count, portion.bytes() - seenBytes).iterator();
    }
    return chunk.hasNext();
  }

  /** Of the item that was found. */
  byte[] name() {
    return lastName;
  }

  /** Of the item that was found, from the head. */
  long index() {
    return end == End.LEFT ? skipped + seen - 1 : items.size() - skipped - seen;
  }

  /** How many items are still to be looked at. */
  long unseen() {
    return most - seen;
  }

  byte[] bookmark() {
    return ByteBuffer.allocate(1 + lastName.length).put(BOOKMARK).put(lastName).array();
  }
}
