package io.cartwheel.conformance.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A page of results, {@code report.md}, with its plots beside it. It is written as it grows, so
 * that what has been measured is there even if the rest never is.
 */
public final class Report {
  private final Path directory;
  private final Path page;

  /**
   * @param directory is made where it does not exist
   */
  public Report(Path directory, String title) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.page = directory.resolve("report.md");
    Files.writeString(page, "# " + title + "\n");
  }

  public void section(String title) throws IOException {
    text("## " + title);
  }

  /** A paragraph, or whatever else Markdown knows. */
  public void text(String text) throws IOException {
    Files.writeString(page, "\n" + text.strip() + "\n", StandardOpenOption.APPEND);
  }

  public void table(Table table) throws IOException {
    text(table.toString());
  }

  /**
   * @param name of the file, without its ending
   * @param title for those who do not see it
   */
  public void plot(String name, String title, Plot plot) throws IOException {
    if (!plot.isEmpty()) {
      plot.writePng(directory.resolve(name + ".png"));
      text("![" + title + "](" + name + ".png)");
    }
  }

  /** All of it so far. */
  public String page() throws IOException {
    return Files.readString(page);
  }
}
