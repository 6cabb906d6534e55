package io.cartwheel.server.cli;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.OutdatedNodeException;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.StopRefusal;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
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
    description = {"Show or change the ring.", NodeOptions.PASSWORD_HELP})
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
      paramLabel = "WORD",
      parameterConsumer = Words.class,
      description =
          "status, for a table of the nodes and transfers; or a subcommand of RING, such as nodes,"
              + " partitions, where KEY, join NODE, plan, commit, transfers, keyspace list or help.")
  private List<String> words = new ArrayList<>();

  @Spec private CommandSpec spec = CommandSpec.create();

  /** Takes a key, prefix, pattern or password as it is, also if it looks like an option. */
  static final class Words implements IParameterConsumer {
    private static final Pattern BEFORE_TEXT =
        Pattern.compile(
            "(?is)where|policy|explain|keyspace (set|del)|import .* (match|auth|cacert)");

    @Override
    public void consumeParameters(Stack<String> args, ArgSpec parameter, CommandSpec command) {
      List<String> words = parameter.getValue();
      words.add(args.pop());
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
    if (!RingWords.concernCluster(words)) {
      node.pinToOneNode();
    }
    while (true) {
      try (NodeClient client = node.connect()) {
        run(client);
        return 0;
      } catch (IOException e) {
        if (!RingWords.onlyRead(words) || !node.failOver(e)) {
          throw node.failure(e);
        }
      }
    }
  }

  private void run(NodeClient client) throws IOException {
    if (waits && words.get(0).equalsIgnoreCase("oktostop")) {
      System.out.println(awaitSafety(client));
      return;
    } else if (waits) {
      requireReportedMoves(client);
    }
    System.out.println(RingWords.onlyRead(words) ? answer(client) : answerToChange(client));
    KeyspaceNotes.afterChange(node, words);
    NewcomerNotes.afterChange(node, client, words);
    // Only the member that has taken a change is sure to know of it, so no other is asked.
    if (waits) {
      if (words.get(0).equalsIgnoreCase("keyspace")) {
        awaitKeyspaces(client);
      }
      awaitMoves(client);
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

  private String answerToChange(NodeClient client) throws IOException {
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

  private String answer(NodeClient client) throws IOException {
    boolean isStatus = words.equals(List.of("status"));
    List<String> command = new ArrayList<>(List.of("RING"));
    command.addAll(isStatus ? List.of("NODES") : words);
    String answer = client.text(command.toArray(String[]::new));
    List<Map<String, String>> pairs = Replies.pairs(answer);
    if (isJson) {
      return ConfigValueFactory.fromAnyRef(pairs).render(ConfigRenderOptions.concise());
    }
    if (isStatus) {
      Moves moves = moves(client);
      return RingStatus.text(pairs, moves.haveEnded() ? "nothing moves" : moves.text());
    }
    return TextTable.ofPairs(answer.lines().toList(), pairs);
  }

  private static Moves moves(NodeClient client) throws IOException {
    return Moves.of(client.text("RING", "TRANSFERS"));
  }

  /** Asks again while waiting can help, and shows each new reason. */
  private String awaitSafety(NodeClient client) throws IOException {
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
