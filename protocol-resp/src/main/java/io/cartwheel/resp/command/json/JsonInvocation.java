package io.cartwheel.resp.command.json;

import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.json.JsonPrinter;
import io.cartwheel.resp.json.JsonText;
import io.cartwheel.resp.json.JsonValue;
import io.cartwheel.resp.json.Splices;
import io.cartwheel.resp.json.WorkBudget;
import io.cartwheel.resp.json.path.JsonPath;
import io.cartwheel.resp.json.path.PathParser;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One execution of a command: its words, the document that it works on, and its limits. */
final class JsonInvocation {
  /** Changes one match, and returns the reply for it. */
  @FunctionalInterface
  interface Edit {
    Reply apply(JsonValue match, Splices splices) throws ReplyException;
  }

  private static final byte[] DEFAULT_PATH = {'.'};

  /** A reply can be longer than its document: it has brackets, indentation, or nested matches. */
  private static final int REPLY_FACTOR = 2;

  private final byte[][] argv;
  private final boolean isResp3;
  private final long maxBytes;
  private final WorkBudget budget;
  private byte @Nullable [] document;

  /** Null unless it only reads. */
  private @Nullable JsonValue indexedRoot;

  private boolean isChanged;
  private long replyBytes;

  /**
   * @param maxBytes of a document
   * @param document null if the key does not exist
   */
  JsonInvocation(
      byte[][] argv,
      int protocolVersion,
      long maxBytes,
      WorkBudget budget,
      byte @Nullable [] document) {
    this.argv = argv;
    this.isResp3 = protocolVersion == 3;
    this.maxBytes = maxBytes;
    this.budget = budget;
    this.document = document;
  }

  /**
   * The document that a key shows, or null. The budget is raised for it.
   *
   * @throws ReplyException if the key has another type
   */
  static byte @Nullable [] documentOf(Reading reading, WorkBudget budget) throws ReplyException {
    if (!reading.exists()) {
      return null;
    }
    Sibling shown = reading.live().get(0);
    if (shown.type() != Sibling.JSON) {
      throw new ReplyException(KeyUpdate.WRONG_TYPE);
    }
    budget.allowFor(shown.value());
    return shown.value();
  }

  /** Makes it a read. A write uses no index, because it replaces the version that it has read. */
  JsonInvocation readOnly() {
    indexedRoot = document == null ? null : JsonValue.indexedRoot(document, budget);
    return this;
  }

  int argc() {
    return argv.length;
  }

  byte[] arg(int index) {
    return argv[index];
  }

  boolean isResp3() {
    return isResp3;
  }

  /** The path in an argument; the legacy root if the command ends before it. */
  JsonPath path(int index) {
    return PathParser.parse(index < argv.length ? argv[index] : DEFAULT_PATH, budget);
  }

  JsonValue value(int index) {
    budget.allowFor(argv[index]);
    return JsonValue.root(JsonText.canonical(argv[index], maxBytes), budget);
  }

  long integerOr(int index, long otherwise) throws ReplyException {
    return index < argv.length ? Arguments.integer(argv[index]) : otherwise;
  }

  boolean exists() {
    return document != null;
  }

  /**
   * @throws ReplyException if the key does not exist
   */
  JsonValue root() throws ReplyException {
    if (document == null) {
      throw new ReplyException(JsonReplies.NO_KEY);
    }
    return indexedRoot != null ? indexedRoot : JsonValue.root(document, budget);
  }

  JsonPrinter printer(JsonPrinter.Layout layout) {
    return new JsonPrinter(layout, REPLY_FACTOR * maxBytes);
  }

  /** A part of the reply, which counts for the limit on its size. */
  Reply bulk(byte[] bytes) {
    replyBytes += bytes.length;
    JsonPrinter.checkSize(replyBytes, REPLY_FACTOR * maxBytes);
    return new Reply.Bulk(bytes);
  }

  Splices splices() throws ReplyException {
    return new Splices(root(), maxBytes);
  }

  void store(Splices splices) {
    if (!splices.isEmpty()) {
      store(splices.apply());
    }
  }

  void deleteKey() {
    document = null;
    isChanged = true;
  }

  void store(byte[] text) {
    document = text;
    isChanged = true;
  }

  boolean isChanged() {
    return isChanged;
  }

  byte @Nullable [] document() {
    return document;
  }

  /**
   * Edits each match that has the right type, once. Returns the replies for all matches, with null
   * replies for other types; or for a legacy path, the reply for the last edit.
   *
   * @param mismatch ends the error for a legacy path without such a match
   */
  Reply editEach(JsonPath path, Predicate<JsonValue> hasType, String mismatch, Edit edit)
      throws ReplyException {
    List<Reply> replies = editMatches(path, hasType, edit);
    if (!path.isLegacy()) {
      return new Reply.Array(replies);
    }
    for (int i = replies.size() - 1; i >= 0; i--) {
      if (!replies.get(i).equals(Reply.NULL)) {
        return replies.get(i);
      }
    }
    // A pop from an empty array answers null too.
    return path.select(root()).stream().anyMatch(hasType)
        ? Reply.NULL
        : JsonReplies.noPath(path, mismatch);
  }

  /** As {@link #editEach}, but returns all replies in either syntax. */
  List<Reply> editMatches(JsonPath path, Predicate<JsonValue> hasType, Edit edit)
      throws ReplyException {
    Splices splices = splices();
    List<Reply> replies = new ArrayList<>();
    Set<Integer> seen = new HashSet<>();
    for (JsonValue match : path.select(root())) {
      if (seen.add(match.start())) {
        replies.add(hasType.test(match) ? edit.apply(match, splices) : Reply.NULL);
      }
    }
    store(splices);
    return replies;
  }
}
