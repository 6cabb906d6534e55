package io.cartwheel.resp.command;

import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/** What the HELP subcommands answer, in Redis's layout. */
public final class Help {
  private Help() {}

  /**
   * Each subcommand's syntax and, indented below it, what it does.
   *
   * @param command in upper case
   * @param syntaxesAndDescriptions in turn
   */
  public static Handler of(String command, String... syntaxesAndDescriptions) {
    List<String> lines = new ArrayList<>();
    lines.add(command + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
    for (int i = 0; i < syntaxesAndDescriptions.length; i++) {
      lines.add((i % 2 == 0 ? "" : "    ") + syntaxesAndDescriptions[i]);
    }
    lines.add("HELP");
    lines.add("    Print this help.");
    return lines(lines);
  }

  /** These lines as they are. */
  public static Handler lines(List<String> lines) {
    Reply reply = new Reply.Array(lines.stream().<Reply>map(Reply.Simple::new).toList());
    return Handler.local(call -> reply);
  }
}
