package io.cartwheel.server.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Which Cartwheel this is; filled in by the build. */
public final class Version {
  private Version() {}

  public static String current() {
    return property("version");
  }

  /** The abbreviated Git commit, with {@code -dirty} if files differed from it; or unknown. */
  public static String commit() {
    String commit = property("commit");
    return commit.isEmpty() ? "unknown" : commit;
  }

  private static String property(String name) {
    Properties properties = new Properties();
    try (InputStream in =
        Version.class.getResourceAsStream("/io/cartwheel/server/version.properties")) {
      properties.load(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return properties.getProperty(name, "");
  }
}
