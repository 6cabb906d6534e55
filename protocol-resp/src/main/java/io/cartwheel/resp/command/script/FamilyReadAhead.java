package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.script.KeyFamily.Leader;
import io.cartwheel.resp.command.script.KeyFamily.Name;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Guesses a script's undeclared keys from its earlier calls, where {@link KeyReadAhead} guesses
 * from the present run. A job queue's script derives several keys from each of a few IDs, and would
 * wait a round trip for every one. There are three guesses:
 *
 * <ul>
 *   <li>The first key of a {@link KeyFamily} brings the others.
 *   <li>A family is asked for before the script runs if its ID has been an argument, or the number
 *       after the last one.
 *   <li>Both extend to the later calls of that script in the same transaction.
 * </ul>
 *
 * <p>A guess travels only with a fetch that the script needs, and a wrong one costs a lock. Scripts
 * that find all their keys in memory are not followed. For one run of a transaction, on its thread.
 */
@NullMarked
final class FamilyReadAhead {
  /** How many calls it looks ahead. */
  private static final int WINDOW = 32;

  /** Locks count against the memory of the transaction, so few may be taken in vain. */
  private static final int MAX_UNUSED_GUESSES = 512;

  /** An ID is looked for among so many of a call's words. */
  private static final int MAX_WORDS = 32;

  /** A family as the running call has used it so far. */
  private record Use(Leader leader, String id, List<String> suffixes) {}

  private final KeyFamilies memory;
  private final List<ScriptCall> calls;
  private final Predicate<List<Key>> expect;
  private final Set<Key> unusedGuesses = new HashSet<>();

  /** By script, the ID that each family had in its last call of this run. */
  private final Map<String, Map<Leader, String>> lastIds = new HashMap<>();

  private boolean hasMissed;

  /** The declared keys of the calls before this one have been asked for. */
  private int declaredUntil;

  // The running call, and the families of its script.
  private int index = -1;
  private String script = "";
  private List<KeyFamily> known = List.of();
  private final List<Use> uses = new ArrayList<>();

  /**
   * @param calls all of the transaction, in their order
   * @param expect as {@link io.cartwheel.cluster.request.TransactionRun#expect}
   */
  FamilyReadAhead(KeyFamilies memory, List<ScriptCall> calls, Predicate<List<Key>> expect) {
    this.memory = memory;
    this.calls = calls;
    this.expect = expect;
  }

  /** The next call begins. */
  void onScript() {
    index++;
    script = KeyFamilies.nameOf(calls.get(index));
    known = memory.get(script);
    uses.clear();
    for (KeyFamily family : known) {
      String id = family.isForeseeable() ? family.foresee(calls.get(index)) : null;
      if (id != null) {
        guess(family, id);
      }
    }
    if (hasMissed && index + 1 >= declaredUntil) {
      // Calls that have joined a waiting transaction have not had their declared keys loaded.
      declaredUntil = Math.min(calls.size(), index + WINDOW);
      for (ScriptCall call : calls.subList(index + 1, declaredUntil)) {
        hasMissed |= !expect.test(call.keys());
      }
    }
  }

  /** A command uses these keys, of which some are undeclared. */
  void onCommand(String command, List<Key> keys, boolean isMissing) {
    hasMissed |= isMissing;
    if (!hasMissed && known.isEmpty()) {
      return;
    }
    for (Key key : keys) {
      Name name = key.bytes().length > KeyFamilies.MAX_KEY_BYTES ? null : Name.of(key);
      if (name != null) {
        onKey(new Leader(command, key.database(), name.prefix(), name.suffix()), name.id());
      }
      unusedGuesses.remove(key);
    }
  }

  private void onKey(Leader key, String id) {
    for (Use use : uses) {
      if (use.id.equals(id) && use.leader.prefix().equals(key.prefix())) {
        if (use.suffixes.size() < KeyFamilies.MAX_SUFFIXES
            && !use.suffixes.contains(key.suffix())) {
          use.suffixes.add(key.suffix());
        }
        return;
      }
    }
    // A second ID with the same leader belongs to a loop.
    if (uses.size() < KeyFamilies.MAX_FAMILIES && useOf(key) == null) {
      uses.add(new Use(key, id, new ArrayList<>(List.of(key.suffix()))));
      KeyFamily family = knownBy(key);
      if (family != null) {
        guess(family, id);
      }
    }
  }

  /** Asks for the family with this ID, and with those that it should have in the next calls. */
  private void guess(KeyFamily family, String id) {
    List<Key> keys = new ArrayList<>();
    family.addKeys(id, keys);
    if (unusedGuesses.containsAll(keys) || !request(keys)) {
      return;
    }
    boolean isArgument = family.word() != KeyFamily.NO_WORD && family.isForeseeable();
    if (!isArgument && !family.isConsecutive()) {
      return;
    }
    String next = id;
    for (ScriptCall call : calls.subList(index + 1, Math.min(calls.size(), index + WINDOW))) {
      if (next != null && KeyFamilies.nameOf(call).equals(script)) {
        next = isArgument ? family.foresee(call) : KeyFamily.after(next);
        keys = new ArrayList<>();
        if (next != null) {
          family.addKeys(next, keys);
          request(keys);
        }
      }
    }
  }

  /** Returns whether any of the keys has to be fetched. */
  private boolean request(List<Key> keys) {
    if (unusedGuesses.size() >= MAX_UNUSED_GUESSES) {
      return false;
    }
    unusedGuesses.addAll(keys);
    boolean isMissing = !expect.test(keys);
    hasMissed |= isMissing;
    return isMissing;
  }

  /** Remembers what the call has used, unless the run has found everything in memory. */
  void onScriptEnded() {
    if (!hasMissed) {
      if (!known.isEmpty()) {
        memory.put(script, List.of());
      }
      return;
    }
    Map<Leader, String> idsInRun = lastIds.computeIfAbsent(script, any -> new HashMap<>());
    List<KeyFamily> families = new ArrayList<>();
    for (Use use : uses) {
      families.add(learn(use, idsInRun.put(use.leader, use.id)));
    }
    for (KeyFamily family : known) {
      if (useOf(family.leader()) == null && families.size() < KeyFamilies.MAX_FAMILIES) {
        families.add(family.unused());
      }
    }
    memory.put(script, List.copyOf(families));
  }

  /**
   * Numbers are judged apart within a transaction and between two, where other nodes take some.
   *
   * @param idBefore in the last call of this run; null in the first
   */
  private KeyFamily learn(Use use, @Nullable String idBefore) {
    ScriptCall call = calls.get(index);
    KeyFamily before = knownBy(use.leader);
    int word = wordOf(call, use.id, before);
    boolean isForeseeable = false;
    if (before != null && before.word() == word) {
      boolean countsInRun = idBefore != null && word == KeyFamily.NO_WORD;
      isForeseeable = countsInRun ? before.isForeseeable() : use.id.equals(before.foresee(call));
    }
    boolean isConsecutive =
        idBefore != null
            ? use.id.equals(KeyFamily.after(idBefore))
            : before != null && before.isConsecutive();
    return new KeyFamily(
        use.leader, List.copyOf(use.suffixes), use.id, word, isForeseeable, isConsecutive);
  }

  /** The earlier place comes first, since another word can be equal to the ID by chance. */
  private static int wordOf(ScriptCall call, String id, @Nullable KeyFamily before) {
    if (before != null && before.word() != KeyFamily.NO_WORD && id.equals(before.foresee(call))) {
      return before.word();
    }
    for (int i = 0; i < Math.min(MAX_WORDS, call.words().size()); i++) {
      byte[] word = call.words().get(i);
      if (word.length == id.length() && Args.text(word).equals(id)) {
        return i;
      }
    }
    return KeyFamily.NO_WORD;
  }

  private @Nullable KeyFamily knownBy(Leader leader) {
    for (KeyFamily family : known) {
      if (family.leader().equals(leader)) {
        return family;
      }
    }
    return null;
  }

  private @Nullable Use useOf(Leader leader) {
    for (Use use : uses) {
      if (use.leader.equals(leader)) {
        return use;
      }
    }
    return null;
  }
}
