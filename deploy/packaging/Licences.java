import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Writes the licence texts of a distribution's libraries to its directory {@code licenses}, and
 * adds the libraries to its NOTICE. The texts are those in the jars, the standard ones that the
 * CycloneDX plugin has embedded in the bill of materials, and those in {@code
 * deploy/packaging/licenses}. Fails for a jar that has none.
 *
 * <p>Usage, in the checkout: {@code java Licences.java BOM.xml DISTRIBUTION}
 */
public final class Licences {
  private static final String OWN_GROUP = "io.cartwheel";

  private static final Pattern LEGAL_FILE =
      Pattern.compile("(?i)(?!.*\\.(class|java)$)(.*[/.-])?(licen[cs]e|notice|copying).*(?<!/)");

  public static void main(String[] args) throws Exception {
    Path distribution = Path.of(args[1]);
    Map<String, Element> components = componentsByHash(new File(args[0]));
    StringBuilder notice =
        new StringBuilder(
            "\nThis distribution includes the following libraries, unmodified. Their licences and\n"
                + "notices are in the directory licenses, and their sources are on Maven Central.\n");
    try (Stream<Path> files = Files.list(distribution.resolve("lib"))) {
      for (Path jar : files.filter(file -> file.toString().endsWith(".jar")).sorted().toList()) {
        Element component = components.get(sha256(jar));
        if (component == null && !isOwn(jar)) {
          fail(jar.getFileName() + " is not in the bill of materials");
        }
        if (component != null && !text(component, "group").equals(OWN_GROUP)) {
          notice.append(describe(jar, component, distribution.resolve("licenses")));
        }
      }
    }
    Files.writeString(distribution.resolve("NOTICE"), notice, StandardOpenOption.APPEND);
  }

  /** Writes the texts of one library, and returns its paragraph of the NOTICE. */
  private static String describe(Path jar, Element component, Path licenses) throws IOException {
    String name = jar.getFileName().toString().replaceFirst("\\.jar$", "");
    Map<String, byte[]> texts = legalFiles(jar);
    Path supplied = Path.of("deploy/packaging/licenses", text(component, "name") + ".txt");
    if (Files.exists(supplied)) {
      texts.put("LICENSE", Files.readAllBytes(supplied));
    }
    List<String> licences = new ArrayList<>();
    for (Element licence : elements(component, "license")) {
      String id = text(licence, "id");
      licences.add(id.isEmpty() ? text(licence, "name") : id);
      if (!text(licence, "text").isEmpty()) {
        texts.put(id + ".txt", Base64.getMimeDecoder().decode(text(licence, "text")));
      }
    }
    elements(component, "expression").forEach(spdx -> licences.add(spdx.getTextContent()));
    if (texts.keySet().stream().allMatch(Licences::isNotice)) {
      fail("no licence text was found for " + name + ", whose POM names " + licences);
    }

    StringBuilder paragraph =
        new StringBuilder(
            "\n%s\n  %s:%s:%s\n  Licence: %s\n"
                .formatted(
                    name,
                    text(component, "group"),
                    text(component, "name"),
                    text(component, "version"),
                    String.join(", ", licences)));
    Path directory = Files.createDirectories(licenses.resolve(name));
    for (Map.Entry<String, byte[]> text : texts.entrySet()) {
      Files.write(directory.resolve(text.getKey()), text.getValue());
      if (isNotice(text.getKey())) {
        paragraph.append('\n').append(new String(text.getValue(), UTF_8).strip().indent(4));
      }
    }
    return paragraph.toString();
  }

  private static boolean isNotice(String file) {
    return file.contains("NOTICE");
  }

  /** By their paths in the jar, flattened. */
  private static Map<String, byte[]> legalFiles(Path jar) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (LEGAL_FILE.matcher(entry.getName()).matches()) {
          String name = entry.getName().replaceFirst("^META-INF/", "").replace('/', '_');
          files.put(name, zip.getInputStream(entry).readAllBytes());
        }
      }
    }
    return files;
  }

  private static boolean isOwn(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream().anyMatch(e -> e.getName().startsWith("META-INF/maven/" + OWN_GROUP + "/"));
    }
  }

  private static Map<String, Element> componentsByHash(File bom) throws Exception {
    Element root =
        DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(bom).getDocumentElement();
    Map<String, Element> components = new HashMap<>();
    for (Element component : elements(root, "component")) {
      elements(component, "hash").forEach(hash -> components.put(hash.getTextContent(), component));
    }
    return components;
  }

  private static List<Element> elements(Element parent, String tag) {
    NodeList nodes = parent.getElementsByTagName(tag);
    List<Element> elements = new ArrayList<>();
    for (int i = 0; i < nodes.getLength(); i++) {
      elements.add((Element) nodes.item(i));
    }
    return elements;
  }

  /** The text of a direct child; empty if there is none. */
  private static String text(Element parent, String tag) {
    return elements(parent, tag).stream()
        .filter(element -> element.getParentNode() == parent)
        .map(Element::getTextContent)
        .findFirst()
        .orElse("");
  }

  private static String sha256(Path file) throws Exception {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
  }

  private static void fail(String message) {
    System.err.println("cartwheel: " + message);
    System.exit(1);
  }
}
