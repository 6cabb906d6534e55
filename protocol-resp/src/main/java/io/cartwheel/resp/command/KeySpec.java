package io.cartwheel.resp.command;

import java.util.Set;

/**
 * Where some keys of a command are among its words, and what is done to them: one of the key
 * specifications of COMMAND INFO, by which clients of a cluster find the node to ask.
 */
public sealed interface KeySpec {
  /** In Redis's words: RO, RW, OW, RM, access, update, insert, delete. */
  Set<String> flags();

  /** From one index to another; a negative one counts from the end. */
  record Range(int first, int last, int step, Set<String> flags) implements KeySpec {}

  /** The word at an index says how many keys follow it, each {@code step} words after the last. */
  record Counted(int at, int step, Set<String> flags) implements KeySpec {
    public Counted(int at, Set<String> flags) {
      this(at, 1, flags);
    }
  }

  /** The word after a keyword, which is sought from an index on. */
  record AfterKeyword(String keyword, int from, Set<String> flags) implements KeySpec {}

  /** The first half of all words after such a keyword. */
  record HalfAfterKeyword(String keyword, int from, Set<String> flags) implements KeySpec {}

  /** Only COMMAND GETKEYS can tell. */
  record Unknown(Set<String> flags) implements KeySpec {}
}
