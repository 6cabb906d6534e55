package io.cartwheel.resp.command.server;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;

/**
 * MEMORY USAGE. A collection is estimated from its first elements of each kind, as in Redis.
 * Programs compare the result with limits that were chosen for Redis, so each name counts once,
 * although rows and the index repeat it.
 */
record KeyUsage(long samples) implements Action {
  private static final int USUAL_SAMPLES = 5;

  /** However many are asked for: tools ask this of every key. */
  private static final int MAX_SAMPLES = 1_024;

  private static final int MAX_SAMPLED_BYTES = 256 << 10;

  /** About what an element's version and its item in the index take. */
  private static final int ELEMENT_BYTES = 64;

  static Action parse(byte[][] argv) throws ReplyException {
    long samples = USUAL_SAMPLES;
    for (int i = 3; i < argv.length; i += 2) {
      samples =
          Args.is(argv[i], "samples") && i + 1 < argv.length ? Arguments.integer(argv[i + 1]) : -1;
      if (samples < 0) {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    return new KeyUsage(samples == 0 ? MAX_SAMPLES : Math.min(samples, MAX_SAMPLES));
  }

  @Override
  public Reply run(Step step) {
    Draft key = step.key(0);
    if (key.type() == Draft.NONE) {
      return Reply.NULL;
    }
    long bytes = key.key().bytes().length + headBytes(key.reading());
    for (ElementKind kind : ElementKind.ofType(key.type())) {
      Ranking all = key.elements(kind).byName();
      double meanBytes =
          all.range(0, all.fitting(0, samples, false, MAX_SAMPLED_BYTES)).stream()
              .mapToLong(one -> (long) one.name().length + one.valueBytes())
              .average()
              .orElse(0);
      bytes += Math.round(all.size() * (meanBytes + ELEMENT_BYTES));
    }
    return Reply.integer(bytes);
  }

  private static long headBytes(Reading shown) {
    // What a draft has made is not in the context yet.
    VersionVector context = shown.context();
    for (Sibling value : shown.live()) {
      context = context.join(VersionVector.of(value.dot(), value.time()));
    }
    return new Row(context, shown.live()).sizeBytes();
  }
}
