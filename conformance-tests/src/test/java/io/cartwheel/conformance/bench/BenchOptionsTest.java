package io.cartwheel.conformance.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.bench.Arguments.WrongUsageException;
import io.cartwheel.conformance.bench.uses.Use;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BenchOptionsTest {
  private static BenchOptions parse(String words) {
    return BenchOptions.parse(List.of(words.split(" ", -1)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--against main --only tls",
        "--delay 1 --only peers",
        "--delay 0.5",
        "--only latency,speed",
        "--nodes 0",
        "--nodes 1,x",
        "--seconds 0",
        "--seconds 1e3",
        "--uses get,frob",
        "--promises all",
        "--fsync never"
      })
  void wrongWords_areToldWithWhatIsAllowed(String words) {
    String message = assertThrows(WrongUsageException.class, () -> parse(words)).getMessage();
    assertTrue(message.contains("; allowed: "), message);
  }

  @Test
  void unknownOption_orOneWithoutItsValue_isTold() {
    for (String unknown : List.of("--frob", "--only=tls")) {
      String message = assertThrows(WrongUsageException.class, () -> parse(unknown)).getMessage();
      assertTrue(message.contains(unknown), message);
    }
    assertThrows(WrongUsageException.class, () -> parse("--quick --rounds"));
  }

  @Test
  void everyOptionOfTheHelp_isTaken() {
    List<String> options =
        Pattern.compile("(?m)^ {6}(--[a-z-]+)( [A-Z])?")
            .matcher(Arguments.help(new BenchCommandLine()))
            .results()
            .map(option -> option.group(1) + (option.group(2) == null ? "" : " 1"))
            .toList();
    assertEquals(28, options.size());
    for (String option : options) {
      // A number is wrong for some, but none is unknown.
      try {
        parse(option);
      } catch (WrongUsageException e) {
        assertTrue(
            e.getMessage().matches("option " + option.split(" ", -1)[0] + " is .*"),
            e.getMessage());
      }
    }
  }

  @Test
  void listOfALoad_replacesItsDefault() {
    LoadOptions options = LoadOptions.parse(List.of("--pipeline", "4,8", "--running", "7001"));
    assertEquals(List.of(4, 8), options.pipelines());
    assertEquals(List.of(50), options.connections());
    assertFalse(options.redis());
  }

  @Test
  void rates_areThoseGivenOrSharesOfWhatIsPossible() {
    assertEquals(List.of(100L, 2000L), parse("--rates 2000,100").rates(10));
    assertEquals(List.of(250L, 500L), parse("--nodes 1").rates(1000));
    assertEquals(List.of(500L), parse("--quick").rates(1000));
  }

  @Test
  void quickRun_leavesOutWhatTakesLong_unlessItsPartIsNamed() {
    assertFalse(parse("--quick").thorough());
    assertFalse(parse("--quick").parts().contains("footprint"));
    assertTrue(parse("--quick --only latency").thorough());
    assertTrue(parse("--rounds 1").parts().contains("footprint"));
  }

  @Test
  void uses_areChosenByName_withOrWithoutTheirSize() {
    assertEquals(
        List.of("get", "hget-large", "zadd-small", "zadd-large"),
        parse("--uses zadd,get,hget-large").uses().stream().map(Use::name).toList());
  }

  @Test
  void firstPromise_isThatOfTheDefaultSetup() {
    assertEquals(List.of(), parse("--only uses").promises().getFirst().initOptions());
    assertEquals(
        List.of("--fsync=everysec"),
        parse("--promises everysec").promises().getFirst().initOptions());
  }

  @Test
  void largeValues_haveFewerKeys() {
    BenchOptions options = parse("--keys 100000");
    assertEquals(100_000, options.workload(100).keys());
    assertEquals(10_240, options.workload(4096).keys());
  }
}
