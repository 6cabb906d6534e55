package io.cartwheel.server.http;

/** Who may use a route. Without a password, only {@link #PUBLIC} routes serve other machines. */
public enum Access {
  /** Anybody may, under any host name: an orchestrator's probes carry no credentials. */
  PUBLIC,
  /** The password is needed, except on a loopback listener. The route reveals no stored data. */
  MONITORING,
  /** The password is needed wherever one is set, as on the RESP port. */
  DATA
}
