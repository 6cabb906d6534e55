package io.cartwheel.resp.command.bloom;

import io.cartwheel.resp.bloom.FilterHeader;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/** The figures of BF.INFO, named as its options. */
enum FilterInfo {
  CAPACITY("Capacity"),
  SIZE("Size"),
  FILTERS("Number of filters"),
  ITEMS("Number of items inserted"),
  EXPANSION("Expansion rate");

  /** What Redis counts beside the bits, for the filter and for each layer. */
  private static final int FILTER_OVERHEAD_BYTES = 32;

  private static final int LAYER_OVERHEAD_BYTES = 64;

  private final String label;

  FilterInfo(String label) {
    this.label = label;
  }

  static Action parse(byte[][] argv) throws ReplyException {
    if (argv.length > 3) {
      throw new ReplyException(Arguments.wrongArity("bf.info"));
    }
    return step -> {
      FilterHeader header = StoredFilter.existing(step).header();
      List<Reply> items = new ArrayList<>();
      for (FilterInfo figure : values()) {
        if (argv.length == 2 || Args.is(argv[2], figure.name())) {
          items.add(new Reply.Simple(figure.label));
          items.add(figure.of(header));
        }
      }
      if (items.isEmpty()) {
        return new Reply.Error("Invalid information value");
      }
      return argv.length == 2 || step.isResp3()
          ? new Reply.Map(items)
          : new Reply.Array(List.of(items.get(1)));
    };
  }

  private Reply of(FilterHeader header) {
    long layers = header.layers().size();
    return switch (this) {
      case CAPACITY -> Reply.integer(header.capacity());
      case SIZE ->
          Reply.integer(FILTER_OVERHEAD_BYTES + layers * LAYER_OVERHEAD_BYTES + header.sizeBytes());
      case FILTERS -> Reply.integer(layers);
      case ITEMS -> Reply.integer(header.items());
      case EXPANSION ->
          header.growth().isScaling() ? Reply.integer(header.growth().expansion()) : Reply.NULL;
    };
  }
}
