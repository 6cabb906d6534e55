package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.cartwheel.server.settings.SettingTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The reference and the sample configuration agree with the tables in the code. */
class ReferenceTest {
  private static final Path CHECKOUT = Path.of("..");

  @ParameterizedTest
  @EnumSource(Reference.class)
  void generatedPage_isCurrent(Reference page) throws IOException {
    String written = Files.readString(page.fileIn(CHECKOUT));
    assertIterableEquals(
        page.regenerate(written).lines().toList(),
        written.lines().toList(),
        page.fileIn(CHECKOUT) + " is stale; run deploy/bin/reference");
  }

  @Test
  void shippedConfiguration_setsOnlyWhatTheTableHas() throws IOException {
    Set<String> known = new TreeSet<>(List.of("cartwheel", "keyspaces", "default"));
    SettingTable.ALL.forEach(setting -> known.addAll(List.of(setting.name().split("\\."))));
    SettingTable.KEYSPACE.forEach(setting -> known.add(setting.name()));
    List<String> unknown = new ArrayList<>();
    for (String line : Files.readAllLines(CHECKOUT.resolve("deploy/conf/cartwheel.conf"))) {
      String word = line.replace("// ", "").strip().split("[ =]", 2)[0];
      if (!word.matches("|[#}\"].*") && !known.containsAll(List.of(word.split("\\.")))) {
        unknown.add(line);
      }
    }
    assertEquals(List.of(), unknown);
  }
}
