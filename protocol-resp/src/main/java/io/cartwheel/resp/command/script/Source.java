package io.cartwheel.resp.command.script;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.ScriptCache;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/**
 * What a call runs. A script is Lua, perhaps after a line such as {@code #!lua flags=no-writes}.
 *
 * @param body empty if only the digest has come from another node
 * @param function empty for a script; else the body is a library that registers this function
 */
record Source(String sha, byte[] body, String function) {
  static final String NO_WRITES = "no-writes";
  private static final String NO_CLUSTER = "no-cluster";

  /** Of scripts and of functions, in Redis's order. */
  static final List<String> FLAGS =
      List.of(NO_WRITES, "allow-oom", "allow-stale", NO_CLUSTER, "allow-cross-slot-keys");

  private static final String SHA_OF_NOTHING = ScriptCache.sha1(new byte[0]);
  private static final int MAX_SHEBANG_BYTES = 256;
  private static final String FLAGS_OPTION = "flags=";

  Source(String sha, byte[] body) {
    this(sha, body, "");
  }

  /** Whether it can only be run by a node that has compiled it. */
  boolean isDigestOnly() {
    return body.length == 0 && !sha.equals(SHA_OF_NOTHING);
  }

  Source digestOnly() {
    return new Source(sha, new byte[0], function);
  }

  boolean isFunction() {
    return !function.isEmpty();
  }

  /** What errors call it. */
  String name() {
    return isFunction() ? function : sha;
  }

  /** Differs between all scripts and functions. */
  String id() {
    return isFunction() ? sha + function : sha;
  }

  /**
   * Whether it may not write.
   *
   * @param flags its own
   * @param isCalledSo by a command whose name ends in _RO
   * @param mode that the port presents to the caller
   * @throws ReplyException if its flags forbid the call
   */
  boolean isReadOnly(List<String> flags, boolean isCalledSo, ServerMode mode)
      throws ReplyException {
    require(
        !flags.contains(NO_CLUSTER) || mode == ServerMode.STANDALONE,
        "Can not run script on cluster, 'no-cluster' flag is set.");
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
   * Those of a script.
   *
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
      require(words[i].startsWith(FLAGS_OPTION), "Unknown lua shebang option: " + words[i]);
      if (!words[i].equals(FLAGS_OPTION)) {
        flags.addAll(List.of(words[i].substring(FLAGS_OPTION.length()).split(",", -1)));
      }
    }
    for (String flag : flags) {
      require(FLAGS.contains(flag), "Unexpected flag in script shebang: " + flag);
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
