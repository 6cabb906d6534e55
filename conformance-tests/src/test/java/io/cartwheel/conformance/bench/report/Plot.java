package io.cartwheel.conformance.bench.report;

import java.awt.Color;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.ChartEncoder;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.internal.chartpart.Chart;
import org.knowm.xchart.style.AxesChartStyler;
import org.knowm.xchart.style.markers.SeriesMarkers;

/** Several series in one frame, drawn by XChart. */
public final class Plot {
  private static final int WIDTH = 1_200;
  private static final int HEIGHT = 450;

  private final Chart<? extends AxesChartStyler, ?> chart;

  private Plot(String title, Chart<? extends AxesChartStyler, ?> chart) {
    this.chart = chart;
    chart.setTitle(title);
    chart.getStyler().setLocale(Locale.ROOT);
    chart.getStyler().setYAxisDecimalPattern("#,##0.###");
    chart.getStyler().setChartBackgroundColor(Color.WHITE);
  }

  /**
   * Groups of bars from 0.
   *
   * @param groups their names
   * @param series for each name one value of every group; what is not a number has no bar
   */
  public static Plot bars(String title, List<String> groups, Map<String, List<Double>> series) {
    CategoryChart chart = new CategoryChart(WIDTH, HEIGHT);
    chart.getStyler().setYAxisMin(0.0);
    series.forEach((name, values) -> {
      if (values.stream().anyMatch(Plot::isDrawn)) {
        chart.addSeries(name, groups, values.stream().map(y -> isDrawn(y) ? y : 0).toList());
      }
    });
    return new Plot(title, chart);
  }

  /**
   * Lines over time, on a logarithmic scale.
   *
   * @param stepSeconds from each value to the next
   * @param series where a value is not a number above 0, the line has a gap
   */
  public static Plot lines(String title, double stepSeconds, Map<String, List<Double>> series) {
    XYChart chart = new XYChart(WIDTH, HEIGHT);
    chart.getStyler().setYAxisLogarithmic(true);
    chart.setXAxisTitle("seconds");
    return withLines(title, chart, stepSeconds, series);
  }

  /** Lines over time, each as a share of its own median, so that they can have different units. */
  public static Plot shares(String title, double stepMinutes, Map<String, List<Double>> series) {
    XYChart chart = new XYChart(WIDTH, HEIGHT);
    chart.getStyler().setYAxisMin(0.0);
    chart.getStyler().setXAxisDecimalPattern("0.#");
    chart.setXAxisTitle("minutes");
    chart.setYAxisTitle("share of the median");
    Map<String, List<Double>> shares = new LinkedHashMap<>();
    series.forEach((name, values) -> {
      double median = values.stream().sorted().toList().get(values.size() / 2);
      shares.put(
          name + ": " + Figure.tenths(median), values.stream().map(y -> y / median).toList());
    });
    return withLines(title, chart, stepMinutes, shares);
  }

  private static Plot withLines(
      String title, XYChart chart, double step, Map<String, List<Double>> series) {
    series.forEach((name, values) -> {
      if (values.stream().anyMatch(Plot::isDrawn)) {
        double[] xs = IntStream.range(0, values.size()).mapToDouble(i -> i * step).toArray();
        double[] ys = values.stream().mapToDouble(y -> isDrawn(y) ? y : Double.NaN).toArray();
        chart.addSeries(name, xs, ys).setMarker(SeriesMarkers.NONE);
      }
    });
    return new Plot(title, chart);
  }

  private static boolean isDrawn(double value) {
    return Double.isFinite(value) && value > 0;
  }

  boolean isEmpty() {
    return chart.getSeriesCollection().isEmpty();
  }

  void writePng(Path file) throws IOException {
    Files.write(file, ChartEncoder.getBytes(chart, "png"));
  }
}
