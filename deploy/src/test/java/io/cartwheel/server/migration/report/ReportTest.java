package io.cartwheel.server.migration.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportTest {
  private static final byte[] BINARY = {'a', ' ', '%', '+', '\n', (byte) 0xff};

  @Test
  void problem_survivesTheStatus_andShowsABinaryKeyInBase64() {
    Status status = new Status();
    status.summary().put("state", "done");
    new Problem(Problem.Reason.TOO_LARGE, 3, BINARY, "a \"b\"=c").describe(status.addLine());

    Problem read = Problem.of(Status.parse(status.toString()).lines("problem").get(0));

    assertEquals(
        "{\"problem\":\"too-large\",\"db\":3,\"key_base64\":\"YSAlKwr/\",\"detail\":\"a \\\"b\\\"=c\"}",
        read.toJson());
  }

  @Test
  void keyThatFailsAgain_isReportedOnce_butEachFailedCommandCounts() {
    List<Problem> told = new ArrayList<>();
    Report report = new Report(told::add, warning -> {});

    for (int i = 0; i < 3; i++) {
      report.add(new Problem(Problem.Reason.SIBLINGS, 0, BINARY, "2"));
      report.add(new Problem(Problem.Reason.COMMAND, 0, BINARY, "X"));
    }

    assertEquals(2, told.size());
    assertEquals(4, report.problemCount());
  }

  @Test
  void timeLeft_followsFromTheShareThatIsDone() {
    StageMeter stage = new StageMeter("copying", 400, true);
    stage.advance(500, 100);

    assertEquals(
        "stage=copying keys=500 keys-total=2000 elements=0 percent=25 keys-per-second=50"
            + " seconds-left=30",
        stage.progress(10_000).describe(new Status.Line()).toString());
  }

  @Test
  void largeKeyOfAFile_countsAsFarAsItIsWritten_thoughAllIsRead() {
    StageMeter stage = new StageMeter("copying", 1_000, true);
    stage.advance(10, 200);
    stage.advanceElements(1, 0);
    stage.advance(0, 600);
    stage.advanceElements(99, 0);
    assertEquals(0.2, stage.progress(0).share());

    stage.advanceElements(0, 50);
    assertEquals(0.5, stage.progress(0).share());

    stage.advanceElements(0, 50);
    assertEquals(0.8, stage.progress(0).share());
  }

  @Test
  void largeKeyOfAServer_isFurtherWork_thatShrinksAsItIsWritten() {
    StageMeter stage = new StageMeter("copying", 100, false);
    stage.advance(50, 50);
    stage.advanceElements(400, 0);
    assertEquals(0.25, stage.progress(0).share());

    stage.advanceElements(0, 200);
    assertEquals(0.5, stage.progress(0).share());
    assertEquals(200, stage.progress(0).elements());
    assertEquals(100, stage.progress(0).estimatedKeys());
  }
}
