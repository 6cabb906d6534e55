package io.cartwheel.server.http;

/** Who may use a route. Without a password, other machines get no metrics and no data. */
public enum Access {
  /** Anybody may, under any host name: an orchestrator's probes carry no credentials. */
  PUBLIC,
  /** The console's own files, which a browser needs to sign in. Wrong credentials are refused. */
  PAGE,
  /** A login is needed, except on a loopback listener. The route reveals no stored data. */
  MONITORING,
  /** A login is needed unless the default user has no password, as on the RESP port. */
  DATA
}
