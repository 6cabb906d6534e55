package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.replica.rows.Saved;
import io.cartwheel.cluster.replica.rows.Summarizer;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayList;
import java.util.List;

/** All that one shard derives from its rows. On its loop, once the node has started. */
final class ShardSummaries {
  final Shard shard;
  final RowStore rows;
  final RowSurvey survey;
  final List<Saved> saved = new ArrayList<>();
  final List<Summarizer> summarizers = new ArrayList<>();

  /** Those that the summaries have been told of. */
  Keyspaces keyspaces;

  ShardSummaries(Shard shard, RowStore rows, RowSurvey survey) {
    this.shard = shard;
    this.rows = rows;
    this.survey = survey;
    this.keyspaces = shard.ring().keyspaces();
  }

  void add(Saved part) {
    saved.add(part);
    if (part instanceof Summarizer summarizer) {
      summarizers.add(summarizer);
    }
  }

  EventLoop loop() {
    return shard.loop();
  }

  /** Those that need a survey of the partition. */
  List<Summarizer> lacking(int partition) {
    return summarizers.stream().filter(one -> !one.knows(partition)).toList();
  }
}
