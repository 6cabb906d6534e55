package io.cartwheel.server.cli;

import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code cartwheel completion}: prints a completion script for all subcommands. */
@Command(
    name = "completion",
    description = {
      "Print a completion script for bash and zsh.",
      "To use it in the current shell: source <(cartwheel completion)"
    })
final class CompletionCommand implements Callable<Integer> {
  private final Supplier<CommandLine> model;

  CompletionCommand(Supplier<CommandLine> model) {
    this.model = model;
  }

  @Override
  public Integer call() {
    // The script is sourced, so it needs no line that names an interpreter.
    System.out.print(AutoComplete.bash("cartwheel", model.get()).replaceFirst("#!.*\\R", ""));
    return 0;
  }
}
