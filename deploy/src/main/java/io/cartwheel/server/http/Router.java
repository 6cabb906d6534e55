package io.cartwheel.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Passes each admitted request to the handler of its path. Add all routes before it serves. */
public final class Router implements Handler {
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);

  private final AccessPolicy policy;
  private final Map<String, Route> routes = new HashMap<>();

  private record Route(String method, Access access, Handler handler) {}

  public Router(AccessPolicy policy) {
    this.policy = policy;
  }

  /**
   * Adds a route that changes nothing. It answers HEAD too.
   *
   * @param path may end in a star, which stands for any file of the directory
   */
  public void get(String path, Access access, Handler handler) {
    routes.put(path, new Route("GET", access, handler));
  }

  /** Adds a route that changes data. */
  public void post(String path, Handler handler) {
    routes.put(path, new Route("POST", Access.DATA, handler));
  }

  @Override
  public CompletableFuture<Response> handle(Request request) {
    String path = request.path();
    String directory = path.substring(0, path.lastIndexOf('/') + 1);
    Route route = routes.getOrDefault(path, routes.get(directory + "*"));
    Access access = route == null ? Access.MONITORING : route.access;
    if (policy.postpones(access)) {
      return CompletableFuture.supplyAsync(() -> request, LATER).thenCompose(this::handle);
    }
    Response refusal = policy.refusal(request, access);
    if (refusal != null) {
      return completedFuture(refusal);
    }
    if (route == null) {
      return completedFuture(
          Response.text(404, "no such page; there are /, /metrics, /health/live, /health/ready"));
    }
    String method = request.method().equals("HEAD") ? "GET" : request.method();
    if (!method.equals(route.method)) {
      return completedFuture(
          Response.text(405, "this path takes " + route.method + " only")
              .with("Allow", route.method.equals("GET") ? "GET, HEAD" : route.method));
    }
    if (method.equals("POST") && request.visitor().mustSignInToWrite()) {
      return completedFuture(Response.text(403, "sign in to make changes"));
    }
    return route.handler.handle(request);
  }
}
