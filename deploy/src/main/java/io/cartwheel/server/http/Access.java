package io.cartwheel.server.http;

/** Who may use a route. Without a password, only {@link #PUBLIC} routes serve other machines. */
public enum Access {
  /** Anybody may, under any host name: an orchestrator's probes carry no credentials. */
  PUBLIC,
  /** A login is needed, except on a loopback listener. The route reveals no stored data. */
  MONITORING,
  /** A login is needed unless the default user has no password, as on the RESP port. */
  DATA
}
