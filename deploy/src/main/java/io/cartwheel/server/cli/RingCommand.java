package io.cartwheel.server.cli;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.OutdatedNodeException;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.StopRefusal;
import io.cartwheel.server.support.UserError;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code cartwheel ring}: sends a RING command to a node and prints the answer. */
@Command(
    name = "ring",
    customSynopsis = "cartwheel ring ACTION [ARGUMENT...] [OPTION...]",
    description = {
      "Show or change the ring, and show what the cluster is busy with.",
      NodeOptions.PASSWORD_HELP
    })
final class RingCommand implements Callable<Integer> {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** While the same partitions are moving, their bytes are shown this often. */
  private static final long SHOW_NANOS = TimeUnit.SECONDS.toNanos(5);

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(
      names = "--json",
      description = "Print an array with an object for each line of the answer.")
  private boolean isJson;

  @Option(
      names = "--wait",
      description =
          "Return once all partitions have moved and the keyspaces have changed, or with oktostop once"
              + " it is safe; show the progress.")
  private boolean waits;

  @Parameters(
      paramLabel = "ACTION",
      parameterConsumer = Words.class,
      description = "One of the actions below, and its arguments.")
  private List<String> words = new ArrayList<>();

  @Spec private CommandSpec spec = CommandSpec.create();

  /**
   * Takes a key, prefix, pattern or password as it is, also if it looks like an option; but a last
   * --help asks for help.
   */
  static final class Words implements IParameterConsumer {
    private static final Pattern BEFORE_TEXT =
        Pattern.compile(
            "(?is)where|policy|explain|keyspace (set|del)|import .* (match|auth|cacert)");

    @Override
    public void consumeParameters(Stack<String> args, ArgSpec parameter, CommandSpec command) {
      List<String> words = parameter.getValue();
      words.add(args.pop());
      if (args.equals(List.of("--help"))) {
        return;
      }
      if (!args.isEmpty() && BEFORE_TEXT.matcher(String.join(" ", words)).matches()) {
        words.add(args.pop());
      }
      // The field of RING EXPLAIN is optional, so there the name of an option is that option.
      if (words.size() == 2
          && words.get(0).equalsIgnoreCase("explain")
          && !args.isEmpty()
          && !args.peek().equals("--")
          && !command.optionsMap().containsKey(args.peek().split("=", 2)[0])) {
        words.add(args.pop());
      }
    }
  }

  @Override
  public Integer call() {
    if (words.isEmpty()) {
      throw UserError.usage(
          "ring: no word given; allowed: status, nodes, partitions, where KEY, help");
    }
    if (words.get(0).startsWith("-")) {
      // Picocli takes a negative number for a word.
      throw UsageErrors.unknown(words.get(0), spec);
    }
    // Any other unknown word goes to the node, which may be of a later release.
    if (!RingWords.all().contains(action())) {
      Optional<String> question = Typos.question(action(), RingWords.all());
      if (question.isPresent()) {
        throw UserError.usage("ring: unknown action; " + question.get());
      }
    }
    if (!RingWords.concernCluster(words)) {
      node.pinToOneNode();
    }
    while (true) {
      try (NodeClient client = node.connect()) {
        run(client);
        return 0;
      } catch (IOException e) {
        if (!RingWords.onlyRead(words) || !node.failOver(e)) {
          throw failure(e);
        }
      }
    }
  }

  /** The node's refusal of wrong arguments does not say which ones are right. */
  private UserError failure(IOException cause) {
    UserError failure = node.failure(cause);
    if (cause instanceof ErrorReplyException refusal
        && refusal.text().matches("ERR (syntax error|wrong number of arguments).*")) {
      return new HelpTopics()
          .actionIn("ring", List.of(action()))
          .map(topic ->
              new UserError(
                  failure.exitCode(), failure.getMessage() + "; usage: " + topic.synopsis()))
          .orElse(failure);
    }
    return failure;
  }

  private String action() {
    return RingWords.lower(words, 0);
  }

  private void run(NodeClient client) throws IOException {
    if (waits && action().equals("oktostop")) {
      awaitSafety(client).print(isJson);
      return;
    } else if (waits) {
      requireReportedMoves(client);
    }
    Optional<String> note =
        action().equals("commit") ? CommitNotes.beforeCommit(client) : Optional.empty();
    RingAnswer answer = RingWords.onlyRead(words) ? answer(client) : answerToChange(client);
    answer.print(isJson);
    note.ifPresent(text -> System.err.println("note: " + text));
    KeyspaceNotes.afterChange(node, words);
    NewcomerNotes.afterChange(node, client, words);
    // Only the member that has taken a change is sure to know of it, so no other is asked.
    if (waits) {
      if (action().equals("keyspace")) {
        awaitKeyspaces(client);
      }
      awaitMovesAcrossLeave(client);
    }
  }

  /** An older cluster reports a refill late, so that a wait for it could end before it begins. */
  private static void requireReportedMoves(NodeClient client) throws IOException {
    try {
      OutdatedNodeException.checkClusterVersion(
          Replies.infoFields(client.text("INFO", "server", "ring")));
    } catch (ErrorReplyException e) {
      // Waiting needs no right to INFO.
      if (!e.code().equals("NOPERM")) {
        throw e;
      }
    }
  }

  private RingAnswer answerToChange(NodeClient client) throws IOException {
    try {
      return answer(client);
    } catch (ErrorReplyException refusal) {
      throw refusal;
    } catch (IOException e) {
      throw new UserError(
          UserError.OTHER,
          node.failure(e).getMessage()
              + "; the command may have taken effect, so check before you repeat it");
    }
  }

  /** Sends the words, and reads the reply in the form that their action has. */
  private RingAnswer answer(NodeClient client) throws IOException {
    if (action().equals("status") && words.size() == 1) {
      return RingStatus.ask(client, !isJson);
    }
    String[] command = Stream.concat(Stream.of("RING"), words.stream()).toArray(String[]::new);
    return switch (action()) {
      case "commandstats" -> RingLists.commandStats(client.reply(command));
      case "conflicts" -> RingLists.conflicts(client.reply(command));
      case "gateways" -> RingLists.gateways(client.reply(command));
      case "hotkeys" -> RingLists.hotKeys(client.reply(command));
      case "readonly" -> RingLists.readOnlyKeys(client.reply(command));
      case "slowlog" -> RingLists.slowLog(client.reply(command));
      default -> RingAnswer.ofLines(client.text(command));
    };
  }

  private static Moves moves(NodeClient client) throws IOException {
    return Moves.of(client.text("RING", "TRANSFERS"));
  }

  /** Asks again while waiting can help, and shows each new reason. */
  private RingAnswer awaitSafety(NodeClient client) throws IOException {
    String before = "";
    while (true) {
      try {
        return answer(client);
      } catch (ErrorReplyException refusal) {
        String reason = String.valueOf(refusal.getMessage());
        if (!reason.startsWith("UNSAFE ") || StopRefusal.isPermanent(reason)) {
          throw refusal;
        }
        if (!reason.equals(before)) {
          System.err.println("waiting: " + reason.substring("UNSAFE ".length()));
        }
        before = reason;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static String lastLine(String answer) {
    return answer.substring(answer.lastIndexOf('\n') + 1);
  }

  private static void awaitKeyspaces(NodeClient client) throws IOException {
    String before = "";
    while (true) {
      Map<String, String> status =
          Replies.pairs(lastLine(client.text("RING", "KEYSPACE", "STATUS"))).get(0);
      if ("done".equals(status.get("step"))) {
        System.err.println("the keyspaces are in effect on all nodes");
        return;
      }
      String news =
          "step %s: %s copies of partitions left; waiting for %s"
              .formatted(
                  status.get("step"), status.get("partitions-left"), status.get("waiting-for"));
      if (!news.equals(before)) {
        System.err.println(news);
      }
      before = news;
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** A node that leaves closes its connections once, and goes on as a gateway. */
  private void awaitMovesAcrossLeave(NodeClient client) throws IOException {
    try {
      awaitMoves(client);
    } catch (EOFException | SocketException closed) {
      try (NodeClient again = node.connect()) {
        awaitMoves(again);
      }
    }
  }

  private static void awaitMoves(NodeClient client) throws IOException {
    Moves shown = moves(client);
    long shownNanos = System.nanoTime();
    System.err.println(shown.text());
    while (!shown.haveEnded()) {
      LockSupport.parkNanos(POLL_NANOS);
      Moves now = moves(client);
      if (System.nanoTime() - shownNanos >= SHOW_NANOS || !now.stage().equals(shown.stage())) {
        System.err.println(now.text());
        shown = now;
        shownNanos = System.nanoTime();
      }
    }
  }
}
