package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a command wants done, as a value. Making a plan changes nothing; {@link PlanExecutor}
 * carries it out. So a plan can be kept, carried out again, or become part of a larger one.
 */
public sealed interface Plan {
  /** A plan that is one request to the cluster. It may be a part of {@link Each}. */
  sealed interface Single extends Plan {
    List<Key> keys();
  }

  /**
   * Reads a key.
   *
   * @param r how many replicas to ask; 0 for the keyspace's setting
   * @param view turns what they hold into the reply
   */
  record Read(Key key, int r, View view) implements Single {
    public boolean wantsToken() {
      return view instanceof TokenView;
    }

    /** Asks as many replicas as the keyspace says. */
    public Read(Key key, View view) {
      this(key, 0, view);
    }

    @Override
    public List<Key> keys() {
      return List.of(key);
    }
  }

  /** What a command shows of a key. Called on any thread. */
  @FunctionalInterface
  interface View {
    Reply of(Key key, Reading reading);

    /** The parts of a value that it looks at, besides the length; null for all. */
    default @Nullable List<ByteRange> ranges() {
      return null;
    }
  }

  /** A view that gives a token, and so is wanted wherever a write with a token would succeed. */
  @FunctionalInterface
  interface TokenView extends View {}

  /**
   * A view that needs a whole value, but shows little of it. A large value that is at other nodes
   * stays there.
   *
   * @param query runs at the key's coordinator, and yields the view's reply, or else an {@link
   *     UpdateResult.Read} for the view
   */
  record RemoteView(View view, CommandUpdate query) implements View {
    @Override
    public Reply of(Key key, Reading reading) {
      return view.of(key, reading);
    }
  }

  /** A view that does not look at the bytes of values. */
  @FunctionalInterface
  interface MetadataView extends View {
    @Override
    default List<ByteRange> ranges() {
      return List.of();
    }
  }

  /**
   * Shows a key's times relative to the instant at which it was read.
   *
   * @param clock for a reading that has no instant
   */
  record TimedView(LongSupplier clock, BiFunction<Reading, Long, Reply> at)
      implements MetadataView {
    @Override
    public Reply of(Key key, Reading reading) {
      return at.apply(
          reading, reading.instantMillis() != 0 ? reading.instantMillis() : clock.getAsLong());
    }
  }

  /**
   * Writes keys atomically, and answers what the update decides.
   *
   * @param keys no key twice
   * @param past what the writer has seen, if it said so with a token: just that is overwritten.
   *     Null if the update overwrites what the keys' coordinator knows, or is computed from it
   * @param w how many replicas must have stored it; 0 for the keyspace's setting
   * @param firstAttemptTime as in the cluster's {@code WriteRequest}; 0 unless it is a retry
   */
  record Write(
      List<Key> keys,
      CommandUpdate update,
      @Nullable VersionVector past,
      int w,
      long firstAttemptTime)
      implements Single {
    /** A first attempt. */
    public Write(List<Key> keys, CommandUpdate update, @Nullable VersionVector past, int w) {
      this(keys, update, past, w, 0);
    }

    /** Waits for as many replicas as the keyspace says. */
    public Write(Key key, CommandUpdate update) {
      this(List.of(key), update, null, 0);
    }

    public Write with(CommandUpdate other) {
      return new Write(keys, other, past, w, firstAttemptTime);
    }

    public Write asRetryOf(long hybridTime) {
      return new Write(keys, update, past, w, hybridTime);
    }

    /** Whether it has no token, no W of its own, and no earlier attempt. */
    boolean hasNoOptions() {
      return past == null && w == 0 && !isRetry();
    }

    boolean isRetry() {
      return firstAttemptTime != 0;
    }

    /**
     * Whether a transaction would do the same. It can spare no value that the writer has missed.
     */
    boolean mayBeTransaction() {
      return past == null && !isRetry() && !update.traits().has(Trait.READS_SNAPSHOT);
    }

    /** Of several writes to one key only the last is left, in the place of the first. */
    public static List<Write> lastOfEachKey(List<Write> writes) {
      if (writes.size() < 2) {
        return writes;
      }
      Map<Key, Write> last = new LinkedHashMap<>();
      for (Write write : writes) {
        last.put(write.keys.get(0), write);
      }
      return new ArrayList<>(last.values());
    }
  }

  /**
   * Carries out several plans, and makes one reply of theirs. They are atomic only if several of
   * their keys are transactional. If one fails all do, and the error says how many were carried
   * out.
   *
   * @param participle what was done to the keys, for that error
   * @param isDeletion whether it is a DEL, which is not refused for its size
   */
  record Each(List<? extends Single> parts, Join join, String participle, boolean isDeletion)
      implements Plan {
    /** No more parts are under way at once: they would only wait in the queues of the peers. */
    public static final int AT_ONCE = 64;

    public Each(List<? extends Single> parts, Join join, String participle) {
      this(parts, join, participle, false);
    }

    boolean isRetry() {
      return parts.get(0) instanceof Write write && write.isRetry();
    }

    /** The reply of a single part needs no joining, unless an array is wanted. */
    boolean needsJoin() {
      return parts.size() != 1 || join == Join.ARRAY;
    }

    /** Whether it only notes versions, as WATCH does, and shows the client nothing of the keys. */
    boolean isWatch() {
      return join == Join.OK && parts.stream().allMatch(Read.class::isInstance);
    }

    /**
     * What is answered.
     *
     * @param replies of the parts; null for one that was not begun, because the reply is an array
     *     that grew too large
     */
    public Reply join(@Nullable Reply[] replies) {
      Reply.Error first = null;
      int done = 0;
      long sum = 0;
      for (Reply reply : replies) {
        if (reply instanceof Reply.Error error) {
          first = first == null ? error : first;
        } else if (reply != null) {
          done++;
          sum += reply instanceof Reply.Int number ? number.value() : 0;
        }
      }
      if (first != null) {
        String beside = "; " + done + " of " + replies.length + " keys were " + participle;
        return replies.length == 1 ? first : new Reply.Error(first.text() + beside);
      }
      return switch (join) {
        case ARRAY -> new Reply.Array(Arrays.asList(replies));
        case SUM -> Reply.integer(sum);
        case OK -> Reply.OK;
      };
    }
  }

  /** How several replies become one. */
  enum Join {
    /** An array of all. */
    ARRAY,
    /** The sum of the integers. */
    SUM,
    /** OK. */
    OK
  }

  /**
   * Reads several keys, as {@link Each} does, and makes one reply of what they hold together.
   *
   * @param begin makes what takes it, anew for each time that the plan is carried out
   */
  record Combine(List<Key> keys, Supplier<Combination> begin) implements Plan {}

  /** Makes one reply of what several keys hold. Need not keep it, so that it does not pile up. */
  interface Combination {
    /**
     * Takes what a key holds. Called once for each key, one at a time, in any order and on any
     * thread.
     *
     * @param index of the key in the plan
     */
    void take(int index, Reading reading);

    /** Called after all keys have been read; not if one could not be. */
    Reply reply();
  }

  /**
   * Carries out one plan, and then what follows from its reply. Others' commands may come between.
   *
   * @param atOnce what is done instead in a transaction, which has only one step
   */
  record Steps(Single first, Sequel sequel, Single atOnce) implements Plan {
    /** For a first step that does it all in a transaction. */
    public Steps(Single first, Sequel sequel) {
      this(first, sequel, first);
    }

    boolean beginsAsInTransaction() {
      return first == atOnce;
    }
  }

  /**
   * Reads a key, and then refines the reply with what other nodes know. In a transaction that
   * happens after the commit.
   *
   * @param cautious what is done instead after a script in the same transaction, whose effects the
   *     plan could not foresee
   */
  record Refined(Read read, Function<Reply, Task> refine, Read cautious) implements Plan {}

  /** What follows a step. Called on any thread. */
  @FunctionalInterface
  interface Sequel {
    /** Null if this result has the command's reply. */
    @Nullable Plan after(UpdateResult result);
  }

  /**
   * A reply that is too large to be kept in memory, and is fetched as the client takes it.
   *
   * @param empty an array, set or map: what it would be without its items. Or a bulk string: then
   *     the items are bytes, each page is a bulk string, and no line end follows, as after SYNC
   * @param count of its items; of a map, keys and values
   * @param page answers an array of one or more items from an index on, the same each time
   * @param release a {@link Single} or a {@link Local}, carried out when no more pages are wanted
   */
  record Pages(Reply empty, long count, LongFunction<? extends Plan> page, Plan release)
      implements Plan {
    /** About the size of a full page; a single item can be longer. */
    public static final int PAGE_BYTES = ClusterThreshold.PAGE_BYTES.standard();
  }

  /**
   * Finds out in the background which plan to carry out. Not for transactions or scripts.
   *
   * @param begin is given what takes that plan: once, on any thread
   */
  record Deferred(Consumer<Consumer<Plan>> begin) implements Plan {}

  /** Answers this, and does nothing. */
  static Plan answering(Reply reply) {
    return new Local(() -> reply);
  }

  /** Is answered at once, by this node alone. */
  record Local(Answer answer) implements Plan {
    /** Carries it out. */
    public Reply reply() {
      try {
        return answer.get();
      } catch (ReplyException refused) {
        return refused.reply();
      }
    }
  }

  /** Does what there is to do, and answers. */
  @FunctionalInterface
  interface Answer {
    /**
     * @throws ReplyException if the command is refused after all
     */
    Reply get() throws ReplyException;
  }

  /** The error that a command got in place of a plan. */
  record Refusal(Reply error) implements Answer {
    @Override
    public Reply get() {
      return error;
    }

    /** Whether the reason is that the node did not serve at that moment. */
    public boolean isClusterDown() {
      return error instanceof Reply.Error refused && refused.text().startsWith("CLUSTERDOWN ");
    }
  }

  /** Shows the time: in a transaction its instant, and otherwise that of the clock. */
  record TimedAnswer(LongSupplier clock, LongFunction<Reply> at) implements Answer {
    @Override
    public Reply get() {
      return at.apply(clock.getAsLong());
    }
  }

  /**
   * Anything else that takes time, because it concerns all keys, say, or other loops of this node.
   *
   * @param begin begins it, and is given what takes the reply: once, on any thread
   */
  record Task(Consumer<Consumer<Reply>> begin) implements Plan {}

  /**
   * Waits for something, for as long as the client has said.
   *
   * @param atOnce what is done instead in a transaction, where nothing may wait
   * @param supply a query for how many such commands can be served now without passing a blocked
   *     client; null if the command cannot be in a batch
   */
  record Waiting(Task task, Plan atOnce, @Nullable Write supply) implements Plan {
    public Waiting(Task task, Plan atOnce) {
      this(task, atOnce, null);
    }
  }

  /**
   * Runs a script.
   *
   * @param write what is done instead in a transaction; it may have no key
   * @param asStep the update of that write as it is sent to a coordinator that probably knows the
   *     script; null if the script is known to need a transaction
   * @param isShortAlone whether it tries the short path if it runs alone
   * @param ending follows the result of that write, once it is stored
   * @param runner for a transaction in which the script cannot take the short path
   */
  record Script(
      Task alone,
      Write write,
      @Nullable CommandUpdate asStep,
      boolean isShortAlone,
      Function<UpdateResult, Task> ending,
      ScriptRunner runner)
      implements Plan {}

  /** Runs the steps of a transaction on a script thread, where its scripts can wait. */
  @FunctionalInterface
  interface ScriptRunner {
    /**
     * @param w as for a {@link Write}
     * @param batch null unless the steps are a batch of independent commands. That may end before
     *     any command, and does not wait for a blocked key
     * @param done gets the {@code Sequence} of their results, or the result that has ended the
     *     transaction; on the connection's loop
     */
    ScriptRun run(
        List<Write> steps, int w, @Nullable CommandArrivals batch, Consumer<UpdateResult> done);
  }

  /** A transaction that a {@link ScriptRunner} has started. */
  interface ScriptRun {
    /** Appends a step unless a run has begun, whose time would lie before the step's arrival. */
    boolean tryAppend(Write step);

    /** After the result: the step whose script was killed or has run out of time; -1 if none. */
    int stoppedStep();

    /** After the result: whether a script has used a key that it had not declared. */
    boolean hasUsedUndeclaredKeys();
  }
}
