package io.cartwheel.resp.command.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportPlansTest {
  @Test
  void failedRendering_isAnErrorReply_andDoesNotReachTheLoop() {
    List<Reply> replies = new ArrayList<>();

    for (String figure : List.of("0,5", "7")) {
      ReportPlans.<String>of(to -> to.accept(figure), text -> Reply.integer(Long.parseLong(text)))
          .begin()
          .accept(replies::add);
    }

    assertEquals(List.of(Reply.err("internal error"), Reply.integer(7)), replies);
  }
}
