package io.cartwheel.resp.command.script;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A script as a client has written it: Lua, perhaps after a line such as {@code #!lua
 * flags=no-writes}.
 */
record Source(String sha, byte[] body) {
  private static final int MAX_SHEBANG_BYTES = 256;
  private static final String NO_WRITES = "no-writes";
  private static final String NO_CLUSTER = "no-cluster";
  private static final String FLAGS = "flags=";
  private static final Set<String> KNOWN =
      Set.of(NO_WRITES, NO_CLUSTER, "allow-oom", "allow-stale", "allow-cross-slot-keys");

  /**
   * Whether it may not write.
   *
   * @param isCalledSo by EVAL_RO or EVALSHA_RO
   * @throws ReplyException if its flags forbid the call
   */
  boolean isReadOnly(boolean isCalledSo) throws ReplyException {
    List<String> flags = flags();
    require(
        !flags.contains(NO_CLUSTER), "Can not run script on cluster, 'no-cluster' flag is set.");
    require(
        !isCalledSo || !hasShebang() || flags.contains(NO_WRITES),
        "Can not execute a script with write flag using *_ro command.");
    return isCalledSo || flags.contains(NO_WRITES);
  }

  /** False also if the first line is wrong. */
  static boolean declaresNoWrites(byte[] body) {
    try {
      return new Source("", body).flags().contains(NO_WRITES);
    } catch (ReplyException wrong) {
      return false;
    }
  }

  /**
   * @throws ReplyException if that first line is wrong
   */
  List<String> flags() throws ReplyException {
    if (!hasShebang()) {
      return List.of();
    }
    String text = Args.text(body, MAX_SHEBANG_BYTES);
    require(text.contains("\n"), "Invalid script shebang");
    String[] words = text.substring(0, text.indexOf('\n')).strip().split("\\s+", -1);
    require(words[0].equals("#!lua"), "Unexpected engine in script shebang: " + words[0]);
    List<String> flags = new ArrayList<>();
    for (int i = 1; i < words.length; i++) {
      require(words[i].startsWith(FLAGS), "Unknown lua shebang option: " + words[i]);
      if (!words[i].equals(FLAGS)) {
        flags.addAll(List.of(words[i].substring(FLAGS.length()).split(",", -1)));
      }
    }
    for (String flag : flags) {
      require(KNOWN.contains(flag), "Unexpected flag in script shebang: " + flag);
    }
    return flags;
  }

  private boolean hasShebang() {
    return Args.text(body, 2).equals("#!");
  }

  private static void require(boolean isSo, String otherwise) throws ReplyException {
    if (!isSo) {
      throw new ReplyException(Reply.err(otherwise));
    }
  }
}
