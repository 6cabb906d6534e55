package io.cartwheel.server.console;

import io.cartwheel.server.http.HttpException;
import io.cartwheel.server.http.Request;
import io.cartwheel.server.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * The console's static files, from this package's resources and from the chart library's WebJar.
 */
final class Assets {
  /** Leaves no way out of the directory, and none to the class files in it. */
  private static final Pattern NAME = Pattern.compile("[a-z-]+\\.(css|js|svg)");

  private static final Map<String, String> CONTENT_TYPES =
      Map.of(
          "css", "text/css; charset=utf-8",
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "svg", "image/svg+xml");

  private static final Map<String, String> CHART_FILES =
      Map.of("uplot.js", "uPlot.esm.js", "uplot.css", "uPlot.min.css");

  private Assets() {}

  static Response serve(Request request) {
    String name = request.path().substring(request.path().lastIndexOf('/') + 1);
    if (!NAME.matcher(name).matches()) {
      throw notFound();
    }
    return file(name);
  }

  static Response file(String name) {
    String type = CONTENT_TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    try (InputStream in = open(resourceOf(name))) {
      return Response.of(200, Objects.requireNonNull(type), in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String resourceOf(String name) throws IOException {
    String chartFile = CHART_FILES.get(name);
    if (chartFile == null) {
      return name;
    }
    Properties webJar = new Properties();
    try (InputStream in = open("/META-INF/maven/org.webjars.npm/uplot/pom.properties")) {
      webJar.load(in);
    }
    return "/META-INF/resources/webjars/uplot/" + webJar.get("version") + "/dist/" + chartFile;
  }

  private static InputStream open(String resource) {
    InputStream in = Assets.class.getResourceAsStream(resource);
    if (in == null) {
      throw notFound();
    }
    return in;
  }

  private static HttpException notFound() {
    return new HttpException(404, "no such file");
  }
}
