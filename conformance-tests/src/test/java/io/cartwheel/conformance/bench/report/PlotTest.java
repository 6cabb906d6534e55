package io.cartwheel.conformance.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** It needs fonts, which only this group installs. */
@Tag("long")
@Tag("bench")
class PlotTest {
  @TempDir Path directory;

  @Test
  void missingValues_leaveGaps_andAPlotWithoutAnyIsLeftOut() throws IOException {
    Report report = new Report(directory, "Plots");
    Map<String, List<Double>> gaps =
        Map.of("one", List.of(1.0, 2.0, Double.NaN, 0.0, 30.0), "two", List.of());

    report.plot("bars", "Bars", Plot.bars("a", List.of("a", "b", "c", "d", "e"), gaps));
    report.plot("lines", "Lines", Plot.lines("b", 0.25, gaps));
    report.plot("shares", "Shares", Plot.shares("e", 0.5, Map.of("one", List.of(1.0, 2.0, 4.0))));
    report.plot("point", "Point", Plot.lines("c", 0.25, Map.of("one", List.of(1.0))));
    report.plot("none", "None", Plot.lines("d", 0.25, Map.of("one", List.of(Double.NaN))));

    for (String file : List.of("bars.png", "lines.png", "shares.png", "point.png")) {
      assertTrue(report.page().contains("](" + file + ")"), report.page());
      assertEquals(1_200, ImageIO.read(directory.resolve(file).toFile()).getWidth());
    }
    assertFalse(report.page().contains("None"), report.page());
  }
}
