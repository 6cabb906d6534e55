package io.cartwheel.server.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class FlushCheckTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "j:"              | default "j:m:" db2."j:" "k:" db2.default | 'j:m:', 'j:' DB 2
          db2."j:"          | default "j:" "j:m:" db3."j:x"            | 'j:m:'
          db2."j" db2."jm"  | default "jm"                             |
          default           | db1.default "c:"                         | 'default' DB 1, 'c:'
          "j:" "j:m:"       | default "j"                              |
          """)
  void keyspacesThatTakeKeysOfAKeptOne_areNamed(
      String kept, String flushed, @Nullable String named) {
    List<String> settings = new ArrayList<>();
    for (String name : kept.split(" ", -1)) {
      settings.addAll(List.of("keyspaces." + name, "n=3 flush=keep"));
    }
    for (String name : flushed.split(" ", -1)) {
      settings.addAll(List.of("keyspaces." + name, "n=3"));
    }

    List<Finding> findings = new FlushCheck(settings).findings();

    assertEquals(
        named == null ? List.of() : List.of(named),
        findings.stream().map(found -> found.problem().replaceFirst(".*within it: ", "")).toList());
  }
}
