package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.lua.Meter;
import io.cartwheel.resp.protocol.Reply;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds out what else a run will lack, once it has lacked something: a row that is on the disk, or
 * a key that was not declared. Such a run counts for nothing; but if it ended there, a loop over n
 * elements would be run n times. So it goes on with made-up replies for as long as that brings more
 * to light. For loops that need the true replies, as pops do, the ends of the collection are read
 * ahead, the further the more commands have run.
 */
final class Scout {
  /** How many instructions it goes on after the last find. */
  private static final int PATIENCE = 3_000;

  private static final int MAX_FINDS = 1_024;
  private static final int MAX_KEYS = 256;
  private static final int AHEAD_AFTER_COMMANDS = 8;
  private static final int AHEAD_PER_COMMAND = 4;
  private static final int MAX_AHEAD = 4_096;
  private static final int MAX_AHEAD_BYTES = 512 << 10;

  private final ScriptKeys keys;
  private final Meter meter;
  private final Set<Key> undeclared = new LinkedHashSet<>();
  private final Map<Key, Integer> missing = new HashMap<>();
  private int finds;

  Scout(ScriptKeys keys, Meter meter) {
    this.keys = keys;
    this.meter = meter;
  }

  /** Whether a reply has been made up. */
  boolean isOut() {
    return finds > 0;
  }

  /** Whether something is being fetched. */
  boolean hasMissedRows() {
    return !missing.isEmpty();
  }

  Set<Key> undeclared() {
    return undeclared;
  }

  void onUndeclared(Key key) {
    if (undeclared.size() < MAX_KEYS && undeclared.add(key)) {
      onFind();
    }
  }

  /** A command on these keys has thrown {@link CacheMiss}, after so many others. */
  void onCacheMiss(List<Key> ofCommand, int commands) {
    for (Key key : ofCommand) {
      int count = keys.draft(key).missing();
      Integer before = missing.put(key, count);
      if (before == null || count > before) {
        onFind();
      }
      Draft draft = keys.afresh(key);
      if (before == null && commands >= AHEAD_AFTER_COMMANDS) {
        for (ElementKind kind : ElementKind.ofType(draft.type())) {
          int most = Math.min(MAX_AHEAD, AHEAD_PER_COMMAND * commands);
          readAhead(draft.afresh(), kind, most, false);
          readAhead(draft.afresh(), kind, most, true);
        }
      }
    }
  }

  /** Most scripts can go on with it: it is true, and a number. */
  static Reply madeUp(CommandSpec command) {
    return command.isWrite() ? Reply.ONE : Reply.bulk("1");
  }

  private void onFind() {
    meter.leave(++finds < MAX_FINDS ? PATIENCE : 0);
  }

  private static void readAhead(Draft draft, ElementKind kind, int most, boolean atTheEnd) {
    Elements elements = draft.elements(kind);
    Ranking order = kind == ElementKind.SCORE ? elements.byValue() : elements.byName();
    try {
      long from = atTheEnd ? order.size() - most : 0;
      int count = order.fitting(from, from + most, atTheEnd, MAX_AHEAD_BYTES);
      from = atTheEnd ? order.size() - count : 0;
      elements.expect(order.names(from, from + count));
    } catch (CacheMiss expected) {
      // They are on their way.
    }
  }
}
