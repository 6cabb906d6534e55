package io.cartwheel.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PipelineTest {
  private final List<String> results = new ArrayList<>();

  @Test
  void tasksOverlap_andResultsKeepTheirOrder() throws IOException {
    CompletableFuture<String> gate = new CompletableFuture<>();
    try (Pipeline<String> pipeline = new Pipeline<>(2, results::add)) {
      pipeline.submit(0, gate::join);
      pipeline.submit(0, () -> gate.complete("first") ? "second" : "");
      assertEquals(List.of(), results);
      pipeline.submit(0, () -> "third");
      assertEquals(List.of("first"), results);
      pipeline.submit(Integer.MAX_VALUE, () -> "alone after " + results.size());
    }
    assertEquals(List.of("first", "second", "third", "alone after 3"), results);
  }

  @Test
  void failure_isThrown_andCloseWaitsForTheOtherTasks() throws IOException {
    CompletableFuture<String> gate = new CompletableFuture<>();
    try (Pipeline<String> pipeline = new Pipeline<>(2, results::add)) {
      pipeline.submit(
          0,
          () -> {
            throw new IOException("refused");
          });
      pipeline.submit(0, gate::join);
      assertEquals("refused", assertThrows(IOException.class, pipeline::finish).getMessage());
      gate.completeOnTimeout("late", 50, TimeUnit.MILLISECONDS);
    }
    assertTrue(gate.isDone());
    assertEquals(List.of(), results);
  }
}
