package io.cartwheel.server.migration.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigUtil;
import java.util.Arrays;
import java.util.Base64;

/** A flat JSON object on one line, with its members in the order in which they were added. */
public final class JsonLine {
  private final StringBuilder members = new StringBuilder();

  public JsonLine add(String name, String value) {
    return addRaw(name, ConfigUtil.quoteString(value));
  }

  /** A key that is not UTF-8 is given in Base64, under another name. */
  public JsonLine addKey(int database, byte[] key) {
    addRaw("db", Integer.toString(database));
    String text = new String(key, UTF_8);
    return Arrays.equals(key, text.getBytes(UTF_8))
        ? add("key", text)
        : add("key_base64", Base64.getEncoder().encodeToString(key));
  }

  private JsonLine addRaw(String name, String json) {
    members
        .append(members.isEmpty() ? "" : ",")
        .append('"')
        .append(name)
        .append("\":")
        .append(json);
    return this;
  }

  @Override
  public String toString() {
    return "{" + members + "}";
  }
}
