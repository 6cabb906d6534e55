package io.cartwheel.server.http;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Answers requests. It is called on the server's only I/O thread, so it must not block. */
public interface Handler {
  /** May throw an {@link HttpException}, or fail with one. */
  CompletableFuture<Response> handle(Request request);

  /** A handler for answers that take no time. */
  static Handler immediate(Function<Request, Response> answer) {
    return request -> CompletableFuture.completedFuture(answer.apply(request));
  }
}
