package io.cartwheel.conformance.packaging;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;

/** A part of a YAML document, whose own parts are found by paths such as {@code spec.ports}. */
record Manifest(JsonElement tree) {
  /** The documents of a file in the distribution. */
  static List<Manifest> read(String file) throws IOException {
    return read(Distribution.unpacked().resolve(file));
  }

  static List<Manifest> read(Path file) throws IOException {
    return parse(Files.readString(file));
  }

  static List<Manifest> parse(String yaml) {
    LoaderOptions options = new LoaderOptions();
    options.setAllowDuplicateKeys(false);
    List<Manifest> documents = new ArrayList<>();
    for (Object document : new Yaml(options).loadAll(yaml)) {
      if (document != null) {
        documents.add(new Manifest(new Gson().toJsonTree(document)));
      }
    }
    return documents;
  }

  static Manifest ofKind(List<Manifest> documents, String kind) {
    return documents.stream()
        .filter(one -> one.text("kind").equals(kind))
        .findFirst()
        .orElseThrow();
  }

  boolean has(String key) {
    return tree.getAsJsonObject().has(key);
  }

  Manifest at(String path) {
    JsonElement found = tree;
    for (String key : path.split("\\.", -1)) {
      found = found.getAsJsonObject().get(key);
      if (found == null) {
        throw new AssertionError("no " + path + " in " + tree);
      }
    }
    return new Manifest(found);
  }

  String text() {
    return tree.getAsString();
  }

  String text(String path) {
    return at(path).text();
  }

  /** A size such as {@code 512m} or {@code 4Gi}. */
  long bytes(String path) {
    String size = text(path);
    return Long.parseLong(size.replaceFirst("[mg]|[MG]i", ""))
        << (size.matches(".*(g|Gi)") ? 30 : 20);
  }

  List<Manifest> list(String path) {
    return at(path).tree.getAsJsonArray().asList().stream().map(Manifest::new).toList();
  }

  Map<String, Manifest> map(String path) {
    Map<String, Manifest> map = new LinkedHashMap<>();
    at(path)
        .tree
        .getAsJsonObject()
        .asMap()
        .forEach((key, value) -> map.put(key, new Manifest(value)));
    return map;
  }
}
