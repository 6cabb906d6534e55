package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.message.FetchMessages;
import io.cartwheel.cluster.message.FetchMessages.Content;
import io.cartwheel.cluster.message.FetchMessages.FetchResult;
import io.cartwheel.cluster.message.FetchMessages.LockAndFetch;
import io.cartwheel.cluster.message.FetchMessages.LockedAndFetched;
import io.cartwheel.cluster.message.FetchMessages.PackedRows;
import io.cartwheel.cluster.message.FetchMessages.PlainRow;
import io.cartwheel.cluster.message.FetchMessages.Snapshot;
import io.cartwheel.cluster.message.TransactionMessages.Granted;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.version.Dot;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The reply to a gateway's claims brings the keys. */
@Tag("slow")
class LockAndFetchTest extends WiretapFixture {
  @Test
  void smallKeys_comeWithoutASnapshot_andAllOwnersSwapAPack() {
    InlineClient client = startTapped().expect("HSET h a 1", ":1").expect("SET s 1", "+OK");
    pass(100);
    long swapped = countAtMembers("storage.packs.swapped");

    client.expect("HINCRBY h a 2", ":3");
    assertInstanceOf(PackedRows.class, lastContent());
    client.expect("INCR s", ":2");
    assertInstanceOf(PlainRow.class, lastContent());
    pass(100);

    assertEquals(3, countAtMembers("storage.packs.swapped") - swapped);
    assertEquals(List.of(), sent(Granted.class));
    simulation.nodes.forEach(member -> at(member).expect("HGET h a", "$1 3"));
  }

  @Test
  void largeCollection_comesAsASnapshot_inTheSameRoundTrip() {
    String items = IntStream.range(0, 200).mapToObj(i -> " " + i).collect(Collectors.joining());
    InlineClient client = startTapped().expect("RPUSH list" + items, ":200");
    pass(100);

    assertEquals(2, roundTripsOf(() -> client.expect("RPUSH list last", ":201")));

    assertInstanceOf(Snapshot.class, lastContent());
    assertEquals(List.of(), sent(Granted.class));
  }

  @Test
  void valueThatNoCommandReads_staysAtItsOwner() {
    InlineClient client = startTapped().expect("SETRANGE s 9999 x", ":10000");
    pass(100);

    client.expect("SET s short", "+OK");

    assertFalse(assertInstanceOf(PlainRow.class, lastContent()).row().isWhole());
  }

  @Test
  void keysThatDoNotFitIntoTheReply_areFetchedSingly() {
    InlineClient client = startTapped();
    List<String> keys = IntStream.range(0, 12).mapToObj(i -> "{s}" + i).toList();
    keys.forEach(key -> client.expect("SETRANGE " + key + " 49999 x", ":50000"));
    pass(100);
    traffic.clear();

    client.expect("MULTI", "+OK");
    keys.forEach(key -> client.expect("APPEND " + key + " y", "+QUEUED"));
    client.expect("EXEC", "*12" + " :50001".repeat(12));

    for (LockedAndFetched reply : sent(LockedAndFetched.class)) {
      long bytes = reply.results().stream().mapToLong(one -> one.content().sizeBytes()).sum();
      assertTrue(bytes <= FetchMessages.MAX_CONTENT_BYTES, bytes + " bytes");
    }
    assertEquals(5, contents().size());
    assertEquals(7, sent(Granted.class).size());
    keys.forEach(key -> at(member(0)).expect("GETRANGE " + key + " -2 -1", "$2 xy"));
  }

  @Test
  void repeatedClaim_getsTheSameActor() {
    InlineClient client = startTapped();
    drops = LockedAndFetched.class::isInstance;
    client.send("INCR n");
    pass(3);

    drops = message -> false;
    repeatClaim("n");

    assertEquals(":1", client.reply());
    assertEquals(2, contents().size());
    assertEquals(dotOf(contents().get(0)), dotOf(contents().get(1)));
  }

  @Test
  void repeatedClaimOfAKeyThatHasLeftTheCache_lendsNoSecondActor() {
    InlineClient client = startTapped().expect("SET n 1", "+OK");
    pass(100);
    traffic.clear();
    drops = LockedAndFetched.class::isInstance;
    client.send("INCR n");
    pass(3);
    for (int shard = 0; shard < simulation.setup.loops(); shard++) {
      NodeProbe.evictRecords(ownersOf("n").get(0).process().node(), shard, 16 << 20);
    }

    drops = message -> false;
    repeatClaim("n");

    assertEquals(":2", client.reply());
    assertEquals(1, contents().size());
    assertEquals(1, sent(Granted.class).size());
  }

  @Test
  void actorThatCameWithAKey_isRetiredIfTheLockBreaks() {
    InlineClient client = startTapped().expect("INCR n", ":1");
    Dot first = dotOf(lastContent());
    pass(100);
    drops = StoreRecord.class::isInstance;
    client.send("INCR n");
    pass(5);
    Dot inDoubt = dotOf(lastContent());
    assertEquals(new Dot(first.actor(), first.counter() + 1), inDoubt);

    gateway.kill();
    drops = message -> false;
    pass(15_000);
    gateway = startGateway();
    pass(3_000);
    traffic.clear();
    at(gateway).expect("INCR n", ":2");

    assertNotEquals(inDoubt.actor(), dotOf(lastContent()).actor());
  }

  private void repeatClaim(String key) {
    simulation.network.inject(
        gateway.address, ownersOf(key).get(0).address, sent(LockAndFetch.class).get(0));
  }

  private List<Content> contents() {
    return sent(LockedAndFetched.class).stream()
        .flatMap(reply -> reply.results().stream())
        .map(FetchResult::content)
        .filter(content -> !content.equals(Content.NONE))
        .toList();
  }

  private Content lastContent() {
    return contents().get(contents().size() - 1);
  }

  private static Dot dotOf(Content content) {
    return assertInstanceOf(PlainRow.class, content).dot();
  }
}
