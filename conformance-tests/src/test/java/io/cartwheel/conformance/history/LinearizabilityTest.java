package io.cartwheel.conformance.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinearizabilityTest {
  /** An operation is: begin, end, kind, argument, outcome, result. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | 0 9 SET a OK; 1 2 GET - OK; 3 4 GET - OK a
          false | 0 9 SET a OK; 1 2 GET - OK a; 3 4 GET - OK
          false | 0 1 SET a OK; 2 3 SET b OK; 4 5 GET - OK a
          true  | 0 1 SET a UNKNOWN; 2 3 SET b OK; 4 5 GET - OK a
          false | 0 1 SET a REFUSED; 4 5 GET - OK a
          false | 0 5 SETNX a OK 1; 1 4 SETNX b OK 1
          true  | 0 5 SETNX a OK 1; 1 4 SETNX b OK 1; 2 3 DEL - OK 1
          false | 0 5 INCR - OK 1; 1 4 INCR - OK 1
          true  | 0 1 INCR - UNKNOWN; 2 3 INCR - OK 1; 4 5 INCR - OK 3
          false | 0 1 INCR - UNKNOWN; 2 3 INCR - OK 3
          """)
  void history_isJudgedByItsOrders(boolean isLinearizable, String history) {
    List<Operation> operations =
        Stream.of(history.split("; "))
            .map(one -> Operation.parse(one.replaceFirst("[A-Z]+", "client node $0 k")))
            .toList();
    assertEquals(isLinearizable ? List.of() : List.of("k"), Linearizability.violations(operations));
  }
}
