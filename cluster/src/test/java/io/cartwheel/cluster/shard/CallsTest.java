package io.cartwheel.cluster.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallsTest {
  private static final NodeName SELF = new NodeName("a");
  private static final NodeName PEER = new NodeName("b");

  /** More than are kept in place. */
  private static final int MANY = 5_000;

  private final Calls calls =
      new Calls(
          new FakeRing(SELF, null, OneShard.KEYSPACES),
          1,
          (shard, to, message) -> true,
          7,
          () -> 0,
          new SimulatedTime(1).newLoop());
  private final List<String> heard = new ArrayList<>();

  private long ask(String name) {
    return calls.ask(
        PEER,
        id -> new Message.Overloaded(id),
        new Calls.Answer() {
          @Override
          public void onReply(NodeName from, Message.Reply reply) {
            heard.add(name + " replied");
          }

          @Override
          public void onDisconnected(long id, NodeName peer) {
            heard.add(name + " lost");
          }
        });
  }

  private void reply(NodeName from, long id) {
    calls.onReply(from, new Message.Overloaded(id));
  }

  @Test
  void reply_isHeardOnce_fromWhoWasAsked() {
    long id = ask("one");
    reply(SELF, id);
    assertEquals(List.of(), heard);
    reply(PEER, id);
    reply(PEER, id);
    assertEquals(List.of("one replied"), heard);
    assertEquals(0, calls.size());
  }

  @Test
  void callThatIsOpenForLong_isHeardAllTheSame() {
    long first = ask("first");
    long second = ask("second");
    for (int i = 0; i < MANY; i++) {
      calls.close(ask("other"));
    }
    assertEquals(2, calls.size());
    reply(PEER, first);
    calls.onDisconnected(PEER);
    calls.close(second);
    reply(PEER, second);
    assertEquals(List.of("first replied", "second lost"), heard);
    assertEquals(0, calls.size());
  }

  @Test
  void replyToNothing_isIgnored() {
    reply(PEER, 0);
    reply(PEER, 1);
    calls.close(0);
    assertEquals(List.of(), heard);
    assertEquals(0, calls.size());
  }
}
