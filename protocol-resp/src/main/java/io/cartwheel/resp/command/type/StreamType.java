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
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.resp.rdb.ValueReader;
import java.util.List;

/** Streams, with their consumer groups. */
final class StreamType extends CollectionType {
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
    return piecesOf(elements);
  }

  @Override
  public void add(Draft key, List<Element> elements, EncodingLimits limits) throws ReplyException {
    Streams.add(key, elements, limits);
  }
}
