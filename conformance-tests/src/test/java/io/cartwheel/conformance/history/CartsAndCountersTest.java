package io.cartwheel.conformance.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Good and bad histories of carts and counters; and that histories survive their files. */
class CartsAndCountersTest {
  private static final String ADDED =
      """
      10 20 c1 n0 ADD cart:1 a OK
      12 22 c2 n1 ADD cart:1 b UNKNOWN
      14 24 c3 n1 ADD cart:1 c REFUSED -BUSY
      """;

  private static final String COUNTED =
      """
      10 20 c1 n0 INCR counter:1 - OK 1
      30 40 c1 n0 INCR counter:1 - OK 2
      32 42 c2 n0 INCR counter:1 - UNKNOWN
      34 44 c3 n0 INCR counter:1 - REFUSED -BUSY
      """;

  private static void expectGood(String... texts) {
    assertEquals(List.of(), Judge.violations(parse(texts)));
  }

  private static void expectBad(String words, String... texts) {
    List<String> violations = Judge.violations(parse(texts));
    assertEquals(1, violations.size(), violations.toString());
    assertTrue(violations.get(0).contains(words), violations.get(0));
  }

  private static History parse(String... texts) {
    return History.parse(String.join("\n", texts).lines().toList());
  }

  @Test
  void cartHasWhatWasAcknowledged_andPerhapsWhatIsUnknown() {
    expectGood(ADDED, "30 40 c4 n2 GET cart:1 - OK a");
    expectGood(ADDED, "30 40 c4 n2 GET cart:1 - OK a,b");
    expectGood(ADDED, "30 40 c4 n2 GET cart:1 - OK a b");
    expectGood(ADDED, "15 40 c4 n2 GET cart:1 - OK");
    expectGood("1 5 c4 n2 GET cart:1 - OK", ADDED);
    expectBad("an addition is lost", ADDED, "30 40 c4 n2 GET cart:1 - OK b");
    expectBad("an addition is lost", ADDED, "30 40 c4 n2 GET cart:1 - OK");
    expectBad("an addition is lost", "fault 1 99 CUT", ADDED, "30 40 c4 n2 GET cart:1 - OK");
    expectBad("'c' was not added", ADDED, "30 40 c4 n2 GET cart:1 - OK a,c");
    expectBad("'a' was not added", "1 5 c4 n2 GET cart:1 - OK a", ADDED);
  }

  @Test
  void withFallbacks_writesMayBeMissedDuringAFault_butNotAfterIt() {
    String sloppy = "fallbacks\nfault 1 70 CUT";
    String set = "10 20 c1 n0 SET register:1 a OK";
    String deleted = "30 40 c1 n0 DEL register:1 - OK 1";

    expectGood(sloppy, ADDED, "50 60 c4 n2 GET cart:1 - OK");
    expectBad("an addition is lost", sloppy, ADDED, "80 90 c4 n2 GET cart:1 - OK");
    expectGood(sloppy, COUNTED, "50 60 c4 n2 INCR counter:1 - OK 2");
    expectBad("lost some", sloppy, COUNTED, "80 90 c4 n2 GET counter:1 - OK 1");
    expectBad("counted twice", sloppy, COUNTED, "50 60 c4 n2 GET counter:1 - OK 4");
    expectGood(sloppy, set, "50 60 c4 n2 GET register:1 - OK");
    expectBad("nothing is found", sloppy, set, "80 90 c4 n2 GET register:1 - OK");
    expectGood(sloppy, set, deleted, "80 90 c4 n2 GET register:1 - OK a");
    expectBad(
        "an overwritten value is read",
        sloppy,
        set,
        deleted,
        "72 74 c1 n0 SET register:1 b OK",
        "80 90 c4 n2 GET register:1 - OK a");
    assertEquals(parse(sloppy, set), History.parse(parse(sloppy, set).lines()));
  }

  @Test
  void counterIsBetweenWhatWasAcknowledged_andWhatHadBegun() {
    expectGood(COUNTED, "50 60 c4 n2 GET counter:1 - OK 2");
    expectGood(COUNTED, "50 60 c4 n2 GET counter:1 - OK 3");
    expectGood(COUNTED, "50 60 c4 n2 INCR counter:1 - OK 4");
    expectBad("lost some", COUNTED, "50 60 c4 n2 GET counter:1 - OK 1");
    expectBad("lost some", COUNTED, "50 60 c4 n2 GET counter:1 - OK");
    expectBad("counted twice", COUNTED, "50 60 c4 n2 GET counter:1 - OK 4");
    expectBad("counted twice", COUNTED, "50 60 c4 n2 INCR counter:1 - OK 5");
  }

  @Test
  void counterNeverGoesBack_andGivesNoNumberTwice() {
    expectBad(
        "went back",
        "5 90 c3 n0 INCR counter:1 - UNKNOWN",
        "6 90 c4 n0 INCR counter:1 - UNKNOWN",
        "10 20 c1 n0 INCR counter:1 - OK 3",
        "30 40 c2 n0 INCR counter:1 - OK 2");
    String together = "10 20 c1 n0 INCR counter:1 - OK 1\n15 25 c2 n1 INCR counter:1 - OK 1";
    expectBad("a number twice", together);
    expectGood("fault 1 12 CUT", together);
  }

  @Test
  void counterHasNoSiblings_evenInABrokenCluster() {
    String fault = "fault 1 12 CUT";
    expectBad("siblings", fault, COUNTED, "50 60 c4 n2 GET counter:1 - OK 1 1");
    expectBad("siblings", fault, COUNTED, "50 60 c4 n2 INCR counter:1 - REFUSED -CONFLICT");
  }

  @Test
  void historiesAreReadAsTheyWereWritten() {
    History history = parse("# a remark", "fault 1 99 CUT", ADDED, "", COUNTED);
    assertEquals(7, history.operations().size());
    assertEquals(1, history.faults().size());
    assertEquals(history, History.parse(history.lines()));
  }
}
