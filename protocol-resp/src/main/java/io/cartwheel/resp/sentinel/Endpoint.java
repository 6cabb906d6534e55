package io.cartwheel.resp.sentinel;

/** An address in the two parts that Sentinel reports; an IPv6 host has no brackets. */
record Endpoint(String host, String port) {
  /**
   * @param address {@code host:port} or {@code [host]:port}
   */
  static Endpoint of(String address) {
    int colon = address.lastIndexOf(':');
    boolean hasBrackets = address.startsWith("[");
    return new Endpoint(
        hasBrackets ? address.substring(1, colon - 1) : address.substring(0, colon),
        address.substring(colon + 1));
  }

  /** As in the payload of an event. */
  String words() {
    return host + " " + port;
  }
}
