package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Snapshots in which a module has saved data outside the keys. */
@Tag("slow")
class SearchInSnapshotTest extends GatewayFixture {
  private CliRun importWith(OneNode member, String moduleId) throws Exception {
    Path file = directory.resolve(moduleId + ".rdb");
    String header = HexFormat.of().formatHex("REDIS0011".getBytes(US_ASCII));
    String oneKey = "00016b0176ff0000000000000000";
    Files.write(file, HexFormat.of().parseHex(header + "f781" + moduleId + "0201020000" + oneKey));
    return CliRun.of("import --on-conflict replace --port " + member.port(), file);
  }

  @Test
  void searchIndexes_areAWarning_andOtherModulesDataIsAProblem() throws Exception {
    OneNode member = member();

    CliRun search = importWith(member, "7edfe29dd7b1d018"); // ft_index0

    assertEquals(0, search.code(), search.err());
    assertFinds("warning: Cartwheel has no search", search.err());
    assertEquals("v", ask(member, "GET k"));
    assertEquals(1, importWith(member, "82b6a985d6ad6818").code()); // graphdata
  }
}
