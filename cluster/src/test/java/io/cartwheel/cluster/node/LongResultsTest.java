package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class LongResultsTest extends OneCollection {
  private static final int QUERIES = 40;
  private static final int RESULT_BYTES = 1 << 20;

  private int executed;
  private int answered;
  private int mostUnanswered;

  @Test
  void crowdOfQueriesWithLongResults_takesTurns() {
    start(3);
    fill(0, 1);
    TestUpdate longResult =
        new TestUpdate.OfElements() {
          @Override
          public byte[] run(List<Draft> keys, List<Event> events) {
            mostUnanswered = Math.max(mostUnanswered, ++executed - answered);
            return new byte[RESULT_BYTES];
          }

          @Override
          public byte[] encode() {
            throw new AssertionError("the query has left its coordinator");
          }
        };

    for (int i = 0; i < QUERIES; i++) {
      nodes
          .get(0)
          .node
          .coordinator()
          .query(
              new QueryRequest<>(
                  List.of(TestUpdates.key(KEY)), longResult, QueryRequest.COORDINATOR),
              result -> {
                assertNull(result.failure());
                answered++;
              });
    }
    cluster.await(() -> answered == QUERIES, "all answers");

    assertTrue(mostUnanswered <= 4, mostUnanswered + " results at once");
  }
}
