package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.RespEncoder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One command, and what its client knows about the outcome. */
final class Call {
  enum Outcome {
    /** The client still waits. */
    PENDING,
    /** The reply is not an error. */
    ACKNOWLEDGED,
    /** The command was not sent, or its error says that it has no effect. */
    REFUSED,
    /** The connection broke, or the error says that the command may still take effect. */
    UNKNOWN
  }

  final List<String> words;
  Outcome outcome = Outcome.PENDING;

  /** Null unless a reply has arrived. */
  @Nullable Reply reply;

  /** Whether it began in a cluster that was healthy, and stayed so. */
  boolean healthy;

  /** The start of an error that it may get in any state of the cluster; null for none. */
  @Nullable String expectedError;

  /** Whether it is a slow script, or may wait for one. */
  boolean mayTakeLong;

  /** The node that it was sent to. */
  SimulatedNode node;

  long beganNanos;
  long endedNanos = Long.MAX_VALUE;

  /** A collection among the words stands for its elements. */
  Call(Object... words) {
    this.words =
        Stream.of(words)
            .flatMap(word -> word instanceof Collection<?> many ? many.stream() : Stream.of(word))
            .map(Object::toString)
            .toList();
  }

  /** The commands between MULTI and EXEC. The last of the result is the EXEC. */
  static List<Call> transaction(List<Call> commands) {
    List<Call> calls = new ArrayList<>(List.of(new Call("MULTI")));
    calls.addAll(commands);
    calls.add(new Call("EXEC"));
    return calls;
  }

  static Call last(List<Call> calls) {
    return calls.get(calls.size() - 1);
  }

  /** Lets it end with an error that begins like this. */
  Call orError(String start) {
    expectedError = "-" + start;
    return this;
  }

  byte[] encode() {
    return RespEncoder.encode(
        new Reply.Array(words.stream().map(word -> Reply.bulk(word.getBytes(ISO_8859_1))).toList()),
        2);
  }

  void onReply(Reply answer, long nowNanos) {
    reply = answer;
    if (answer instanceof Reply.Error error) {
      end(
          error.text().contains("may still take effect") ? Outcome.UNKNOWN : Outcome.REFUSED,
          nowNanos);
    } else {
      end(Outcome.ACKNOWLEDGED, nowNanos);
    }
  }

  void end(Outcome how, long nowNanos) {
    outcome = how;
    endedNanos = nowNanos;
  }

  boolean isAcknowledged() {
    return outcome == Outcome.ACKNOWLEDGED;
  }

  boolean isRefused() {
    return outcome == Outcome.REFUSED;
  }

  boolean isUnknown() {
    return outcome == Outcome.UNKNOWN;
  }

  boolean hasFaultError() {
    return texts().stream()
        .anyMatch(text -> Simulation.FAULT_ERRORS.stream().anyMatch(text::startsWith));
  }

  /** Whether it was acknowledged before the other began. */
  boolean precedes(Call other) {
    return isAcknowledged() && endedNanos < other.beganNanos;
  }

  /** The items of a reply that is an array. */
  List<Reply> items() {
    return ((Reply.Array) Objects.requireNonNull(reply)).items();
  }

  /** The scalars of the reply, at any depth. */
  List<String> texts() {
    return texts(reply);
  }

  static List<String> texts(@Nullable Reply reply) {
    return switch (reply) {
      case Reply.Array array ->
          array.items().stream().flatMap(item -> texts(item).stream()).toList();
      case Reply.Set set -> texts(new Reply.Array(set.items()));
      case Reply.Map map -> texts(new Reply.Array(map.keysAndValues()));
      case Reply.Bulk bulk -> List.of(new String(bulk.bytes(), ISO_8859_1));
      case Reply.Int number -> List.of(Long.toString(number.value()));
      case Reply.Bool bool -> List.of(bool.value() ? "1" : "0");
      case Reply.Simple simple -> List.of(simple.text());
      case Reply.Error error -> List.of("-" + error.text());
      case Reply.Null _,
          Reply.NullArray _,
          Reply.Double _,
          Reply.Verbatim _,
          Reply.Push _,
          Reply.Pushes _,
          Reply.Encoded _ ->
          List.of();
      case null -> List.of();
    };
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%s of %.6f s (%s %s)",
        String.join(" ", words),
        beganNanos / 1e9,
        outcome,
        texts());
  }
}
