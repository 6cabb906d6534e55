package io.cartwheel.conformance.differential;

import io.cartwheel.conformance.kit.RawClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A connection to a Redis and one to a node, which get the same commands and must answer alike. */
final class TwinConnection implements AutoCloseable {
  private static final int LOGGED_CHARS = 2_000;

  private final UnaryOperator<String[]> forRedis;
  private final RawClient redis;
  private final RawClient node;
  private final long begunMillis = System.currentTimeMillis();

  /** Since the last MULTI: the reply to EXEC is judged command by command. */
  private final List<String[]> queued = new ArrayList<>();

  TwinConnection(int redisPort, int nodePort) throws IOException {
    this(redisPort, nodePort, UnaryOperator.identity());
  }

  /**
   * @param forRedis replaces a command that this Redis lacks by one with the same reply
   */
  TwinConnection(int redisPort, int nodePort, UnaryOperator<String[]> forRedis) throws IOException {
    this.forRedis = forRedis;
    redis = new RawClient(redisPort);
    // A busy cluster may take several request timeouts.
    node = new RawClient(nodePort, 180_000);
  }

  /**
   * Sends all commands at once, and compares the replies up to the first that differs.
   *
   * @param commands as {@link Script#words} reads them
   * @param log gets a line for each of them, with what was answered
   * @return whether all were alike; if not, the connection is of no further use
   */
  boolean agreeOn(List<String> commands, List<String> log) throws IOException {
    return agreeOn(commands, commands.stream().map(Script::words).toList(), log);
  }

  /** The same for commands that are too long for a script. */
  boolean agreeOnWords(List<String[]> words, List<String> log) throws IOException {
    return agreeOn(words.stream().map(one -> cut(String.join(" ", one))).toList(), words, log);
  }

  private static String cut(String text) {
    return text.length() <= LOGGED_CHARS
        ? text
        : text.substring(0, LOGGED_CHARS) + "... (" + text.length() + " bytes)";
  }

  private boolean agreeOn(List<String> commands, List<String[]> words, List<String> log)
      throws IOException {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    words.forEach(command -> frames.writeBytes(RawClient.encode(command)));

    node.sendRaw(frames.toByteArray());
    List<String> references = askRedis(words);
    for (int i = 0; i < words.size(); i++) {
      String theirs = references.get(i);

      log.add(commands.get(i) + " => " + cut(RawClient.shown(theirs)));
      String ours = node.read();
      if (!agree(words.get(i), theirs, ours)) {
        log.add("but Cartwheel: " + cut(RawClient.shown(ours)));
        return false;
      } else if (theirs.equals("+QUEUED\r\n")) {
        queued.add(words.get(i));
      } else if (commands.get(i).equals("MULTI") && theirs.equals("+OK\r\n")) {
        queued.clear();
      }
    }
    return true;
  }

  /** No other connection comes between: it could set the errno that the grammar has just reset. */
  private List<String> askRedis(List<String[]> commands) throws IOException {
    List<String> replies = new ArrayList<>();
    synchronized (TwinConnection.class) {
      for (String[] command : commands) {
        // One at a time: Redis 7.4 drops the error of a failed AUTH if earlier replies are unsent.
        replies.add(redis.call(forRedis.apply(command)));
      }
    }
    return replies;
  }

  private boolean agree(String[] command, String theirs, String ours) {
    if (theirs.equals(ours)) {
      return true;
    }
    String head = "*" + queued.size() + "\r\n";
    if (command[0].equals("EXEC") && theirs.startsWith(head) && ours.startsWith(head)) {
      List<String> expected = RawClient.elements(theirs);
      List<String> found = RawClient.elements(ours);
      return IntStream.range(0, queued.size())
          .allMatch(i -> agree(queued.get(i), expected.get(i), found.get(i)));
    }
    return IntendedDifferences.explain(
        command, theirs, ours, System.currentTimeMillis() - begunMillis);
  }

  @Override
  public void close() throws IOException {
    try (redis) {
      node.close();
    }
  }
}
