package io.cartwheel.resp.command.type;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.version.KeyType;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.stream.StreamCommands;
import io.cartwheel.resp.command.stream.StreamReader;
import io.cartwheel.resp.command.stream.StreamWriter;
import io.cartwheel.resp.command.stream.Streams;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.RdbOutput;
import io.cartwheel.resp.rdb.RdbVersion;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.resp.rdb.ValueReader;
import java.util.List;

/** Streams, with their consumer groups. */
public final class StreamType extends CollectionType {
  /**
   * Our own RDB type, for slices of a stream between nodes: names and values in turn. They are
   * stored unchecked, so no client may send it.
   */
  public static final int PIECES = 255;

  StreamType() {
    super(
        KeyType.STREAM,
        ValueKind.STREAM,
        Identity.ID,
        new ClientCommands("XLEN", "XADD", "XRANGE"),
        new ConsoleView(Paging.ENTRY_ID, "entry", "entries", List.of("ID", "Field", "Value")));
  }

  @Override
  public List<CommandSpec> commands() {
    return StreamCommands.specs();
  }

  @Override
  public String encoding(Draft key, EncodingLimits limits) {
    return "stream";
  }

  @Override
  public Reply dump(Draft key) {
    return Reply.bulk(DumpPayload.encode(rdbKind(), StreamWriter.parts(key)));
  }

  @Override
  public ElementSource decoder(ValueReader value, int clusterVersion) {
    return new StreamReader(value, clusterVersion)::next;
  }

  @Override
  public byte[] encode(List<Element> elements) {
    RdbOutput out = new RdbOutput().u8(PIECES);
    elements.forEach(piece -> out.string(piece.name()).string(piece.value()));
    return DumpPayload.seal(out.toBytes(), RdbVersion.REDIS_5);
  }

  @Override
  public void add(Draft key, List<Element> elements, EncodingLimits limits) throws ReplyException {
    Streams.add(key, elements, limits);
  }
}
