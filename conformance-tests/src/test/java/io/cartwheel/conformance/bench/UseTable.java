package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Outcome;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.uses.Use;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The table of the part {@code uses}, with the worst row first, and the notes below it. */
@NullMarked
final class UseTable {
  /** Below this share, two decimals would hide the differences between the worst rows. */
  private static final double SMALL_SHARE = 0.1;

  private static final int MAX_NOTE_CHARS = 120;

  /** The rounds of one use at one entrance. */
  record Cell(List<Outcome> rounds) {
    /** The median; not a number if no operation has succeeded. */
    double perSecond() {
      return rounds.stream().allMatch(round -> round.completed() == 0)
          ? Double.NaN
          : Samples.median(rounds.stream().map(Outcome::perSecond).toList());
    }

    /** The most frequent one. */
    Optional<String> failure() {
      return rounds.stream()
          .flatMap(round -> round.failures().entrySet().stream())
          .max(Map.Entry.comparingByValue())
          .map(Map.Entry::getKey);
    }

    String text() {
      if (Double.isNaN(perSecond())) {
        return rounds.stream().anyMatch(Outcome::hasErrorReplies) ? "refused" : "failed";
      }
      String rate = perSecond() < 10 ? Figure.tenths(perSecond()) : Figure.whole(perSecond());
      return failure().isPresent() ? rate + " !" : rate;
    }
  }

  private record Row(Use use, Map<String, Cell> cells, double compilerPercent) {
    Cell cell(String entrance) {
      return Objects.requireNonNull(cells.get(entrance));
    }
  }

  private final List<String> own;
  private final List<String> peers;
  private final List<Row> rows = new ArrayList<>();

  /**
   * @param own the names of Cartwheel's entrances
   * @param peers the names of the others
   */
  UseTable(List<String> own, List<String> peers) {
    this.own = own;
    this.peers = peers;
  }

  /**
   * @param cells by the names of all entrances
   */
  void add(Use use, Map<String, Cell> cells, double compilerPercent) {
    rows.add(new Row(use, cells, compilerPercent));
  }

  Table table() {
    List<String> entrances = Stream.concat(own.stream(), peers.stream()).toList();
    List<String> columns = new ArrayList<>(entrances);
    own.forEach(one -> peers.forEach(peer -> columns.add(one + " / " + peer)));
    columns.addAll(List.of("JIT %", "one operation"));
    Table table = new Table("use", columns);
    for (Row row : rows.stream().sorted(Comparator.comparingDouble(this::worstShare)).toList()) {
      List<String> texts = new ArrayList<>();
      entrances.forEach(entrance -> texts.add(row.cell(entrance).text()));
      shares(row).forEach(share -> texts.add(shareText(share)));
      texts.addAll(List.of(Figure.whole(row.compilerPercent), row.use.commands()));
      table.row(row.use.name(), texts);
    }
    return table;
  }

  private List<Double> shares(Row row) {
    return own.stream()
        .flatMap(one ->
            peers.stream().map(peer -> row.cell(one).perSecond() / row.cell(peer).perSecond()))
        .toList();
  }

  /** A use that Cartwheel fails is the worst of all, and one that no peer serves comes last. */
  private double worstShare(Row row) {
    if (own.stream().anyMatch(one -> Double.isNaN(row.cell(one).perSecond()))) {
      return Double.NEGATIVE_INFINITY;
    }
    return shares(row).stream()
        .filter(Double::isFinite)
        .min(Double::compare)
        .orElse(Double.POSITIVE_INFINITY);
  }

  private static String shareText(double share) {
    return share < SMALL_SHARE ? String.format(Locale.ROOT, "%.4f", share) : Figure.ratio(share);
  }

  List<String> ownFailures() {
    return failuresAt(own);
  }

  List<String> peerFailures() {
    return failuresAt(peers);
  }

  private List<String> failuresAt(List<String> entrances) {
    List<String> notes = new ArrayList<>();
    for (Row row : rows) {
      for (String entrance : entrances) {
        row.cell(entrance)
            .failure()
            .map(text -> text.substring(0, Math.min(text.length(), MAX_NOTE_CHARS)))
            .ifPresent(text -> notes.add("`" + row.use.name() + "`, " + entrance + ": " + text));
      }
    }
    return notes;
  }
}
