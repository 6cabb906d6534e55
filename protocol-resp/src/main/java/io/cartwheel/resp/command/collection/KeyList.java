package io.cartwheel.resp.command.collection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.jspecify.annotations.NullMarked;

/**
 * Where a blocking command has its keys among its words.
 *
 * @param firstAt the index of the first key; the others follow it
 * @param isCounted whether the word before the first key is their number
 * @param columns 2 if the keys are followed by a further word for each; else 1
 */
@NullMarked
public record KeyList(int firstAt, boolean isCounted, int columns) {
  static final KeyList AFTER_NAME = new KeyList(1, false, 1);

  static KeyList afterCount(int countAt) {
    return new KeyList(countAt + 1, true, 1);
  }

  /** Keys that are followed by as many IDs. */
  public static KeyList withIds(int firstAt) {
    return new KeyList(firstAt, false, 2);
  }

  /**
   * The words of the same command on fewer keys.
   *
   * @param keyCount of the given words
   * @param kept numbers of keys, counted from 0
   */
  byte[][] keep(byte[][] argv, int keyCount, int[] kept) {
    int restAt = firstAt + columns * keyCount;
    byte[][] words = new byte[argv.length - columns * (keyCount - kept.length)][];
    System.arraycopy(argv, 0, words, 0, firstAt);
    if (isCounted) {
      words[firstAt - 1] = Integer.toString(kept.length).getBytes(ISO_8859_1);
    }
    int next = firstAt;
    for (int column = 0; column < columns; column++) {
      for (int key : kept) {
        words[next++] = argv[firstAt + column * keyCount + key];
      }
    }
    System.arraycopy(argv, restAt, words, next, argv.length - restAt);
    return words;
  }
}
