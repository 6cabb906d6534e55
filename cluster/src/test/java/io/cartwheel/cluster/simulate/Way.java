package io.cartwheel.cluster.simulate;

/** Where a fault is: on the link from one address to another, or at a node if both are the same. */
record Way(String from, String to) {
  static Way at(Machine machine) {
    return between(machine, machine);
  }

  static Way between(Machine from, Machine to) {
    return new Way(from.address(), to.address());
  }
}
