package io.cartwheel.resp.transfer;

import io.cartwheel.resp.rdb.Part;
import java.io.IOException;
import java.util.List;

/**
 * How a client reads a large collection in pages.
 *
 * @param command returns one page
 * @param stringsPerElement how many strings of a page the parser takes at a time
 */
public record PageFormat(Protocol protocol, String command, int stringsPerElement, Parser parser) {
  /** The arguments and the reply of the command. */
  public enum Protocol {
    /** As SSCAN. */
    CURSOR,
    /** As HSCAN; HPEXPIRETIME then tells when the page's fields expire. */
    CURSOR_WITH_EXPIRIES,
    /** As LRANGE. */
    INDEX,
    /** As XRANGE; XINFO and XPENDING then describe the consumer groups. */
    ENTRY_ID,
    /** As BF.SCANDUMP. */
    CHUNKS
  }

  /** Makes a part of the strings that a cursor returns for one element. */
  @FunctionalInterface
  public interface Parser {
    Part parse(List<byte[]> strings) throws IOException;
  }

  /** A format whose elements are plain strings, or whose protocol determines its parts. */
  public PageFormat(Protocol protocol, String command) {
    this(protocol, command, 1, strings -> new Part.Text(strings.get(0)));
  }
}
