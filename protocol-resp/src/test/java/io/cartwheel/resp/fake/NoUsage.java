package io.cartwheel.resp.fake;

import io.cartwheel.cluster.inspect.UsageView;
import io.cartwheel.cluster.ring.Key;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A cluster whose other nodes' clients read no key and subscribe to nothing. */
@NullMarked
final class NoUsage implements UsageView {
  private volatile BiConsumer<byte[], Consumer<byte[]>> own =
      (question, reply) -> reply.accept(new byte[1]);

  @Override
  public void touch(Key key) {}

  @Override
  public long idleMillisHere(Key key) {
    return Long.MAX_VALUE;
  }

  @Override
  public void idleMillisElsewhere(Key key, LongConsumer done) {
    done.accept(Long.MAX_VALUE);
  }

  @Override
  public void serveSubscriptions(BiConsumer<byte[], Consumer<byte[]>> answerer) {
    own = answerer;
  }

  @Override
  public void pollSubscriptions(
      byte[] question, @Nullable List<byte[]> channels, Consumer<List<byte[]>> done) {
    own.accept(question, answer -> done.accept(List.of(answer)));
  }

  @Override
  public void askSubscriptions(
      byte[] question, @Nullable List<byte[]> channels, Consumer<@Nullable List<byte[]>> done) {
    done.accept(List.of());
  }

  @Override
  public void serveClients(UnaryOperator<byte[]> answerer) {}

  @Override
  public void askClients(byte[] question, Consumer<@Nullable List<byte[]>> done) {
    done.accept(List.of());
  }
}
