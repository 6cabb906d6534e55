package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Lines;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Blocking;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.ReplyBytes;
import io.cartwheel.resp.command.update.SignedUpdate;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.Tickets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command that may block, or that pops from keys of several slots, at the client's node. It tries
 * its keys; where it finds nothing it gets a place in the coordinator's {@link Lines}, and tries
 * again when it is called.
 *
 * <p>Only one try is under way at a time, so it never takes twice. None begins when the wait is
 * over; but one that is under way then is awaited, and what it has taken is the reply. On the
 * connection's loop.
 */
final class Waiter {
  /** They take from the first key that has something, so their keys need not be seen together. */
  private static final Set<String> POPS =
      Set.of("blpop", "brpop", "lmpop", "blmpop", "bzpopmin", "bzpopmax", "zmpop", "bzmpop");

  /** Each of them takes a request with all words of the command. */
  private static final int MAX_KEYS_APART = 256;

  /** Keys that are tried together. */
  private static final class Part {
    private final List<Key> keys;
    private final int onlyKey;
    private Lines.@Nullable Waiter name;
    private boolean isDue = true;
    private boolean hasPlace;

    Part(List<Key> keys, int onlyKey) {
      this.keys = keys;
      this.onlyKey = onlyKey;
    }
  }

  private final Call call;
  private final Action.Parser parser;
  private final Consumer<Reply> to;
  private final List<Part> parts = new ArrayList<>(1);
  private CollectionUpdate command;

  /** Null until all keys have been tried once. */
  private Blocking.@Nullable Wait wait;

  /** The reply if the try that is under way finds nothing; null while the wait is not over. */
  private @Nullable Reply lastWord;

  private long timeoutMillis;
  private boolean isTrying;
  private boolean isAnswered;

  /**
   * @param keys those of the call, each once
   */
  Waiter(
      Call call,
      List<Key> keys,
      CollectionUpdate command,
      Action.Parser parser,
      Consumer<Reply> to) {
    this.call = call;
    this.parser = parser;
    this.to = to;
    if (goesKeyByKey(call)) {
      keys.forEach(key -> parts.add(new Part(List.of(key), call.keys().indexOf(key))));
      this.command =
          new CollectionUpdate(
              command.invocation().onOneKey(), command.action(), command.isQuery());
    } else {
      parts.add(new Part(keys, Turn.ALL_KEYS));
      this.command = command;
    }
  }

  /** Whether the keys are of several slots, and can be served all the same. */
  static boolean goesKeyByKey(Call call) {
    List<Key> keys = call.keys();
    return keys.size() > 1
        && keys.size() <= MAX_KEYS_APART
        && POPS.contains(call.name())
        && keys.stream().anyMatch(key -> key.slot() != call.key().slot());
  }

  void begin(boolean mayBlock) {
    if (mayBlock) {
      for (Part part : parts) {
        long ticket = tickets().draw(() -> call.client().run(() -> onCalled(List.of(part))));
        part.name = new Lines.Waiter(call.services().ring().self(), ticket);
      }
    }
    tryNext();
  }

  private void onCalled(List<Part> called) {
    called.forEach(part -> part.isDue = true);
    tryNext();
  }

  private void tryNext() {
    if (isTrying || isAnswered || (wait != null && wait.isOver())) {
      return;
    }
    // Calls wait for the end of the first pass, or they could put off the timeout for ever.
    Part part =
        parts.stream()
            .filter(one -> one.isDue && (wait != null || !one.hasPlace))
            .findFirst()
            .orElse(null);
    if (part == null) {
      return;
    }
    isTrying = true;
    part.isDue = false;
    CommandUpdate update =
        SignedUpdate.of(
            new TurnUpdate(command, new Turn.Claim(part.name, part.onlyKey, wait != null)),
            call.client().tracker());
    call.services()
        .coordinator()
        .write(
            update.isQuery()
                ? WriteRequest.query(part.keys, update)
                : WriteRequest.readModifyWrite(part.keys, update, 0),
            result -> call.client().run(() -> onTried(part, result)));
  }

  private void onTried(Part part, Result<byte[]> result) {
    isTrying = false;
    call.ledger().note(part.keys, result);
    Reply reply = Failures.orReply(result, ReplyBytes::decode);
    boolean isLast = part == parts.get(parts.size() - 1);
    if (Unfinished.of(reply) instanceof Unfinished.Blocked blocked) {
      part.hasPlace = true;
      command = command.withWords(blocked.argv(), parser);
      timeoutMillis = Math.max(timeoutMillis, blocked.timeoutMillis());
      if (wait == null && isLast) {
        wait =
            call.client().blocking().begin(timeoutMillis, () -> Reply.NULL_ARRAY, this::onWaitOver);
        renewLater(wait);
      }
    } else if (reply != Reply.NULL_ARRAY || isLast) {
      part.hasPlace = result.failure() != null;
      answer(reply);
      return;
    }
    if (lastWord != null || call.client().blocking().isClosed()) {
      answer(lastWord != null ? lastWord : Reply.NULL_ARRAY);
    } else {
      tryNext();
    }
  }

  /** In case the coordinator has forgotten it, or is another by now. */
  private void renewLater(Blocking.Wait current) {
    current.after(
        Lines.RENEWAL_MILLIS,
        () -> {
          renewLater(current);
          onCalled(parts);
        });
  }

  private void onWaitOver(Reply reply) {
    lastWord = reply;
    if (!isTrying && !isAnswered) {
      answer(reply);
    }
  }

  private void answer(Reply reply) {
    isAnswered = true;
    if (wait != null) {
      wait.end();
    }
    parts.forEach(this::leave);
    to.accept(reply);
  }

  /** If that gets lost, the place goes when it is called in vain. */
  private void leave(Part part) {
    Lines.Waiter name = part.name;
    if (name != null) {
      tickets().giveBack(name.ticket());
      if (part.hasPlace) {
        call.services()
            .coordinator()
            .write(WriteRequest.query(part.keys, new LeaveUpdate(name)), result -> {});
      }
    }
  }

  private Tickets tickets() {
    return call.services().switchboard().tickets();
  }
}
