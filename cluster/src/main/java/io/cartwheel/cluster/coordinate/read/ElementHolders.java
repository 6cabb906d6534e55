package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.collection.Items;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Calls;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Finds the owners that hold the acknowledged writes of one collection. Its head does not tell:
 * each write brings a whole head, but only its own elements.
 *
 * <p>K owners had stored each write, so among any N - K + 1 one has it. If so many show the same
 * digest, at whatever moments from now on, the digest stands for all those writes. If no owner had
 * stored one, first no fallback may hold any element. It errs only towards too few.
 */
final class ElementHolders extends Operation implements Calls.Answer {
  /** Owners differ while the key is being written; they are asked so often. */
  private static final int MAX_ROUNDS = 5;

  private final Key key;
  private final Owners owners;
  private final int known;
  private final List<NodeName> asked;
  private final Consumer<Set<NodeName>> done;
  private final Map<Long, Set<NodeName>> byDigest = new TreeMap<>();
  private final Set<NodeName> holders = new TreeSet<>();
  private int awaited;

  /** 0 while fallbacks are asked. */
  private int round;

  /**
   * @param known K
   * @param asked some of the owners
   * @param done told once, and later
   */
  ElementHolders(
      RequestShard shard, Key key, int known, List<NodeName> asked, Consumer<Set<NodeName>> done) {
    super(shard);
    this.key = key;
    this.owners = shard.ring().ownersOf(key);
    this.known = known;
    this.asked = asked;
    this.done = done;
  }

  void start() {
    setTimer(shard.settings().replicaTimeoutNanos());
    if (known > 0 || owners.fallbacks().isEmpty()) {
      askOwners();
      return;
    }
    for (NodeName fallback : owners.fallbacks()) {
      for (boolean removed : List.of(false, true)) {
        ask(
            fallback,
            id ->
                new ReadMessages.CompareElements(
                    id, owners.partition(), owners.epoch(), key, Items.FIRST, Items.END, removed));
      }
    }
  }

  private void askOwners() {
    round++;
    for (NodeName owner : asked) {
      ask(owner, id -> new ReadMessages.CheckElements(id, owners.partition(), owners.epoch(), key));
    }
  }

  /** Whoever cannot be asked is awaited in vain. */
  private void ask(NodeName node, LongFunction<Message> question) {
    awaited++;
    call(node, this, question);
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    if (reply instanceof ReadMessages.ElementsChecked checked) {
      Set<NodeName> alike =
          byDigest.computeIfAbsent(checked.state().digest(), any -> new TreeSet<>());
      alike.add(from);
      if (alike.size() + Math.max(1, known) > owners.copies()) {
        holders.addAll(alike);
      }
    }
    awaited--;
    if ((round == 0 && !showsNothing(reply))
        || holders.size() == asked.size()
        || (awaited == 0 && round == MAX_ROUNDS)) {
      finish();
    } else if (awaited == 0) {
      askOwners();
    }
  }

  private static boolean showsNothing(Message.Reply reply) {
    return reply instanceof ReadMessages.ElementsCompared told && told.parts().isEmpty();
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    closeCall(id);
  }

  @Override
  protected void onTimer() {
    finish();
  }

  private void finish() {
    end();
    done.accept(holders);
  }
}
