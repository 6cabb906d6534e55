package io.cartwheel.conformance.manual;

import io.cartwheel.conformance.kit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The README, a page under {@code docs}, or the README of a Java package.
 *
 * @param name its path in the checkout
 */
public record ManualPage(String name, String text) {
  static final List<String> MODULES =
      List.of("storage", "cluster", "protocol-resp", "deploy", "conformance-tests");

  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\\n(.*?)^ *```$");

  public static ManualPage read(String name) throws IOException {
    return new ManualPage(name, Files.readString(LocalCluster.CHECKOUT.resolve(name)));
  }

  /** The README, then the pages under {@code docs}, then those beside the code. */
  static List<ManualPage> all() throws IOException {
    List<ManualPage> pages = new ArrayList<>(List.of(read("README.md")));
    pages.addAll(under("docs"));
    pages.addAll(besideCode("main"));
    pages.addAll(besideCode("test"));
    return pages;
  }

  /** The READMEs of the Java packages in {@code src/main} or {@code src/test}. */
  static List<ManualPage> besideCode(String sourceSet) throws IOException {
    List<ManualPage> pages = new ArrayList<>();
    for (String module : MODULES) {
      pages.addAll(under(module + "/src/" + sourceSet + "/java"));
    }
    return pages;
  }

  /** The pages below a directory, by name; none if it does not exist. */
  static List<ManualPage> under(String directory) throws IOException {
    List<ManualPage> pages = new ArrayList<>();
    Path top = LocalCluster.CHECKOUT.resolve(directory);
    try (Stream<Path> files = Files.exists(top) ? Files.walk(top) : Stream.empty()) {
      for (Path file : files.filter(f -> f.toString().endsWith(".md")).sorted().toList()) {
        pages.add(read(LocalCluster.CHECKOUT.relativize(file).toString()));
      }
    }
    return pages;
  }

  Path file() {
    return LocalCluster.CHECKOUT.resolve(name);
  }

  /** The matches of a pattern outside code blocks. */
  List<MatchResult> find(String regex) {
    return Pattern.compile(regex)
        .matcher(CODE_BLOCK.matcher(text).replaceAll(""))
        .results()
        .toList();
  }

  /** The only code block that contains a text, without its indentation. */
  public String codeBlockWith(String part) {
    List<String> blocks =
        CODE_BLOCK
            .matcher(text)
            .results()
            .map(block -> block.group(2).stripTrailing().stripIndent())
            .filter(block -> block.contains(part))
            .toList();
    if (blocks.size() != 1) {
      throw new AssertionError(name + " has " + blocks.size() + " code blocks with: " + part);
    }
    return blocks.get(0);
  }

  /** The part from a heading to the next one of any level. */
  public ManualPage section(String heading) {
    Matcher section =
        Pattern.compile("(?ms)^##+ " + Pattern.quote(heading) + "$.*?(?=^##+ |\\z)").matcher(text);
    if (!section.find()) {
      throw new AssertionError(name + " has no section: " + heading);
    }
    return new ManualPage(name, section.group());
  }

  /** The lines of the code blocks in one language, without the blocks' indentation. */
  public List<String> codeLines(String language) {
    return CODE_BLOCK
        .matcher(text)
        .results()
        .filter(block -> block.group(1).equals(language))
        .flatMap(block -> block.group(2).stripTrailing().stripIndent().lines())
        .toList();
  }

  @Override
  public String toString() {
    return name;
  }
}
