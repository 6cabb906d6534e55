package io.cartwheel.resp.json;

import io.cartwheel.cluster.version.ByteWriter;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Writes one JSON text for a reply, from stored values and from arrays and objects around them. */
public final class JsonPrinter {
  /** The options of JSON.GET: what to write for each level, at a line's end, and after a colon. */
  public record Layout(byte[] indent, byte[] newline, byte[] space) {
    public static final Layout COMPACT = new Layout(new byte[0], new byte[0], new byte[0]);

    public boolean isCompact() {
      return indent.length == 0 && newline.length == 0 && space.length == 0;
    }
  }

  private final ByteWriter out = new ByteWriter();
  private final Layout layout;
  private final long maxBytes;
  private int level;
  private boolean isContainerEmpty;

  public JsonPrinter(Layout layout, long maxBytes) {
    this.layout = layout;
    this.maxBytes = maxBytes;
  }

  /**
   * @throws JsonException if a reply of this size is too long
   */
  public static void checkSize(long bytes, long maxBytes) {
    if (bytes > maxBytes) {
      throw new JsonException("the JSON reply would exceed " + maxBytes + " bytes");
    }
  }

  public void value(JsonValue value) {
    if (layout.isCompact() || !value.isContainer()) {
      write(value.text(), value.start(), value.end());
      return;
    }
    open(value.isObject() ? '{' : '[');
    for (JsonValue child = value.first(); child != null; child = child.next()) {
      beginEntry();
      if (value.isObject()) {
        write(child.text(), child.entryStart(), child.start());
        write(layout.space);
      }
      value(child);
    }
    close(value.isObject() ? '}' : ']');
  }

  public void array(List<JsonValue> elements) {
    open('[');
    for (JsonValue element : elements) {
      beginEntry();
      value(element);
    }
    close(']');
  }

  /**
   * @param print writes the value of a member to this printer
   */
  public <T> void object(Map<String, T> members, Consumer<T> print) {
    open('{');
    members.forEach((name, member) -> {
      beginEntry();
      write(JsonStrings.quote(name));
      out.writeByte(':');
      write(layout.space);
      print.accept(member);
    });
    close('}');
  }

  public byte[] finish() {
    return out.finish();
  }

  private void open(char bracket) {
    out.writeByte(bracket);
    level++;
    isContainerEmpty = true;
  }

  private void beginEntry() {
    if (!isContainerEmpty) {
      out.writeByte(',');
    }
    isContainerEmpty = false;
    beginLine();
  }

  private void close(char bracket) {
    level--;
    if (!isContainerEmpty) {
      beginLine();
    }
    isContainerEmpty = false;
    out.writeByte(bracket);
  }

  private void beginLine() {
    write(layout.newline);
    for (int i = 0; i < level && layout.indent.length > 0; i++) {
      write(layout.indent);
    }
  }

  private void write(byte[] bytes) {
    write(bytes, 0, bytes.length);
  }

  private void write(byte[] bytes, int start, int end) {
    checkSize((long) out.size() + end - start, maxBytes);
    out.writeRaw(bytes, start, end - start);
  }
}
