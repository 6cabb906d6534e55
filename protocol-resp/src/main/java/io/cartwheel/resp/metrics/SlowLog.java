package io.cartwheel.resp.metrics;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The latest commands that took long, as SLOWLOG shows them. Safe for use by all threads. */
public final class SlowLog {
  /** Of a longer command the rest is only counted. */
  private static final int MAX_WORDS = 32;

  /** Of a longer word the rest is only counted. */
  private static final int MAX_WORD_BYTES = 128;

  private final ArrayDeque<Entry> entries = new ArrayDeque<>();
  private long nextId;

  /**
   * One slow command.
   *
   * @param id counted from 0 since the start
   * @param endSeconds when it ended, since 1970
   * @param micros how long it took
   * @param words abridged
   * @param client address of who sent it
   * @param clientName empty for none
   */
  public record Entry(
      long id, long endSeconds, long micros, List<byte[]> words, String client, String clientName) {
    public Entry {
      words = List.copyOf(words);
    }
  }

  /**
   * Adds a command.
   *
   * @param words without passwords, and {@link #abridged}
   * @param maxLength how many entries are kept, the latest ones
   */
  public synchronized void add(
      long endMillis, long micros, List<byte[]> words, Source source, int maxLength) {
    entries.addFirst(
        new Entry(nextId++, endMillis / 1000, micros, words, source.address, source.name));
    while (entries.size() > maxLength) {
      entries.removeLast();
    }
  }

  /**
   * Who has sent a command.
   *
   * @param address {@code ip:port}
   * @param name empty for none
   */
  public record Source(String address, String name) {}

  /** The words of a command as an entry keeps them. */
  public static List<byte[]> abridged(byte[][] words) {
    boolean tooMany = words.length > MAX_WORDS;
    int shown = tooMany ? MAX_WORDS - 1 : words.length;
    List<byte[]> abridged = new ArrayList<>();
    for (int i = 0; i < shown; i++) {
      abridged.add(abridged(words[i]));
    }
    if (tooMany) {
      abridged.add(("... (" + (words.length - shown) + " more arguments)").getBytes(US_ASCII));
    }
    return abridged;
  }

  private static byte[] abridged(byte[] word) {
    if (word.length <= MAX_WORD_BYTES) {
      return word;
    }
    byte[] rest = ("... (" + (word.length - MAX_WORD_BYTES) + " more bytes)").getBytes(US_ASCII);
    byte[] abridged = Arrays.copyOf(word, MAX_WORD_BYTES + rest.length);
    System.arraycopy(rest, 0, abridged, MAX_WORD_BYTES, rest.length);
    return abridged;
  }

  /** The latest entries, up to so many, the latest first. */
  public synchronized List<Entry> latest(long count) {
    return entries.stream().limit(count).toList();
  }

  public synchronized int size() {
    return entries.size();
  }

  /** Forgets all; their ids are not used again. */
  public synchronized void clear() {
    entries.clear();
  }
}
