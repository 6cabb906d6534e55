package io.cartwheel.server.migration.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.server.client.FakeRedis;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.DryRunSink;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class ShardTest {
  private static final int MEGABYTE = 1 << 20;
  private static final Shard.Options OPTIONS =
      new Shard.Options(Selection.ALL, 4 * MEGABYTE, false, 0);

  private final List<Problem> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final Report report = new Report(problems::add, warnings::add);

  /** The cursor and the count of each SSCAN. */
  private final List<String> scans = new CopyOnWriteArrayList<>();

  /** Reads a large set whose only page has, for a count, so many members of 3 MB. */
  private void readSet(IntUnaryOperator members) throws IOException {
    String member = "\r\n$" + 3 * MEGABYTE + "\r\n" + "x".repeat(3 * MEGABYTE);
    try (FakeRedis server =
            new FakeRedis(words ->
                switch (words.get(0)) {
                  case "INFO" -> "+";
                  case "TYPE" -> "+set";
                  case "SCARD" -> ":5000";
                  case "PEXPIRETIME" -> words.size() == 1 ? "-ERR arguments" : ":-1";
                  case "SSCAN" -> {
                    scans.add(words.get(2) + " " + words.get(4));
                    int count = members.applyAsInt(Integer.parseInt(words.get(4)));
                    yield "*2\r\n$1\r\n0\r\n*" + count + member.repeat(count);
                  }
                  default -> "+OK";
                });
        Shard shard = Shard.open(server.url(), OPTIONS)) {
      Transfer transfer = new Transfer(new DryRunSink(1, report), report);
      shard.read(0, List.of(new byte[] {'k'}), key -> transfer.copy(key, OnConflict.KEEP));
    }
  }

  @Test
  void pageThatIsTooLongToHold_isFetchedAgainWithOneElement() throws IOException {
    readSet(count -> count);

    assertEquals(List.of("0 8", "0 1"), scans);
    assertEquals(1, report.count(Report.Outcome.WRITTEN));
  }

  @Test
  void keyWhoseSmallestPageIsTooLong_isReported() throws IOException {
    readSet(count -> 6);

    assertEquals(
        List.of(Problem.Reason.TOO_LARGE), problems.stream().map(Problem::reason).toList());
    assertEquals(0, report.count(Report.Outcome.WRITTEN));
  }

  @Test
  void librariesThatMayNotBeRead_giveAWarning_butAServerWithoutFunctionsDoesNot()
      throws IOException {
    for (String error : List.of("-ERR unknown command 'FUNCTION'", "-NOPERM no")) {
      try (FakeRedis server = new FakeRedis(words -> words.contains("FUNCTION") ? error : "+");
          Shard shard = Shard.open(server.url(), OPTIONS)) {
        assertEquals(List.of(), shard.libraries(report));
      }
    }

    assertEquals(List.of("any libraries of functions are left out: NOPERM no"), warnings);
  }

  @Test
  void scanThatIsRefused_saysWhy_andLetsOtherWorkRun() throws IOException {
    Iterator<String> pages = List.of("-NOQUORUM too few", "*2\r\n$1\r\n0\r\n*0").iterator();
    List<String> obstacles = new ArrayList<>();
    try (FakeRedis server = new FakeRedis(words -> words.contains("SCAN") ? pages.next() : "+");
        Shard shard = Shard.open(server.url(), OPTIONS)) {
      shard.scan(0, report, () -> obstacles.add(report.obstacle()), names -> {});
    }

    assertEquals(List.of("SCAN answers: NOQUORUM too few"), obstacles);
    assertEquals("", report.obstacle());
  }
}
