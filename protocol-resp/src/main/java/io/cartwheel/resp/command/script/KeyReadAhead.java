package io.cartwheel.resp.command.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Guesses the undeclared keys that a loop is going to use, so that those on other nodes or on the
 * disk are loaded in a few rounds instead of one each. It works like a file system's read-ahead:
 * after two keys that differ only by neighbouring items of an earlier reply, or by neighbouring
 * numbers, it asks for the next ones, in a window that doubles. A wrong guess costs a lock that was
 * not needed. For one run of a transaction, on its thread.
 */
final class KeyReadAhead {
  private static final int MAX_WINDOW = 256;

  /** A loop over members with their scores, for one, takes every second item. */
  private static final int MAX_STRIDE = 4;

  /** It rests until so many commands have missed keys: most runs find all in memory. */
  private static final int MIN_MISSES = 2;

  /** So many keys from before are looked at then, since a loop is recognized by its start. */
  private static final int MAX_SKIPPED = 32;

  private static final int MIN_LIST_ITEMS = 8;
  private static final int MAX_LISTS = 4;
  private static final int MAX_LOOPS = 32;
  private static final int MAX_KEY_BYTES = 512;

  /** Locks count against the memory of the transaction, so few may be taken in vain. */
  private static final int MAX_UNUSED_GUESSES = 2_048;

  private static final Pattern LAST_NUMBER = Pattern.compile("(?<!\\d)[1-9]\\d{0,17}(?=\\D*+$)");

  /** Keys that are an item of a sequence between these two strings. */
  private record KeyPattern(int database, String prefix, String suffix) {
    Key with(String item) {
      return new Key(database, (prefix + item + suffix).getBytes(ISO_8859_1));
    }
  }

  /**
   * How far one loop has asked for the keys of one pattern. Several loops may share a pattern: a
   * script may finish one job, start another, and remove a third.
   *
   * @param scriptsLeft at its latest key
   */
  private record Progress(KeyPattern pattern, long index, int window, int scriptsLeft) {}

  /** What a loop may go over: the items of a reply, or the positive numbers. */
  private static final class Sequence {
    /** Null beyond its ends. */
    final LongFunction<@Nullable String> item;

    /** The most recent last. */
    final List<Progress> loops = new ArrayList<>();

    Sequence(LongFunction<@Nullable String> item) {
      this.item = item;
    }

    /** Removes and returns the loop from which this key is the shortest step, if that is short. */
    @Nullable Progress takeLoopOf(KeyPattern pattern, long index) {
      Progress nearest = null;
      long shortest = MAX_STRIDE;
      for (Progress loop : loops) {
        long step = Math.abs(index - loop.index);
        if (step > 0 && step <= shortest && loop.pattern.equals(pattern)) {
          nearest = loop;
          shortest = step;
        }
      }
      loops.remove(nearest);
      return nearest;
    }

    void add(Progress loop) {
      loops.add(loop);
      if (loops.size() > MAX_LOOPS) {
        loops.remove(0);
      }
    }
  }

  private final Sequence numbers = new Sequence(index -> index > 0 ? Long.toString(index) : null);

  /** The most recently useful first. */
  private final Deque<Sequence> lists = new ArrayDeque<>();

  private final Set<Key> requested;
  private final Set<Key> unusedGuesses = new HashSet<>();
  private final List<Key> skipped = new ArrayList<>();
  private int misses;
  private int scriptsLeft;

  /**
   * @param locked the keys with which the transaction has begun
   */
  KeyReadAhead(List<Key> locked) {
    this.requested = new HashSet<>(locked);
  }

  /**
   * A script begins. A pipeline of scripts that each take the next job is a loop too.
   *
   * @param following how many steps of the transaction come after it
   */
  void onScript(List<byte[]> arguments, int following) {
    scriptsLeft = following;
    addList(arguments.size(), arguments::get);
  }

  /** The script has got this reply, and may loop over its items. */
  void onReply(Reply reply) {
    List<Reply> items =
        reply instanceof Reply.Array array
            ? array.items()
            : reply instanceof Reply.Set set ? set.items() : List.of();
    if (items.size() == 2) {
      // A scan's cursor and page.
      onReply(items.get(1));
    }
    addList(items.size(), i -> items.get(i) instanceof Reply.Bulk bulk ? bulk.bytes() : null);
  }

  private void addList(int size, IntFunction<byte @Nullable []> items) {
    if (size < MIN_LIST_ITEMS) {
      return;
    }
    skipped.clear();
    lists.addFirst(
        new Sequence(index -> {
          byte[] item = index >= 0 && index < size ? items.apply((int) index) : null;
          return item == null || item.length > MAX_KEY_BYTES ? null : Args.text(item);
        }));
    if (lists.size() > MAX_LISTS) {
      lists.removeLast();
    }
  }

  /** As {@link #onKey} for the keys of a command, once guessing pays. */
  List<Key> onCommand(List<Key> keys, boolean hasMissed) {
    misses += hasMissed ? 1 : 0;
    if (misses < MIN_MISSES) {
      for (int k = 0; k < keys.size() && skipped.size() < MAX_SKIPPED; k++) {
        skipped.add(keys.get(k));
      }
      return List.of();
    }
    List<Key> guesses = new ArrayList<>(0);
    skipped.addAll(keys);
    skipped.forEach(key -> guesses.addAll(onKey(key)));
    skipped.clear();
    return guesses;
  }

  /** A command uses this key. Returns the keys that should be locked together with it. */
  List<Key> onKey(Key key) {
    unusedGuesses.remove(key);
    if (!requested.add(key) || key.bytes().length > MAX_KEY_BYTES) {
      return List.of();
    }
    String name = Args.text(key.bytes());
    List<Key> guesses = new ArrayList<>();
    for (Sequence list : lists) {
      if (followList(list, key.database(), name, guesses)) {
        lists.remove(list);
        lists.addFirst(list);
        return guesses;
      }
    }
    Matcher number = LAST_NUMBER.matcher(name);
    if (number.find()) {
      KeyPattern pattern = around(key.database(), name, number.start(), number.end());
      advance(numbers, pattern, Long.parseLong(number.group()), guesses);
    }
    return guesses;
  }

  /** Returns whether the name continues a loop over the list. */
  private boolean followList(Sequence list, int database, String name, List<Key> guesses) {
    Set<Long> candidates = new LinkedHashSet<>();
    for (Progress progress : list.loops) {
      LongStream.rangeClosed(1, MAX_STRIDE).forEach(step -> candidates.add(progress.index + step));
    }
    LongStream.range(0, MAX_STRIDE).forEach(candidates::add);
    for (long index : candidates) {
      String item = list.item.apply(index);
      int at = item == null || item.isEmpty() ? -1 : name.lastIndexOf(item);
      if (item != null
          && at >= 0
          && advance(list, around(database, name, at, at + item.length()), index, guesses)) {
        return true;
      }
    }
    return false;
  }

  private static KeyPattern around(int database, String name, int from, int to) {
    return new KeyPattern(database, name.substring(0, from), name.substring(to));
  }

  /** Returns whether the index is a short step from a loop's last; then it adds guesses. */
  private boolean advance(Sequence sequence, KeyPattern pattern, long index, List<Key> guesses) {
    Progress before = sequence.takeLoopOf(pattern, index);
    if (before == null) {
      sequence.add(new Progress(pattern, index, 2, scriptsLeft));
      return false;
    }
    long stride = index - before.index;
    long last = index;
    int window = Math.min(2 * before.window, MAX_WINDOW);
    int count = before.scriptsLeft == scriptsLeft ? window : Math.min(scriptsLeft, MAX_WINDOW);
    for (int i = 0; i < count && unusedGuesses.size() < MAX_UNUSED_GUESSES; i++) {
      String item = sequence.item.apply(last + stride);
      if (item == null) {
        break;
      }
      last += stride;
      Key guess = pattern.with(item);
      if (requested.add(guess)) {
        unusedGuesses.add(guess);
        guesses.add(guess);
      }
    }
    sequence.add(new Progress(pattern, last, window, scriptsLeft));
    return true;
  }
}
