package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * What one shard has asked its peers, by id, whichever of its parts asked. A reply finds whoever
 * awaits it, however late, until the call is closed; a second reply finds nobody. On the shard's
 * loop only.
 */
public final class Calls {
  /** Who awaits a reply. */
  public interface Answer {
    void onReply(NodeName from, Message.Reply reply);

    /**
     * The peer cannot be reached any more and has not replied; it may have done what it was asked.
     * The call stays open: a reply may yet come over another connection.
     */
    default void onDisconnected(long id, NodeName peer) {}

    /** Whether the call stays open after this reply, because the answer comes in parts. */
    default boolean awaitsMoreThan(Message.Reply reply) {
      return false;
    }
  }

  /**
   * Awaits a reply that comes as soon as the peer gets round to it, so that the time it takes shows
   * how busy the peer is.
   */
  public interface TimedAnswer extends Answer {}

  private record Call(NodeName to, Answer answer, long openedNanos) {}

  /** As many as are usually open at once, and more; a power of two. */
  private static final int RECENT = 4_096;

  /** The number of no call; a defective peer may reply to it. */
  private static final long NONE = 0;

  /**
   * The open calls, each at the place that its number gives; {@link #NONE} for none. So a call
   * costs no object of its own.
   */
  private final long[] numbers = new long[RECENT];

  private final NodeName[] peers = new NodeName[RECENT];
  private final Answer[] answers = new Answer[RECENT];
  private final long[] openedNanos = new long[RECENT];

  /** Those that were still open when the numbers had come round. */
  private final Map<Long, Call> lasting = new LinkedHashMap<>();

  private int recent;

  private final Ring ring;
  private final int shard;
  private final Sender sender;
  private final LongSupplier nanos;
  private final DeferredCalls deferred;
  private LongConsumer onTook = took -> {};
  private long sequence;

  /**
   * @param firstNumber drawn at every start of the process: a reply to a request of the previous
   *     process must find nothing here
   * @param nanos a monotonic clock
   */
  Calls(Ring ring, int shard, Sender sender, long firstNumber, LongSupplier nanos, EventLoop loop) {
    this.deferred = new DeferredCalls(loop);
    this.ring = ring;
    this.shard = shard;
    this.sender = sender;
    this.sequence = firstNumber;
    this.nanos = nanos;
  }

  /**
   * Tells {@code listener} how long each reply of another node took that a {@link TimedAnswer}
   * awaited, in nanoseconds.
   */
  public void listen(LongConsumer listener) {
    onTook = listener;
  }

  /**
   * Asks a peer.
   *
   * @param question makes the message from the id that the reply will bear
   * @return that id; 0 if the question certainly was not sent, and nobody will reply
   */
  public long ask(NodeName to, LongFunction<Message> question, Answer answer) {
    deferred.sendTo(to);
    long id = nextId();
    if (!sender.send(shard, to, question.apply(id))) {
      return 0;
    }
    open(to, answer);
    return id;
  }

  /** Opens a call whose question travels within another message; returns the id for its reply. */
  public long expect(NodeName from, Answer answer) {
    long id = nextId();
    open(from, answer);
    return id;
  }

  private void open(NodeName to, Answer answer) {
    int place = placeOf(sequence);
    if (numbers[place] != NONE) {
      lasting.put(numbers[place], callAt(place));
      clear(place);
    }
    numbers[place] = sequence;
    peers[place] = to;
    answers[place] = answer;
    openedNanos[place] = nanos.getAsLong();
    recent++;
  }

  /** Tells a peer something; if there is a reply, nobody awaits it. */
  // A message that was not sent is as good as one lost on its way.
  @SuppressWarnings("CheckReturnValue")
  public void tell(NodeName to, LongFunction<Message> message) {
    deferred.sendTo(to);
    sender.send(shard, to, message.apply(nextId()));
  }

  /** Has a call made later, as {@link DeferredCalls} describes. */
  public void defer(NodeName to, Runnable call) {
    deferred.add(to, call);
  }

  private long nextId() {
    return ++sequence << Message.SHARD_BITS | shard;
  }

  private static int placeOf(long number) {
    return (int) number & (RECENT - 1);
  }

  private Call callAt(int place) {
    return new Call(peers[place], answers[place], openedNanos[place]);
  }

  @SuppressWarnings("NullAway") // What is not open holds nothing.
  private void clear(int place) {
    numbers[place] = NONE;
    peers[place] = null;
    answers[place] = null;
    recent--;
  }

  /** The reply is no longer wanted. */
  public void close(long id) {
    long number = id >>> Message.SHARD_BITS;
    int place = placeOf(number);
    if (number != NONE && numbers[place] == number) {
      clear(place);
    } else if (!lasting.isEmpty()) {
      lasting.remove(number);
    }
  }

  /** How many calls are open. */
  public int size() {
    return recent + lasting.size();
  }

  /** A reply has come; it is ignored if nobody awaits it. */
  public void onReply(NodeName from, Message.Reply reply) {
    if (reply.shard() != shard) {
      // A defective peer has sent it together with ours.
      return;
    }
    long number = reply.id() >>> Message.SHARD_BITS;
    int place = placeOf(number);
    if (number != NONE && numbers[place] == number) {
      if (peers[place].equals(from)) {
        Answer answer = answers[place];
        long opened = openedNanos[place];
        if (!answer.awaitsMoreThan(reply)) {
          clear(place);
        }
        answer(from, reply, answer, opened);
      }
    } else if (!lasting.isEmpty()) {
      Call call = lasting.get(number);
      if (call != null && call.to.equals(from)) {
        if (!call.answer.awaitsMoreThan(reply)) {
          lasting.remove(number);
        }
        answer(from, reply, call.answer, call.openedNanos);
      }
    }
  }

  private void answer(NodeName from, Message.Reply reply, Answer answer, long opened) {
    if (answer instanceof TimedAnswer && !from.equals(ring.self())) {
      onTook.accept(nanos.getAsLong() - opened);
    }
    deliver(from, reply, answer);
  }

  /**
   * Hands a reply, or one part of it, to its caller. The entry that a {@link Message.StaleEpoch}
   * brings is in the ring by then, so the caller only has to look the owners up again.
   */
  public void deliver(NodeName from, Message.Reply reply, Answer answer) {
    if (reply instanceof Message.StaleEpoch stale) {
      ring.learn(stale.partition(), stale.entry());
    }
    answer.onReply(from, reply);
  }

  /** A peer cannot be reached any more. */
  public void onDisconnected(NodeName peer) {
    TreeMap<Long, Answer> lost = new TreeMap<>();
    lasting.forEach((number, call) -> {
      if (call.to.equals(peer)) {
        lost.put(number, call.answer);
      }
    });
    for (int place = 0; place < RECENT; place++) {
      if (numbers[place] != NONE && peers[place].equals(peer)) {
        lost.put(numbers[place], answers[place]);
      }
    }
    lost.forEach((number, answer) -> {
      if (numbers[placeOf(number)] == number || lasting.containsKey(number)) {
        answer.onDisconnected(number << Message.SHARD_BITS | shard, peer);
      }
    });
  }
}
